// Each request to the API starts an instance of Go (api/), which takes more than 8 MiB of an isolate's 128 MB. This module
// lets only a few instances live at once, and none of them waits for a slow visitor.
import api from "./api/worker.mjs";

// instancesMax is how many instances may live at once. One that takes longer than instanceMaxMs no longer counts.
const instancesMax = 4, instanceMaxMs = 5000;

// bodyMax is the largest body in bytes that the API takes: links.SizeMax and roomhttp.ScriptMax.
const bodyMax = 64 << 10;

// bodyMaxMs is how long a body may take to arrive, and waitMaxMs is how long a request waits for an instance.
const bodyMaxMs = 15_000, waitMaxMs = 25_000;

// waitingMax is how many requests may wait: in all, from a wide network, from a near one, and from a visitor.
const waitingMax = [2048, 512, 128, 64];

// FairQueue is a queue in which networks take turns, and within each network its parts do.
class FairQueue {
  size = 0;
  #parts = new Map(); // a FairQueue for each network, in the order of their turns
  #items = []; // if this is the queue of one visitor

  // hasSpace reports whether this queue, and that of each network, is below its limit.
  hasSpace([network, ...inner], [max, ...innerMax]) {
    return this.size < max && (this.#parts.get(network)?.hasSpace(inner, innerMax) ?? true);
  }

  // push adds an item for a list of networks, the widest first.
  push([network, ...inner], item) {
    this.size++;
    if (network === undefined) return this.#items.push(item);
    if (!this.#parts.has(network)) this.#parts.set(network, new FairQueue());
    this.#parts.get(network).push(inner, item);
  }

  // shift removes and returns the next item. The queue must not be empty.
  shift() {
    this.size--;
    if (this.#parts.size === 0) return this.#items.shift();
    const [[network, part]] = this.#parts;
    const item = part.shift();
    this.#parts.delete(network);
    if (part.size > 0) this.#parts.set(network, part);
    return item;
  }
}

// Each instance that counts is an object with the time at which it stops counting.
const instances = new Set();
// Each waiting request is an object with its deadline, and a function that admits it.
const waiting = new FairQueue();

// callAPI returns the API's answer to a request. networks are those around its visitor, the widest first.
export function callAPI(request, env, ctx, networks) {
  const answer = answerInTurn(request, env, ctx, networks);
  ctx.waitUntil(answer); // otherwise a visitor who leaves could cancel the request, and its place would not be freed
  return answer;
}

async function answerInTurn(request, env, ctx, networks) {
  if (request.body) {
    const body = await readBody(request.body);
    if (!body) return refusal(request, 408, "The request did not arrive in time. Try again.");
    const headers = new Headers(request.headers);
    headers.delete("Content-Length");
    request = new Request(request, { headers, body });
  }
  const instance = await awaitTurn(networks);
  if (!instance) return refusal(request, 503, "The server is busy. Try again in a minute.");
  try {
    const answer = await api.fetch(request, env, ctx);
    return answer.body ? new Response(await answer.arrayBuffer(), answer) : answer;
  } finally {
    instances.delete(instance);
    admitWaiting();
  }
}

// awaitTurn waits until a request may start an instance, and returns its entry in instances. It returns null if too many
// requests wait, or after waitMaxMs.
async function awaitTurn(networks) {
  admitWaiting();
  if (!waiting.hasSpace(networks, waitingMax)) return null;
  const { promise, resolve } = Promise.withResolvers();
  const timer = setTimeout(() => resolve(null), waitMaxMs);
  waiting.push(networks, { deadline: Date.now() + waitMaxMs, admit: resolve });
  admitWaiting();
  return promise.finally(() => clearTimeout(timer));
}

// admitWaiting gives the free places to waiting requests.
function admitWaiting() {
  const now = Date.now();
  for (const instance of instances) if (now > instance.countsUntil) instances.delete(instance);
  while (instances.size < instancesMax && waiting.size > 0) {
    const { deadline, admit } = waiting.shift();
    if (now >= deadline) continue;
    const instance = { countsUntil: now + instanceMaxMs };
    instances.add(instance);
    admit(instance);
  }
}

// refusal returns an answer with a sentence, in the forms that package answer has.
export function refusal(request, status, sentence) {
  const init = { status, headers: { "Retry-After": "60", "Access-Control-Allow-Origin": "*" } };
  const wantsPage = request.headers.get("Accept")?.includes("text/html");
  return wantsPage ? new Response(sentence + "\n", init) : Response.json({ error: sentence, phrase: sentence }, init);
}

// readBody returns the bytes of a stream, or null if they come too slowly. It cuts a body that is too large after one
// byte too many, which is enough for the API to refuse it.
async function readBody(stream) {
  const reader = stream.getReader(), body = new Uint8Array(bodyMax + 1);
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
    return isLate ? null : body.slice(0, size);
  } catch {
    return null; // the stream was cancelled, or the visitor is gone
  } finally {
    clearTimeout(timer);
  }
}
