// Each request to the API starts an instance of Go (api/), which takes more than 8 MiB of an isolate's 128 MB. This module
// lets only a few instances live at once, and none of them waits for a slow visitor.
import api from "./api/worker.mjs";
import index from "./index.html";
import embed from "./embed.html";
import {cachedPicture, cachePicture} from "./pictures.mjs";
import {callObject} from "./retry.mjs";

// waitMaxMs is how long a request waits for an instance. waitingMax requests may wait, and visitorWaitingMax of one visitor.
const waitMaxMs = 25_000,
    waitingMax = 1024,
    visitorWaitingMax = 128;

// The runtime may cancel a request without notice. So a place is free again after placeMaxMs, and waiting requests look
// for such places every checkMs.
const placeMaxMs = 12_000,
    checkMs = 2000;

// objectMaxMs is how long an instance waits for the object of a room.
const objectMaxMs = 10_000;

// headMax is the largest size of the URL and the headers of a request, in characters.
const headMax = 16 << 10;

// bodyMax is the largest body in bytes that the API takes: links.SizeMax and roomhttp.ScriptMax.
const bodyMax = 64 << 10;

// bodyMaxMs is how long a body may take to arrive, and answerMaxMs is how long a large answer may take to be read.
const bodyMaxMs = 15_000,
    answerMaxMs = 60_000;

// Bodies and answers up to these sizes in bytes are always taken. Larger ones share a budget.
const smallBodyMax = 8 << 10,
    smallAnswerMax = 128 << 10;

// Semaphore lets a few requests work at once. The others wait in a queue.
class Semaphore {
    #placesMax;
    #working = new Set();
    #waiting = [];

    constructor(placesMax) {
        this.#placesMax = placesMax;
    }

    // run calls work when a place is free, and returns its result. It returns null if the queue is full, or after waitMaxMs.
    async run(visitor, work) {
        this.#admit();
        const isOwn = (request) => request.visitor === visitor;
        if (this.#waiting.length >= waitingMax || this.#waiting.filter(isOwn).length >= visitorWaitingMax) return null;
        const {promise: isAdmitted, resolve} = Promise.withResolvers();
        const request = {visitor, until: Date.now() + waitMaxMs, resolve};
        const checker = setInterval(() => this.#admit(), checkMs);
        this.#waiting.push(request);
        this.#admit();
        try {
            return (await isAdmitted) ? await work() : null;
        } finally {
            clearInterval(checker);
            this.#working.delete(request);
            this.#waiting.sort((a, b) => isOwn(a) - isOwn(b)); // otherwise one visitor's backlog would keep all others out
            this.#admit();
        }
    }

    // #admit removes the requests whose time is up, and gives the free places to the first ones that wait.
    #admit() {
        const now = Date.now();
        for (const request of this.#working) if (now > request.until) this.#working.delete(request);
        for (const request of this.#waiting) if (now > request.until) request.resolve(false);
        this.#waiting = this.#waiting.filter((request) => now <= request.until);
        for (const request of this.#waiting.splice(0, this.#placesMax - this.#working.size)) {
            request.until = now + placeMaxMs;
            this.#working.add(request);
            request.resolve(true);
        }
    }
}

// Pictures and files of runs take tens of megabytes. They have one place of their own, so no class waits for them.
const filePlaces = new Semaphore(1),
    otherPlaces = new Semaphore(3);
const filePath = /^\/s\/.*\./;

// Budget bounds the bytes that requests hold while they wait for their visitors.
class Budget {
    #max;
    #holds = new Set();

    constructor(maxBytes) {
        this.#max = maxBytes;
    }

    // hold counts bytes for at most a time, and returns a function that frees them. It returns null if they do not fit.
    // One visitor gets half of the budget.
    hold(visitor, bytes, maxMs) {
        let total = bytes,
            visitorTotal = bytes;
        for (const other of this.#holds) {
            if (Date.now() > other.until) {
                this.#holds.delete(other); // the runtime has cancelled its request
                continue;
            }
            total += other.bytes;
            if (other.visitor === visitor) visitorTotal += other.bytes;
        }
        if (total > this.#max || visitorTotal > this.#max / 2) return null;
        const hold = {visitor, bytes, until: Date.now() + maxMs};
        this.#holds.add(hold);
        return () => this.#holds.delete(hold);
    }
}

const bodyBudget = new Budget(8 << 20),
    answerBudget = new Budget(20 << 20);

// callAPI returns the API's answer to a request.
export function callAPI(request, env, ctx, visitor) {
    const headSize = [...request.headers].reduce(
        (size, [name, value]) => size + name.length + value.length,
        request.url.length,
    );
    if (headSize > headMax)
        return refusal(request, 431, "The request's headers are too large. Clear this site's cookies.");
    const answer = request.body
        ? answerWithBody(request, env, ctx, visitor)
        : answerWhenFree(request, env, ctx, visitor);
    ctx.waitUntil(answer); // otherwise a visitor who leaves could cancel the request, and its place would not be freed
    return answer;
}

// answerWithBody reads the body of a request before an instance is started for it.
async function answerWithBody(request, env, ctx, visitor) {
    // One byte too many is enough for the API to refuse a body.
    const size = Math.min(Number(request.headers.get("Content-Length") ?? Infinity), bodyMax + 1);
    const free = size <= smallBodyMax ? () => {} : bodyBudget.hold(visitor, size, 4 * bodyMaxMs);
    if (!free) return busy(request);
    try {
        const body = await readBody(request.body, size);
        if (!body) return refusal(request, 408, "The request did not arrive in time. Try again.");
        const headers = new Headers(request.headers);
        headers.delete("Content-Length");
        return await answerWhenFree(new Request(request, {headers, body}), env, ctx, visitor);
    } finally {
        free();
    }
}

async function answerWhenFree(request, env, ctx, visitor) {
    const places = filePath.test(unescape(new URL(request.url).pathname)) ? filePlaces : otherPlaces;
    // A class asks for the same picture at once. So the cache may have it by the time a place is free.
    const work = () => cachedPicture(request) ?? runInstance(request, env, ctx, visitor);
    return cachedPicture(request) ?? (await places.run(visitor, work)) ?? cachedPicture(request) ?? busy(request);
}

// runInstance returns the API's answer, or null if it is large and too many such answers are unread.
async function runInstance(request, env, ctx, visitor) {
    const bindings = {
        ...env,
        ROOMS: withTimeout(env.ROOMS),
        PAGE_INDEX: withOrigin(index, request, env),
        PAGE_EMBED: embed,
    };
    const answer = await api.fetch(request, bindings, ctx);
    if (!answer.body) return answer;
    const bytes = await answer.arrayBuffer();
    if (bytes.byteLength > smallAnswerMax) return withLargeBody(answer, bytes, ctx, visitor);
    cachePicture(request, answer, bytes);
    return new Response(bytes, answer);
}

// withOrigin returns a page in which the URLs in meta elements are complete. Some chats show the picture of a page only
// then. Site.At in server/site does the same.
export function withOrigin(page, request, env) {
    return page.replaceAll(' content="/', ` content="${env.SITE_URL || new URL(request.url).origin}/`);
}

// withTimeout returns a namespace of Durable Objects whose requests are retried, and fail after objectMaxMs.
function withTimeout(namespace) {
    const fetchInTime = async (id, request) => {
        const init = {method: request.method, body: request.body && (await request.arrayBuffer())};
        const {promise, resolve, reject} = Promise.withResolvers();
        const timer = setTimeout(() => reject(new Error("the Durable Object did not respond")), objectMaxMs);
        callObject(namespace, id, request.url, init).then(resolve, reject);
        return promise.finally(() => clearTimeout(timer));
    };
    return {
        idFromName: (name) => namespace.idFromName(name),
        get: (id) => ({fetch: (request) => fetchInTime(id, request)}),
    };
}

// withLargeBody returns an answer with these bytes as its body, or null if too many large answers are unread.
function withLargeBody(answer, bytes, ctx, visitor) {
    const free = answerBudget.hold(visitor, bytes.byteLength, answerMaxMs);
    if (!free) return null;
    const {readable, writable} = new FixedLengthStream(bytes.byteLength);
    ctx.waitUntil(
        new Response(bytes).body.pipeTo(writable, {signal: AbortSignal.timeout(answerMaxMs)}).then(free, free),
    );
    return new Response(readable, answer);
}

function busy(request) {
    return refusal(request, 503, "The server is busy. Try again in a minute.");
}

// refusal returns a response with a sentence, in the forms that package respond has.
export function refusal(request, status, sentence) {
    const init = {status, headers: {"Retry-After": "60", "Access-Control-Allow-Origin": "*"}};
    const wantsPage = request.headers.get("Accept")?.includes("text/html");
    return wantsPage ? new Response(`${sentence}\n`, init) : Response.json({error: sentence, phrase: sentence}, init);
}

// readBody returns the first bytes of a stream, at most sizeMax. It returns null if they come too slowly.
async function readBody(stream, sizeMax) {
    const reader = stream.getReader(),
        body = new Uint8Array(sizeMax);
    let size = 0,
        isLate = false;
    const timer = setTimeout(() => {
        isLate = true;
        reader.cancel();
    }, bodyMaxMs);
    try {
        while (size < body.length) {
            const {value, done} = await reader.read();
            if (done) break;
            const part = value.subarray(0, body.length - size);
            body.set(part, size);
            size += part.length;
        }
        return isLate ? null : body.subarray(0, size);
    } catch {
        return null; // the stream was cancelled, or the visitor is gone
    } finally {
        clearTimeout(timer);
    }
}
