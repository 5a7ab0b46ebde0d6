// The files of plugins that the visitor has given to the page. Every worker of the page gets them, and the browser
// keeps them for the next visit. They are never sent anywhere.
import {inSite} from "../shared/site.js";
import {checkForUpdate, isMissing} from "../shared/update.js";

const fileMax = 32 << 20; // as plugin.FileMax
const filesMax = 8;
const bytesMax = 64 << 20;

let files = []; // {digest, name, blob}, beginning with the one that was used last

// The flag -open of parley serves the file under this name.
const servedName = new URLSearchParams(location.search).get("engine");

// inStorage makes one request to the browser's storage, and returns its result. Browsers may forbid that, which is no error.
function inStorage(mode, request) {
    return new Promise((resolve, reject) => {
        const opening = indexedDB.open("parley-engines", 1);
        opening.onupgradeneeded = () => opening.result.createObjectStore("files");
        opening.onerror = opening.onblocked = reject;
        opening.onsuccess = () => {
            const transaction = opening.result.transaction("files", mode);
            const asked = request(transaction.objectStore("files"));
            transaction.oncomplete = () => resolve(asked.result);
            transaction.onabort = reject;
            opening.result.close();
        };
    }).catch(() => undefined);
}

// bounded returns the first files of a list that have room, each once.
function bounded(list) {
    let size = 0;
    return list
        .filter((file, i) => list.findIndex(({digest}) => digest === file.digest) === i)
        .filter(({blob}, i) => {
            size += blob.size;
            return i < filesMax && size <= bytesMax;
        });
}

// isEngine reports whether a file with this name and this beginning is meant to be an engine.
export const isEngine = (name, beginning) => beginning.startsWith("\0asm") || name.endsWith(".wasm");

// readEngine returns ["engine", name, bytes], or ["large engine", name].
export async function readEngine(file) {
    if (file.size > fileMax) {
        return ["large engine", file.name];
    }
    return ["engine", file.name, new Uint8Array(await file.arrayBuffer())];
}

export const isExample = (digest) => digest === site.exampleDigest;

// exampleEngine fetches the engine that comes with the site, and calls done(name, bytes). After a failure there are no bytes.
export async function exampleEngine(done) {
    const url = inSite("/assets/example.wasm");
    const bytes = await fetch(url)
        .then((response) => (response.ok && !isMissing(response) ? response.arrayBuffer() : 0))
        .catch(() => 0);
    bytes || checkForUpdate(url);
    done("example.wasm", new Uint8Array(bytes));
}

// giveEngine gives a file to all workers. They have it before the next frame that the page sends.
export function giveEngine(digest, name, bytes) {
    files = bounded([{digest, name, blob: new Blob([bytes])}, ...files]);
    window.parley.giveFiles(new Map(files.map((file) => [file.digest, file.blob])));
}

// keepEngine stores a file that was given. Other tabs store their files in the same list.
export function keepEngine(digest) {
    const file = files.find((given) => given.digest === digest);
    if (file) {
        inStorage("readwrite", (store) => {
            const reading = store.get("last");
            reading.onsuccess = () => store.put(bounded([file, ...(reading.result ?? [])]), "last");
            return reading;
        });
    }
}

// findEngine looks for a file, also in the storage, and gives it to all workers. It calls done(its name, or "" if there is
// none). Everybody has the example.
export async function findEngine(digest, done) {
    if (isExample(digest)) {
        return exampleEngine((name, bytes) => {
            if (bytes.length > 0) {
                giveEngine(digest, name, bytes);
            }
            done(bytes.length > 0 ? name : "");
        });
    }
    let file = [...files, ...((await inStorage("readonly", (store) => store.get("last"))) ?? [])].find(
        (kept) => kept.digest === digest,
    );
    if (!file && servedName) {
        const response = await fetch(inSite(`/engines/${encodeURIComponent(servedName)}.wasm`)).catch(() => null);
        file = response?.ok ? {name: "raft.wasm", blob: response} : null;
    }
    const bytes = await file?.blob.arrayBuffer().catch(() => null);
    if (bytes) {
        giveEngine(digest, file.name, bytes);
    }
    done(bytes ? file.name : "");
}
