// This script runs the Worker on this machine, on workerd. The data of the bindings in wrangler.jsonc is kept in a
// folder. It needs no network and no account.
//
//   node local.mjs [--address HOST:PORT] [--data FOLDER] [--until-eof]
//
// With --until-eof it stops when its input ends, so it ends with the program that started it.
import {globSync, readFileSync, writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {dirname, extname, join, resolve} from "node:path";
import {fileURLToPath} from "node:url";
import {parseArgs} from "node:util";

const here = dirname(fileURLToPath(import.meta.url));
const require = createRequire(import.meta.url);
const {Miniflare, Log, LogLevel, convertV4MiniflareOptions} = createRequire(require.resolve("wrangler"))("miniflare");

const {values: flags} = parseArgs({
    options: {
        address: {type: "string", default: "localhost:8787"},
        data: {type: "string", default: join(here, "state")},
        "until-eof": {type: "boolean", default: false},
    },
});
const colon = flags.address.lastIndexOf(":");
const workerOptions = readSettings();

// readSettings reads wrangler.jsonc as Wrangler does. Wrangler takes seconds to load, so its result is cached in
// settings.json. The key of the cache is the folder and the content of wrangler.jsonc.
function readSettings() {
    const file = join(here, "wrangler.jsonc"),
        cacheFile = join(here, "settings.json");
    const key = `${here}\n${readFileSync(file, "utf8")}`;
    try {
        const cached = JSON.parse(readFileSync(cacheFile, "utf8"));
        if (cached.key === key) return cached.options;
    } catch {} // there is no cache yet
    const {workerOptions: options} = require("wrangler").unstable_getMiniflareWorkerOptions(file);
    writeFileSync(cacheFile, JSON.stringify({key, options}));
    return options;
}

// Miniflare follows no imports, so it gets every module. The first is the entry.
const moduleTypes = {".mjs": "ESModule", ".js": "ESModule", ".wasm": "CompiledWasm", ".html": "Text"};
const files = new Set(["worker.mjs", ...globSync("{.,api}/*.{mjs,js,wasm,html}", {cwd: here, exclude: ["local.mjs"]})]);

const server = new Miniflare(
    convertV4MiniflareOptions({
        ...workerOptions,
        modulesRoot: here,
        modules: [...files].map((file) => ({type: moduleTypes[extname(file)], path: join(here, file)})),
        modulesRules: undefined,
        host: flags.address.slice(0, colon),
        port: Number(flags.address.slice(colon + 1)),
        resourcePersistencePath: resolve(flags.data),
        cf: false,
        log: new Log(LogLevel.WARN),
    }),
);

async function stop() {
    await server.dispose();
    process.exit(0);
}
for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, stop);
if (flags["until-eof"]) process.stdin.on("end", stop).resume();

try {
    const url = await server.ready;
    console.log(`Parley is at ${url} (Ctrl-C stops it)`);
} catch (err) {
    console.error(`The Worker could not be started: ${err.message}`);
    await server.dispose().catch(() => {});
    process.exit(1);
}
