// This is the entry of the Worker. It routes requests: pages are files, and the socket of a room goes to the room's
// Durable Object. The HTTP API, which is written in Go (api/), answers everything else. Go also decides whether a
// socket may be opened (room/).
import {callAPI, refusal, withOrigin} from "./gate.mjs";
import {Closure, rules} from "./rules.mjs";
import {callObject} from "./retry.mjs";
import {readSettings, SettingError} from "./settings.mjs";

export {Room} from "./room.mjs";

// The results of checkSocket in room/main.go. The API refuses a socket with any other result.
const socketAllowed = 0,
    socketNoRoom = 1;

export default {
    async fetch(request, rawEnv, ctx) {
        let env;
        try {
            env = readSettings(rawEnv);
        } catch (err) {
            if (!(err instanceof SettingError)) throw err;
            console.error(err.message);
            if (!isUpgrade(request)) return refusal(request, 500, err.message);
            const [code] = rules().closure(Closure.bug);
            return closedSocket([code, err.closeReason]);
        }

        const url = new URL(request.url);
        const file = request.method === "GET" || request.method === "HEAD" ? fileOf(url.pathname) : "";
        if (file) {
            const answer = await env.ASSETS.fetch(new Request(new URL(file, url), request));
            if (answer.status === 200) {
                return new Response(withOrigin(await answer.text(), request, env), answer);
            } else if (answer.status !== 404) {
                return answer;
            }
            // The API answers for a page that does not exist.
        }
        const go = rules(),
            visitor = go.visitorOf(request);
        const id = /^\/rooms\/([^/]*)\/socket$/.exec(url.pathname)?.[1];
        if (id !== undefined && isUpgrade(request)) {
            switch (go.call("checkSocket", ...go.put(id, request.headers.get("Origin") ?? "", url.host, env.ORIGINS))) {
                case socketAllowed:
                    if (!(await isWithinLimit(env.SOCKET_LIMIT, visitor)))
                        return closedSocket(rules().closure(Closure.tooOften));
                    return openSocket(env.ROOMS, id, request);
                case socketNoRoom:
                    return closedSocket(go.closure(Closure.noRoom));
            }
        }
        if (!(await isWithinLimit(request.body ? env.BODY_LIMIT : env.REQUEST_LIMIT, visitor))) {
            return refusal(request, 429, "Your network has sent too many requests. Try again in a minute.");
        }
        return callAPI(request, env, ctx, visitor);
    },
};

/**
 * @param {Request} request
 * @returns {boolean} whether the request asks for a WebSocket
 */
function isUpgrade(request) {
    return request.headers.get("Upgrade")?.toLowerCase() === "websocket";
}

/**
 * openSocket passes the request for a socket to its room. If that fails, the page is told to connect again.
 * @param {DurableObjectNamespace} rooms
 * @param {string} id
 * @param {Request} request
 * @returns {Promise<Response>}
 */
async function openSocket(rooms, id, request) {
    try {
        return await callObject(rooms, rooms.idFromName(id), request);
    } catch (err) {
        console.error(`connect to room ${id.slice(0, 6)}: ${err}`);
        return closedSocket(rules().closure(Closure.restart));
    }
}

// fileOf returns the file for a page whose address has no extension, or null. These are the home page, the lessons with
// their steps, the glossary, the systems, and the pages under /practice, /why, /experiments, /papers, /homework and /docs.
// server/site does the same.
function fileOf(path) {
    const page =
        /^\/(learn)\/(zh\/[\w-]+)\/?$/.exec(path) ??
        /^\/(learn)(?:\/([^/.]*)(?:\/[^.]*)?)?$/.exec(path) ??
        /^\/(practice|why|experiments|papers|homework|docs)(?:\/([^.]*?)\/?)?$/.exec(path);
    return path === "/" ? "/index.html" : page && `/${page[1]}/${page[2] || "index"}.html`;
}

// isWithinLimit counts one use by a visitor, and returns whether a binding for rate limits allows it.
async function isWithinLimit(binding, visitor) {
    return (await binding.limit({key: visitor})).success;
}

// closedSocket answers with a socket that is closed at once, because a page cannot read why an upgrade was refused.
function closedSocket([code, reason]) {
    const [client, server] = Object.values(new WebSocketPair());
    server.accept();
    server.close(code, reason);
    return new Response(null, {status: 101, webSocket: client});
}
