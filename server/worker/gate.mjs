// Each request to the API starts an instance of Go (api/), which takes more than 8 MiB of an isolate's 128 MB. This module
// lets only a few instances live at once, and none of them waits for a slow visitor.
import api from "./api/worker.mjs";
import index from "./index.html";
import embed from "./embed.html";
import { cachedPicture, cachePicture } from "./pictures.mjs";
import { Turns } from "./turns.mjs";

// Pictures and files of runs take tens of megabytes. They have one place of their own, so no class waits for them.
const fileTurns = new Turns(1, 1), otherTurns = new Turns(3, 2);
const filePath = /^\/s\/.*\./;

// objectMaxMs is how long an instance waits for the object of a room.
const objectMaxMs = 10_000;

// headMax is the largest size of the URL and the headers of a request, in characters.
const headMax = 16 << 10;

// bodyMax is the largest body in bytes that the API takes: links.SizeMax and roomhttp.ScriptMax.
const bodyMax = 64 << 10;

// bodyMaxMs is how long a body may take to arrive, and answerMaxMs is how long a large answer may take to be read.
const bodyMaxMs = 15_000, answerMaxMs = 60_000;

// Bodies and answers up to these sizes in bytes are always taken. Larger ones share a budget.
const smallBodyMax = 8 << 10, smallAnswerMax = 128 << 10;

// Budget bounds the bytes that requests hold while they wait for their visitors.
class Budget {
  #max;
  #holds = new Set();

  constructor(maxBytes) {
    this.#max = maxBytes;
  }

  // hold counts bytes for at most a time, and returns a function that frees them. It returns null if they do not fit.
  // One wide network gets half of the budget.
  hold(network, bytes, maxMs) {
    let total = bytes, networkTotal = bytes;
    for (const other of this.#holds) {
      if (Date.now() > other.until) {
        this.#holds.delete(other); // the runtime has cancelled its request
        continue;
      }
      total += other.bytes;
      if (other.network === network) networkTotal += other.bytes;
    }
    if (total > this.#max || networkTotal > this.#max / 2) return null;
    const hold = { network, bytes, until: Date.now() + maxMs };
    this.#holds.add(hold);
    return () => this.#holds.delete(hold);
  }
}

const bodyBudget = new Budget(8 << 20), answerBudget = new Budget(20 << 20);

// callAPI returns the API's answer to a request. networks are those around its visitor, the widest first.
export function callAPI(request, env, ctx, networks) {
  const headSize = [...request.headers].reduce((size, [name, value]) => size + name.length + value.length, request.url.length);
  if (headSize > headMax) return refusal(request, 431, "The request has too many headers. Remove the cookies of this site.");
  const answer = request.body ? answerWithBody(request, env, ctx, networks) : answerInTurn(request, env, ctx, networks);
  ctx.waitUntil(answer); // otherwise a visitor who leaves could cancel the request, and its place would not be freed
  return answer;
}

// answerWithBody reads the body of a request before an instance is started for it.
async function answerWithBody(request, env, ctx, networks) {
  // One byte too many is enough for the API to refuse a body.
  const size = Math.min(Number(request.headers.get("Content-Length") ?? Infinity), bodyMax + 1);
  const free = size <= smallBodyMax ? () => {} : bodyBudget.hold(networks[0], size, 4 * bodyMaxMs);
  if (!free) return busy(request);
  try {
    const body = await readBody(request.body, size);
    if (!body) return refusal(request, 408, "The request did not arrive in time. Try again.");
    const headers = new Headers(request.headers);
    headers.delete("Content-Length");
    return await answerInTurn(new Request(request, { headers, body }), env, ctx, networks);
  } finally {
    free();
  }
}

async function answerInTurn(request, env, ctx, networks) {
  const turns = filePath.test(unescape(new URL(request.url).pathname)) ? fileTurns : otherTurns;
  // A class asks for the same picture at once. So the cache may have it when the turn comes.
  const work = () => cachedPicture(request) ?? runInstance(request, env, ctx, networks[0]);
  return cachedPicture(request) ?? (await turns.run(networks, work)) ?? cachedPicture(request) ?? busy(request);
}

// runInstance returns the API's answer, or null if it is large and too many such answers are unread.
async function runInstance(request, env, ctx, network) {
  const bindings = { ...env, ROOMS: withTimeout(env.ROOMS), PAGE_INDEX: withOrigin(index, request, env), PAGE_EMBED: embed };
  const answer = await api.fetch(request, bindings, ctx);
  if (!answer.body) return answer;
  const bytes = await answer.arrayBuffer();
  if (bytes.byteLength > smallAnswerMax) return withLargeBody(answer, bytes, ctx, network);
  cachePicture(request, answer, bytes);
  return new Response(bytes, answer);
}

// withOrigin returns a page in which the URLs in meta elements are complete. Some chats show the picture of a page only
// then. server/site does the same.
export function withOrigin(page, request, env) {
  return page.replaceAll(' content="/', ` content="${env.SITE_URL || new URL(request.url).origin}/`);
}

// withTimeout returns a namespace of Durable Objects whose requests fail after objectMaxMs.
function withTimeout(namespace) {
  const fetchInTime = (id, request) => {
    const { promise, resolve, reject } = Promise.withResolvers();
    const timer = setTimeout(() => reject(new Error("the object does not answer")), objectMaxMs);
    namespace.get(id).fetch(request).then(resolve, reject);
    return promise.finally(() => clearTimeout(timer));
  };
  return { idFromName: (name) => namespace.idFromName(name), get: (id) => ({ fetch: (request) => fetchInTime(id, request) }) };
}

// withLargeBody returns an answer with these bytes as its body, or null if too many large answers are unread.
function withLargeBody(answer, bytes, ctx, network) {
  const free = answerBudget.hold(network, bytes.byteLength, answerMaxMs);
  if (!free) return null;
  const { readable, writable } = new FixedLengthStream(bytes.byteLength);
  ctx.waitUntil(new Response(bytes).body.pipeTo(writable, { signal: AbortSignal.timeout(answerMaxMs) }).then(free, free));
  return new Response(readable, answer);
}

function busy(request) {
  return refusal(request, 503, "The server is busy. Try again in a minute.");
}

// refusal returns an answer with a sentence, in the forms that package answer has.
export function refusal(request, status, sentence) {
  const init = { status, headers: { "Retry-After": "60", "Access-Control-Allow-Origin": "*" } };
  const wantsPage = request.headers.get("Accept")?.includes("text/html");
  return wantsPage ? new Response(sentence + "\n", init) : Response.json({ error: sentence, phrase: sentence }, init);
}

// readBody returns the first bytes of a stream, at most sizeMax. It returns null if they come too slowly.
async function readBody(stream, sizeMax) {
  const reader = stream.getReader(), body = new Uint8Array(sizeMax);
  let size = 0, isLate = false;
  const timer = setTimeout(() => {
    isLate = true;
    reader.cancel();
  }, bodyMaxMs);
  try {
    while (size < body.length) {
      const { value, done } = await reader.read();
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
