// This script puts a dump of a Worker's storage into a new data folder for local.mjs. It runs in build/worker:
//
//   node seed.mjs DUMP FOLDER
//
// The dump must never grow old. So each room was saved just now, and a key expires only if a lasting one has its value.
import {readFileSync} from "node:fs";
import {createRequire} from "node:module";
import {resolve} from "node:path";

const require = createRequire(resolve("package.json"));
const {Miniflare, convertV4MiniflareOptions} = createRequire(require.resolve("wrangler"))("miniflare");

const script = `
import {DurableObject} from "cloudflare:workers";

const reviveBytes = (_, value) => (value?.base64 ? Uint8Array.from(atob(value.base64), (c) => c.charCodeAt(0)) : value);

export class Room extends DurableObject {
    store(values) {
        for (const [key, value] of Object.entries(values))
            this.ctx.storage.kv.put(key, key === "record" ? {...value, saved: Date.now()} : value);
    }
}

export default {
    async fetch(request, env) {
        const {kv, objects} = JSON.parse(await request.text(), reviveBytes);
        for (const {key, value, expiration} of kv) {
            const hasExpired = expiration && kv.some((other) => other.value === value && !other.expiration);
            if (!hasExpired) await env.LINKS.put(key, value);
        }
        for (const [name, values] of Object.entries(objects)) await env.ROOMS.getByName(name).store(values);
        return new Response();
    },
};`;

const [dump, folder] = process.argv.slice(2);
const server = new Miniflare(
    convertV4MiniflareOptions({
        script,
        modules: true,
        compatibilityDate: "2026-11-01",
        kvNamespaces: ["LINKS"],
        durableObjects: {ROOMS: {className: "Room", useSQLite: true}},
        resourcePersistencePath: folder,
        host: "127.0.0.1",
        cf: false,
    }),
);
try {
    const answer = await server.dispatchFetch("http://localhost/", {method: "POST", body: readFileSync(dump, "utf8")});
    if (!answer.ok) throw new Error(await answer.text());
} finally {
    await server.dispose();
}
