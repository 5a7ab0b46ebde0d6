// Room is a live room as a Durable Object. It gives sockets, a clock and storage to the rules, which are written in Go
// (rules.mjs, and package room). It makes no decisions of its own.
//
// The runtime may evict an idle object at any time, and Go may fail. So each record is stored before the frames that
// follow from it are sent. The runtime holds frames back until the writes are durable. The state of each connection is
// attached to its socket, which the runtime keeps.
import {DurableObject} from "cloudflare:workers";
import {callObject} from "./retry.mjs";
import {addressOf, clipMessage, Closure, rules, Trap} from "./rules.mjs";

// A timer waits for what is due within timerMaxMs, and keeps the object in memory. An alarm waits for anything later.
const timerMaxMs = 10_000;
// alarmSlackMs is how far the alarm may be off before it is set again.
const alarmSlackMs = 1000;

// restDelayMs is the shortest time between two moments at which a room comes to rest. Each time, its record is encoded.
const restDelayMs = 1000;

// failedKeepMs is how long a room that cannot be run is kept after its first failure.
const failedKeepMs = 7 * 24 * 3600 * 1000;

// A socket with unsent bytes is checked again after drainPollMs if more of the trace waits for it, and else after queuePollMs.
const drainPollMs = 5,
    queuePollMs = 1000;

// A socket gets more of the trace when at most lowWater bytes are unsent.
const lowWater = 64 << 10;

// socketsMax is how many sockets a visitor may have in a room. The rules allow fewer, but the runtime also keeps a closed
// socket until its client has answered the close frame.
const socketsMax = 200;

// partMax is how many bytes of a record are stored under one key.
const partMax = 1 << 20;

// codeCheckMs is how often the object of a short code checks whether its room still exists.
const codeCheckMs = 24 * 3600 * 1000;

// After a failure, a short code is registered again. The delay starts at codeRetryMinMs, and doubles up to codeRetryMaxMs.
const codeRetryMinMs = 1000,
    codeRetryMaxMs = 60_000;

export class Room extends DurableObject {
    #go = null; // the instance of Go that has the room
    #handle = 0; // identifies the room in that instance
    #sockets = new Map(); // by number
    #lastNumber = 0; // the number of the newest socket
    #draining = new Set(); // the numbers of the sockets for which Go waits for a call of drained
    #pollAt = Infinity; // when the queues of the sockets are checked again
    #timer; // the timer for the next tick
    #alarmAt = 0; // when the alarm is due; 0 if this instance has set none
    #nextRestAt = 0; // the earliest time at which the room may come to rest again
    #registerAt = 0; // when #registerCode is due; a new instance cannot know whether the last call succeeded
    #codeRetryMs = codeRetryMinMs; // the delay after its next failure

    constructor(ctx, env) {
        super(ctx, env);
        // Pings (frame.Ping) are answered without waking the object.
        ctx.setWebSocketAutoResponse(new WebSocketRequestResponsePair("ping", "pong"));
    }

    // fetch answers the requests of the API (api/rooms.go). Any other request opens a socket.
    async fetch(request) {
        switch (new URL(request.url).pathname) {
            case "/create":
                return this.#create(await request.json());
            case "/code":
                return this.#serveCode(request.method, await request.text());
            case "/answers-to": {
                const matches = (await request.text()) === this.ctx.storage.kv.get("shortCode");
                return new Response(this.ctx.storage.kv.get("site") ?? "", {status: matches ? 200 : 404});
            }
            case "/guesses":
                return new Response(String(this.#countGuesses(await request.json())));
            case "/about": {
                const about = this.ctx.storage.kv.get("about");
                return new Response(about ?? null, {status: about === undefined ? 404 : 200});
            }
        }
        const visitor = rules().visitorOf(request);
        if (this.ctx.getWebSockets(visitor).length >= socketsMax) {
            return new Response("Your network has too many connections to this room. Try again later.\n", {
                status: 429,
            });
        }
        const [client, server] = Object.values(new WebSocketPair());
        this.ctx.acceptWebSocket(server, [visitor]);
        this.#callRules((go) => {
            const number = ++this.#lastNumber;
            this.#sockets.set(number, server);
            server.serializeAttachment([number, null]);
            go.call("connect", this.#handle, Date.now(), number, ...go.put(addressOf(request)));
        }, server);
        return new Response(null, {status: 101, webSocket: client});
    }

    webSocketMessage(socket, message) {
        const bytes = clipMessage(message);
        return this.#onSocket(socket, (go, number) => {
            if (bytes) go.call("receive", this.#handle, Date.now(), number, ...go.put(bytes));
            else go.call("receiveText", this.#handle, Date.now(), number);
        });
    }

    webSocketClose(socket, code) {
        this.#onSocket(socket, (go, number) => {
            this.#sockets.delete(number);
            this.#draining.delete(number);
            this.#reportLastPing(socket, number); // a tab that was asleep has not been closed
            go.call("disconnect", this.#handle, Date.now(), number, code);
        });
        try {
            socket.close(1000);
        } catch {} // the runtime has closed it already
    }

    webSocketError(socket) {
        return this.webSocketClose(socket, 1006);
    }

    alarm() {
        if (this.ctx.storage.kv.get("fullAt") !== undefined) return this.ctx.storage.deleteAll();
        const id = this.ctx.storage.kv.get("code");
        if (id !== undefined) return this.#releaseCode(id);
        this.#alarmAt = 0;
        return this.#tick();
    }

    #tick() {
        return this.#callRules((go) => go.call("tick", this.#handle, Date.now()));
    }

    // Each client that tries short codes has an object with a token bucket, like limit.Bucket, until that is full again.
    // #countGuesses takes count tokens, or returns how many milliseconds to wait. A retried call may count twice, which
    // moves the limit by one guess.
    #countGuesses({count, burst, intervalMs}) {
        const {storage} = this.ctx,
            now = Date.now();
        const fullAt = Math.max(storage.kv.get("fullAt") ?? 0, now) + count * intervalMs;
        const waitMs = fullAt - now - burst * intervalMs;
        if (waitMs > 0) return waitMs;
        storage.kv.put("fullAt", fullAt);
        storage.setAlarm(fullAt + intervalMs);
        return 0;
    }

    // Each short code has an object too, which stores the ID of its room. GET returns the ID, and POST sets it once.
    #serveCode(method, id) {
        const {kv} = this.ctx.storage;
        const storedID = kv.get("code");
        if (method === "GET") return new Response(storedID ?? null, {status: storedID === undefined ? 404 : 200});
        if (storedID !== undefined) return new Response(null, {status: storedID === id ? 201 : 409});
        kv.put("code", id);
        this.ctx.storage.setAlarm(Date.now() + codeCheckMs);
        return new Response(null, {status: 201});
    }

    // #registerCode makes a short code lead to this room. If another room has the code, this one picks a new one.
    async #registerCode() {
        const {kv} = this.ctx.storage,
            {ROOMS} = this.env;
        const id = kv.get("id"),
            code = kv.get("shortCode");
        this.#registerAt = Infinity;
        if (code === kv.get("registeredCode")) return;

        const init = {method: "POST", body: id};
        const answer = await callObject(ROOMS, ROOMS.idFromName(`code ${code}`), "https://room/code", init).catch(
            (err) => console.error(`register the code of room ${id.slice(0, 6)}: ${err}`),
        );
        if (code !== kv.get("shortCode")) return; // the room has ended, or has a newer code

        if (!answer) {
            this.#registerAt = Date.now() + this.#codeRetryMs;
            this.#codeRetryMs = Math.min(2 * this.#codeRetryMs, codeRetryMaxMs);
            this.#tick(); // sets the timer or the alarm
        } else if (answer.status === 409) {
            this.#callRules((go) => go.call("shortCode", this.#handle, true));
        } else {
            this.#codeRetryMs = codeRetryMinMs;
            kv.put("registeredCode", code);
        }
    }

    // #releaseCode frees a short code if its room has ended, and otherwise checks again later.
    async #releaseCode(id) {
        const {ROOMS} = this.env;
        const answer = await callObject(ROOMS, ROOMS.idFromName(id), "https://room/about").catch((err) =>
            console.error(`check whether room ${id.slice(0, 6)} has ended: ${err}`),
        );
        if (answer?.status === 404) await this.ctx.storage.deleteAll();
        else await this.ctx.storage.setAlarm(Date.now() + codeCheckMs);
    }

    // #create makes the room of this object. It answers 422 with the reason if the script is wrong.
    #create({id, maker, site, token, script}) {
        if (this.ctx.storage.kv.get("record")) return new Response(null, {status: 201}); // the call is a retry
        try {
            const go = rules();
            const handle = go.call("createRoom", Date.now(), ...go.put(id, maker, script, token));
            if (!handle) return new Response(go.text(), {status: 422});
            this.#go = go;
            this.#handle = handle;
            go.call("describeRoom", handle);
            this.ctx.storage.kv.put("id", id);
            this.ctx.storage.kv.put("maker", maker);
            this.ctx.storage.kv.put("site", site);
            this.ctx.storage.kv.put("about", go.text());
            this.#flush();
            return new Response(null, {status: 201});
        } catch (err) {
            if (err instanceof Trap) this.ctx.storage.deleteAll();
            throw err;
        }
    }

    // #onSocket passes an event of a socket to Go, unless the room has closed that socket.
    #onSocket(socket, callback) {
        const attached = socket.deserializeAttachment();
        if (attached)
            return this.#callRules(
                (go) => this.#sockets.get(attached[0]) === socket && callback(go, attached[0]),
                socket,
            );
    }

    // #callRules calls Go for an event of a socket or of the whole room, and carries out the results. It first restores the
    // room unless Go has it in memory. If Go fails, only this room loses its connections. Other rooms are restored when they
    // are needed next.
    #callRules(callback, socket) {
        let refusal;
        try {
            if (this.#go !== rules() || !this.#go.call("hasRoom", this.#handle)) refusal = this.#restore();
            if (refusal === undefined) {
                callback(this.#go);
                return this.#flush(socket);
            }
        } catch (err) {
            if (!(err instanceof Trap)) throw err;
            refusal = Closure.bug;
        }
        this.#fail(refusal);
        if (socket?.readyState === WebSocket.OPEN) this.#closeSocket(socket, rules().closure(refusal)); // #fail misses a new one
    }

    // #fail closes the connections of a room that Go cannot run. Go cannot say when such a room is over, so a fixed time
    // does. Without that, it would stay in the storage for ever.
    #fail(why) {
        this.#closeAll(why);
        const record = this.ctx.storage.kv.get("record");
        if (record === undefined) return;
        if (record.failedAt === undefined) {
            // the next #store removes it
            record.failedAt = Date.now();
            this.ctx.storage.kv.put("record", record);
        }
        const removeAt = record.failedAt + failedKeepMs;
        if (Date.now() >= removeAt) this.ctx.storage.deleteAll();
        else if (this.#alarmAt !== removeAt) this.#setAlarm(removeAt);
    }

    // #restore restores the room from the storage. If that fails, it returns the Closure for its connections.
    #restore() {
        const go = rules(),
            {kv} = this.ctx.storage;
        const id = kv.get("id");
        if (id === undefined) return Closure.noRoom;
        const {parts, saved, first} = kv.get("record");
        const rest = Array.from({length: parts - 1}, (_, i) => kv.get(`record${i + 1}`));
        const [idSize, makerSize, ...partSizes] = go.put(id, kv.get("maker"), first, ...rest);
        const recordSize = partSizes.reduce((sum, size) => sum + size);
        const handle = go.call("restoreRoom", Date.now(), saved, idSize, makerSize, recordSize);
        if (handle === -Closure.otherVersion) console.error(`room ${id.slice(0, 6)} cannot be restored: ${go.text()}`);
        if (handle < 0) return -handle;

        const replayError = go.text();
        if (replayError)
            console.warn(`room ${id.slice(0, 6)} cannot replay its run, which begins again: ${replayError}`);

        this.#go = go;
        this.#handle = handle;
        this.#reattach();
        console.log(`room ${id.slice(0, 6)} restored, with ${this.#sockets.size} connections`);
        go.call("tick", handle, Date.now());
    }

    // #reattach passes its sockets to a room that was restored.
    #reattach() {
        this.#sockets.clear();
        this.#draining.clear();
        for (const socket of this.ctx.getWebSockets()) {
            const attached = socket.deserializeAttachment();
            if (!attached) continue;
            const [number, attachment] = attached;
            if (
                attachment &&
                this.#go.call("reattach", this.#handle, Date.now(), number, ...this.#go.put(attachment))
            ) {
                this.#sockets.set(number, socket);
                this.#lastNumber = Math.max(this.#lastNumber, number);
            } else {
                this.#closeSocket(socket, this.#go.closure(Closure.restart));
            }
        }
    }

    // #flush stores the room, sends its frames, and schedules the next tick. After an event of one socket, it looks only at
    // that socket and at those that get frames. So a message costs no more in a large room.
    #flush(source) {
        const go = this.#go,
            handle = this.#handle;
        const checksAll = !source || Date.now() >= this.#pollAt;
        if (checksAll) this.#pollAt = Infinity;
        const touched = new Set(checksAll ? this.#sockets.keys() : source.deserializeAttachment()?.slice(0, 1));
        for (let more = true; more;) {
            if (go.call("prepareSending", handle)) this.#store(go.bytes());
            more = this.#sendOuts(touched);
            if (this.#checkQueues(touched)) more = true;
        }
        this.#updateAttachments(touched);
        if (go.call("isOver", handle, Date.now())) return this.#remove();
        this.#scheduleTick();
        go.call("account", handle, Date.now());
        go.logGrowth();
    }

    // #updateAttachments stores the state of the connections with these numbers in their sockets.
    #updateAttachments(numbers) {
        const go = this.#go;
        for (const number of numbers) {
            const socket = this.#sockets.get(number);
            if (socket && go.call("outputAttachment", this.#handle, number))
                socket.serializeAttachment([number, new Uint8Array(go.bytes())]);
        }
    }

    // #sendOuts carries out each room.Out, and returns whether there was one. It adds the numbers of their sockets to touched.
    #sendOuts(touched) {
        const go = this.#go,
            handle = this.#handle;
        let hasWork = false;
        for (let out = go.nextOut(handle); out; out = go.nextOut(handle)) {
            hasWork = true;
            const socket = this.#sockets.get(out.peer);
            if (socket?.readyState !== WebSocket.OPEN) continue; // its close event may still wait
            touched.add(out.peer);
            if (
                out.frame.byteLength > 0 &&
                go.call("checkQueue", handle, Date.now(), out.peer, socket.bufferedAmount, 1)
            )
                socket.send(out.frame);
            if (out.reportDrained) this.#draining.add(out.peer);
            if (out.queryPing) this.#reportLastPing(socket, out.peer);
            if (out.close[0] !== 0) {
                this.#sockets.delete(out.peer);
                this.#draining.delete(out.peer);
                this.#closeSocket(socket, out.close);
            }
        }
        return hasWork;
    }

    // #reportLastPing tells Go when the runtime last answered a ping of a socket.
    #reportLastPing(socket, number) {
        const last = this.ctx.getWebSocketAutoResponseTimestamp(socket);
        if (last) this.#go.call("onPing", this.#handle, Date.now(), number, last.getTime());
    }

    // #checkQueues reports the unsent bytes of some sockets to Go. It returns whether Go may have new frames to send.
    #checkQueues(numbers) {
        const go = this.#go,
            handle = this.#handle,
            now = Date.now();
        let hasWork = false;
        for (const number of numbers) {
            const socket = this.#sockets.get(number);
            if (socket?.readyState !== WebSocket.OPEN) continue;
            const waiting = socket.bufferedAmount,
                drains = this.#draining.has(number);
            if (drains && waiting <= lowWater && go.call("onDrained", handle, now, number)) {
                this.#draining.delete(number);
                hasWork = true;
            } else if (!go.call("checkQueue", handle, now, number, waiting, 0)) {
                hasWork = true;
            } else if (waiting > 0 || drains) {
                this.#pollAt = Math.min(this.#pollAt, now + (drains ? drainPollMs : queuePollMs));
            }
        }
        return hasWork;
    }

    // #store writes a record, in parts if it is large.
    #store(record) {
        const kv = this.ctx.storage.kv;
        this.#go.call("describeRoom", this.#handle); // an owner may have loaded another run
        const about = this.#go.text();
        if (about !== kv.get("about")) kv.put("about", about);
        this.#go.call("shortCode", this.#handle, false);
        const code = this.#go.text();
        if (code !== kv.get("shortCode")) {
            kv.put("shortCode", code);
            this.#registerCode();
        }
        const part = (i) => new Uint8Array(record.slice(i * partMax, (i + 1) * partMax));
        const parts = Math.max(1, Math.ceil(record.byteLength / partMax));
        for (let i = 1; i < parts; i++) kv.put(`record${i}`, part(i));
        kv.put("record", {parts, saved: Date.now(), first: part(0)}); // most records have one part
    }

    // #scheduleTick sets the timer or the alarm. If nothing is due soon, the room rests: the runtime may evict the
    // object, and Go may drop the room from memory.
    #scheduleTick() {
        const go = this.#go,
            now = Date.now();
        if (now >= this.#registerAt) this.#registerCode();

        const tickAt = go.call("nextTickMs", this.#handle);
        const at = Math.min(this.#registerAt, tickAt < 0 ? Infinity : tickAt);
        let after = Math.max(0, Math.min(this.#pollAt, at) - now);
        if (after >= timerMaxMs && now < this.#nextRestAt) after = this.#nextRestAt - now;
        clearTimeout(this.#timer);
        if (after < timerMaxMs) {
            this.#timer = setTimeout(() => this.#tick(), after);
        } else {
            this.#nextRestAt = now + restDelayMs;
            this.#updateAttachments(this.#sockets.keys());
            if (go.call("finalRecord", this.#handle, now)) this.#store(go.bytes());
            if (at < Infinity && Math.abs(at - this.#alarmAt) > alarmSlackMs) this.#setAlarm(at);
        }
    }

    #setAlarm(at) {
        this.#alarmAt = at;
        this.ctx.storage.setAlarm(at);
    }

    // #remove deletes a room that is over.
    #remove() {
        this.#go.call("dropRoom", this.#handle);
        this.#closeAll(Closure.noRoom);
        this.ctx.storage.deleteAlarm();
        this.ctx.storage.deleteAll();
    }

    // #closeAll closes all connections. The next visitor gets the room as it is stored.
    #closeAll(why) {
        clearTimeout(this.#timer);
        this.#go = null;
        this.#sockets.clear();
        this.#draining.clear();
        for (const socket of this.ctx.getWebSockets()) {
            if (socket.deserializeAttachment()) this.#closeSocket(socket, rules().closure(why));
        }
    }

    // #closeSocket closes a socket. Without its attachment, later events of the socket are ignored.
    #closeSocket(socket, [code, reason]) {
        socket.serializeAttachment(null);
        socket.close(code, reason);
    }
}
