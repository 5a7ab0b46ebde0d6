// Sockets between the tabs of one browser, for rooms that need no relay.
//
// The host and each socket have a name, which is that of a BroadcastChannel and of a Web Lock. A socket announces its name
// on the host's channel. Its own channel then carries {open}, {message} and {code, reason}. Each side holds its own lock
// and waits for the other's, which the browser releases when the tab closes or crashes.
//
// The release of a lock can overtake messages. So a socket keeps its lock until the host has sent a close code.

const closeNormal = 1000;
const closeHostGone = 4016; // frame.CloseHostGone

// hold acquires a lock, and returns the function that releases it.
const hold = (name) =>
    new Promise((resolve, reject) => navigator.locks.request(name, () => new Promise(resolve)).catch(reject));

// released waits until nobody holds a lock.
const released = (name) => navigator.locks.request(name, {mode: "shared"}, () => {});

// LocalSocket connects to the host with a name. It has the part of WebSocket's interface that room.js uses.
export class LocalSocket {
    readyState = WebSocket.CONNECTING;
    bufferedAmount = 0;
    #channel;

    constructor(host) {
        this.#run(host)
            .catch(() => ({code: closeHostGone}))
            .then(({code, reason = ""}) => {
                // without locks, there is no host
                this.readyState = WebSocket.CLOSED;
                this.onclose?.({code, reason});
            });
    }

    // run returns when the connection has ended, with its code and reason.
    async #run(host) {
        const name = `${host} ${crypto.randomUUID()}`,
            door = new BroadcastChannel(host);
        this.#channel = new BroadcastChannel(name);
        const release = await hold(name);
        const closure = await new Promise((resolve, reject) => {
            this.#channel.onmessage = ({data}) => {
                if (data.open) {
                    this.readyState = WebSocket.OPEN;
                    this.onopen?.();
                } else if (data.code) {
                    resolve(data);
                } else {
                    this.onmessage?.({data: data.message});
                }
            };
            released(host).then(() => resolve({code: closeHostGone}), reject);
            door.postMessage({socket: name});
        });
        door.close();
        this.#channel.close();
        release();
        return closure;
    }

    send(message) {
        this.#channel.postMessage({message});
    }

    close(code = closeNormal) {
        if (this.readyState === WebSocket.OPEN) {
            this.readyState = WebSocket.CLOSING;
            this.#channel.postMessage({code});
        }
    }
}

// LocalHost is the other end of LocalSockets. It identifies each one by a number, the peer.
export class LocalHost {
    #door;
    #channels = new Map(); // by peer, until the socket has released its lock
    #lastPeer = 0;

    // listen accepts sockets for as long as this worker lives. It may call room.disconnect twice for a peer.
    async listen(name, room) {
        this.#door = new BroadcastChannel(name);
        this.#door.onmessage = ({data: {socket}}) => {
            const peer = ++this.#lastPeer,
                channel = new BroadcastChannel(socket);
            this.#channels.set(peer, channel);
            channel.onmessage = ({data}) => {
                if (data.code) {
                    room.disconnect(peer, data.code);
                    this.close(peer, data.code);
                } else {
                    room.receive(peer, data.message);
                }
            };
            released(socket).then(() => {
                channel.close();
                this.#channels.delete(peer);
                room.disconnect(peer, closeNormal); // unlike a broken WebSocket, this proves that the tab is gone
            });
            channel.postMessage({open: true});
            room.connect(peer);
        };
        await hold(name);
    }

    get hasSockets() {
        return this.#channels.size > 0;
    }

    send(peer, message) {
        this.#channels.get(peer)?.postMessage({message});
    }

    close(peer, code, reason) {
        this.#channels.get(peer)?.postMessage({code, reason});
    }
}
