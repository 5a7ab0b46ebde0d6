// This is the entry of the Worker. It routes requests: pages are files, and the socket of a room goes to the room's
// Durable Object. The HTTP API, which is written in Go (api/), answers everything else. Go also decides whether a
// socket may be opened (room/).
import { callAPI, refusal, withOrigin } from "./gate.mjs";
import { addressOf, Closure, rules } from "./rules.mjs";

export { Room } from "./room.mjs";

// The results of checkSocket in room/main.go. The API refuses a socket with any other result.
const socketAllowed = 0, socketNoRoom = 1;

export default {
  async fetch(request, env, ctx) {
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
    const id = /^\/rooms\/([^/]*)\/socket$/.exec(url.pathname)?.[1];
    if (id !== undefined && request.headers.get("Upgrade")?.toLowerCase() === "websocket") {
      const go = rules();
      switch (go.call("checkSocket", ...go.put(id, request.headers.get("Origin") ?? "", url.host, env.ORIGINS ?? ""))) {
        case socketAllowed:
          if (!(await isWithinLimit(env.SOCKET_LIMIT, limitKeys(request)))) return closedSocket(rules().closure(Closure.tooOften));
          return env.ROOMS.get(env.ROOMS.idFromName(id)).fetch(request);
        case socketNoRoom:
          return closedSocket(go.closure(Closure.noRoom));
      }
    }
    if (!(await isWithinLimit(request.body ? env.BODY_LIMIT : env.REQUEST_LIMIT, limitKeys(request)))) {
      return refusal(request, 429, "Your network has asked this server for very much in a short time. Try again in a minute.");
    }
    return callAPI(request, env, ctx, rules().networksOf(request).map(({ name }) => name));
  },
};

// fileOf returns the file for a page whose address has no extension, or null. These are the home page, the lessons with
// their steps, and the pages under /why, /experiments and /papers. server/site does the same.
function fileOf(path) {
  const page = /^\/(learn)(?:\/([^/.]*)(?:\/[^.]*)?)?$/.exec(path) ?? /^\/(why|experiments|papers)(?:\/([^.]*?)\/?)?$/.exec(path);
  return path === "/" ? "/index.html" : page && `/${page[1]}/${page[2] || "index"}.html`;
}

// limitKeys returns the keys of the rate limits for the visitor of a request, and then for the networks around them.
function limitKeys(request) {
  const go = rules();
  go.call("rateLimitKeys", ...go.put(addressOf(request)));
  return go.text().split("\n");
}

// isWithinLimit counts one use for each key, and returns whether a binding for rate limits allows all of them.
async function isWithinLimit(binding, keys) {
  for (const key of keys) {
    if (!(await binding.limit({ key })).success) return false;
  }
  return true;
}

// closedSocket answers with a socket that is closed at once, because a page cannot read why an upgrade was refused.
function closedSocket([code, reason]) {
  const [client, server] = Object.values(new WebSocketPair());
  server.accept();
  server.close(code, reason);
  return new Response(null, { status: 101, webSocket: client });
}
