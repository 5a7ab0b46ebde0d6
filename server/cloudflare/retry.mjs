// This module calls Durable Objects, which may fail while they are moved or restarted.

// A call to an object is tried attemptsMax times. The longest delay starts at backoffMs, and doubles.
const attemptsMax = 3,
    backoffMs = 100;

/**
 * callObject sends a request to an object, and retries it as Cloudflare's guide "Error handling" for Durable Objects
 * says. An attempt that fails may have had its effect, so the request must be safe to repeat.
 * @param {DurableObjectNamespace} namespace
 * @param {DurableObjectId} id
 * @param {Request | string} request
 * @param {RequestInit} [init] its body must not be a stream
 * @returns {Promise<Response>}
 */
export async function callObject(namespace, id, request, init) {
    for (let attempt = 1; ; attempt++) {
        try {
            return await namespace.get(id).fetch(request, init); // a stub that has thrown may stay broken
        } catch (err) {
            if (!err.retryable || err.overloaded || attempt === attemptsMax) throw err;
            console.warn(`retrying a call to a Durable Object: ${err}`);
        }
        await scheduler.wait(Math.random() * backoffMs * 2 ** (attempt - 1));
    }
}
