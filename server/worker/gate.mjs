// Each request to the API starts an instance of Go (api/), which takes more than 8 MiB of an isolate's 128 MB. This module
// lets only a few instances live at once, and none of them waits for a slow visitor.
import api from "./api/worker.mjs";

// instancesMax is how many instances may live at once, and visitorInstancesMax is how many of them for one visitor.
const instancesMax = 4, visitorInstancesMax = 2;

// bodyMax is the largest body in bytes that the API takes: links.SizeMax and roomhttp.ScriptMax.
const bodyMax = 64 << 10;

// bodyMaxMs is how long a body may take to arrive, and waitMaxMs is how long a request waits for an instance.
const bodyMaxMs = 15_000, waitMaxMs = 60_000;

// instanceMaxMs is how long an instance counts at most. The runtime may cancel its request without notice.
const instanceMaxMs = 5000;

// pollMs is how often a waiting request looks for a free place.
const pollMs = 10;

// turnKeepMs is how long a visitor keeps their turn after a request has last looked.
const turnKeepMs = 500;

// The instances that live: for each, its visitor and the time at which it stops counting.
const instances = new Set();
// The visitors who wait for an instance, in the order of their turns. The value is the time at which each stops counting.
const waitingVisitors = new Map();

// callAPI returns the API's answer to the request of a visitor.
export async function callAPI(request, env, ctx, visitor) {
  if (request.body) {
    const body = await readBody(request.body);
    if (!body) return refusal(request, 408, "The request did not arrive in time. Try again.");
    const headers = new Headers(request.headers);
    headers.delete("Content-Length");
    request = new Request(request, { headers, body });
  }
  const instance = await awaitPlace(visitor);
  if (!instance) return refusal(request, 503, "The server is busy. Try again in a minute.");
  try {
    const answer = await api.fetch(request, env, ctx);
    return answer.body ? new Response(await answer.arrayBuffer(), answer) : answer;
  } finally {
    instances.delete(instance);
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

// awaitPlace waits until a visitor may start an instance, and returns its entry in instances. It returns null after waitMaxMs.
// Visitors take turns, however many requests each of them has.
async function awaitPlace(visitor) {
  for (const deadline = Date.now() + waitMaxMs; Date.now() < deadline; await scheduler.wait(pollMs)) {
    waitingVisitors.set(visitor, Date.now() + turnKeepMs);
    removeExpired();
    if (instances.size < instancesMax && nextVisitor() === visitor) {
      const instance = { visitor, expiresAt: Date.now() + instanceMaxMs };
      waitingVisitors.delete(visitor);
      instances.add(instance);
      return instance;
    }
  }
  return null;
}

// nextVisitor returns the first waiting visitor who may have another instance.
function nextVisitor() {
  const countOf = (visitor) => [...instances].filter((instance) => instance.visitor === visitor).length;
  return [...waitingVisitors.keys()].find((visitor) => countOf(visitor) < visitorInstancesMax);
}

// removeExpired removes what cancelled requests have left behind.
function removeExpired() {
  for (const instance of instances) if (Date.now() > instance.expiresAt) instances.delete(instance);
  for (const [visitor, expiresAt] of waitingVisitors) if (Date.now() > expiresAt) waitingVisitors.delete(visitor);
}
