// A Web Worker that reads one trace or journal (wasm/tools/logimport.go). Its only message is {program, files, from}, where
// each file is a File or an address on this site. It sends {frame} many times, or {why} if there is nothing to
// show, or {} if the program could not be started.
import {startInstance} from "./shared/instance.js";
import {inSite} from "./shared/site.js";

importScripts(inSite("/assets/wasm_exec.js"));

const quietAfter = 700; // milliseconds without bytes after which a growing trace counts as quiet

// open returns the bytes of a file as a stream, and what is known about them.
async function open(file) {
    if (typeof file !== "string") {
        const isZipped = file.name.endsWith(".gz") && file.size > 4; // gzip ends with the original size
        const size = isZipped ? new DataView(await file.slice(-4).arrayBuffer()).getUint32(0, true) : file.size;
        return {name: file.name, stream: file.stream(), size, growing: false};
    }
    const response = await fetch(file);
    if (!response.ok) {
        throw new Error(`HTTP ${response.status}`);
    }
    const size = Number(response.headers.get("Content-Length"));
    return {name: "", stream: response.body, size, growing: response.headers.has("Parley-Growing")};
}

// pieces returns a function that passes the next piece of a stream to a callback.
function pieces(stream, growing) {
    const reader = stream.getReader();
    let next;
    return async (done) => {
        let timer;
        next ??= reader.read().then(({value}) => value ?? null, String);
        const quiet = new Promise((resolve) => (timer = growing && setTimeout(resolve, quietAfter)));
        const piece = await Promise.race([next, quiet]);
        clearTimeout(timer);
        if (piece !== undefined) {
            next = null;
        }
        done(piece === undefined ? new Uint8Array() : piece);
    };
}

self.onmessage = async ({data: {program, files, from}}) => {
    const opened = await Promise.all(files.map(open)).catch((error) => postMessage({why: error.message}));
    if (!opened) {
        return;
    }
    globalThis.parleyTrace = {
        from,
        size: opened.reduce((sum, {size}) => sum + size, 0),
        growing: opened[0].growing,
        files: opened.map(({name, stream, growing}) => ({name, read: pieces(stream, growing)})),
        show: (frame) => postMessage({frame}, [frame.buffer]),
        refuse: (why) => postMessage({why}),
    };
    const env = {GOGC: "200"}; // each line leaves garbage
    await startInstance(program, "logimport", env).then(
        ({ended}) => ended,
        () => postMessage({}),
    );
    close(); // that frees the program's memory
};
