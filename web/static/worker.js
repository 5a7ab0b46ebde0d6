// The engine's Web Worker. It loads wasm/engine and carries frames (package frame) between it and
// the page.
//
// The page sends frames as ArrayBuffers, and {files} with the files of own engines. The page
// receives frames as ArrayBuffers, which the engine sends itself, and these objects:
//
//   {loaded}          bytes of the engine that have arrived
//   {failed, detail}  the engine is lost: "load" or "stopped", with details for developers
import {download} from "./shared/download.js";
import {guestImports, guests} from "./worker/guests.js";

importScripts("/assets/wasm_exec.js");

const waiting = [];
let loading = true; // frames must wait
let printed = ""; // the last output of the engine: the text and the stack of a panic
const write = globalThis.fs.writeSync;

// parleyRoom gives the engine what it needs for a live room, or null if that could not be loaded.
globalThis.parleyRoom = function (tab) {
    try {
        importScripts("/assets/room.js");
        return parleyRoomOf(tab);
    } catch (error) {
        console.warn("parley: " + error);
        return null;
    }
};

globalThis.parleyGuests = guests;

onmessage = function (event) {
    if ("files" in event.data) {
        guests.files = event.data.files;
        return;
    }
    if (loading) {
        waiting.push(event.data);
        return;
    }
    try {
        globalThis.parleyReceive(new Uint8Array(event.data));
    } catch (error) {
        stopped(error);
    }
};

function stopped(error) {
    postMessage({failed: "stopped", detail: (printed || String(error)).slice(-4000)});
    close();
}

async function load() {
    const go = new Go();
    globalThis.fs.writeSync = function (file, bytes) {
        printed = (printed + new TextDecoder().decode(bytes)).slice(-8000);
        return write(file, bytes);
    };
    const response = await download("/assets/engine.wasm", (loaded) => postMessage({loaded}));
    const program = await WebAssembly.instantiateStreaming(response, {...go.importObject, guests: guestImports});
    guests.start(program.instance.exports);
    const end = go.run(program.instance);
    loading = false;
    for (const frame of waiting.splice(0)) {
        onmessage({data: frame});
    }
    end.then(() => stopped("the engine ended"), stopped);
}

load().catch((error) => postMessage({failed: "load", detail: String(error)}));
