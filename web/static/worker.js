// A Web Worker that runs wasm/app as an engine or wasm/tools as a tester, and carries frames (package frame) between
// it and the page.
//
// The page sends {program, role}, frames as ArrayBuffers, {files} with the files of plugins, and {network}, which is
// "online" or "offline". It receives frames, which the program posts itself, and {failed, detail} when the program is
// lost. failed is "load" or "stopped".
// {missing} is the URL of a script that failed to load while the engine keeps running.
import {startInstance} from "./shared/instance.js";
import {pluginImports, plugins} from "./worker/plugins.js";
import {inSite} from "./shared/site.js";

importScripts(inSite("/assets/wasm_exec.js"));

const waiting = [];
let loading = true; // frames must wait
let printed = ""; // the last output of the engine: the text and the stack of a panic
const write = globalThis.fs.writeSync;

// parleyRoom gives the engine what it needs for a live room, or null if that could not be loaded.
globalThis.parleyRoom = (tab) => {
    try {
        importScripts(inSite("/assets/room.js"));
        return parleyRoomOf(tab);
    } catch (error) {
        console.warn(`parley: ${error}`);
        postMessage({missing: inSite("/assets/room.js")});
        return null;
    }
};

globalThis.parleyPlugins = plugins;

self.onmessageerror = () => postMessage({failed: "load", detail: "the worker could not receive the program"});

self.onmessage = (event) => {
    if ("program" in event.data) {
        start(event.data).catch((error) => postMessage({failed: "load", detail: String(error)}));
        return;
    }
    if ("files" in event.data) {
        plugins.files = event.data.files;
        return;
    }
    if ("network" in event.data) {
        dispatchEvent(new Event(event.data.network));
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

async function start({program, role}) {
    globalThis.fs.writeSync = (file, bytes) => {
        printed = (printed + new TextDecoder().decode(bytes)).slice(-8000);
        return write(file, bytes);
    };
    const {exports, ended} = await startInstance(program, role, {}, pluginImports);
    plugins.start(exports);
    loading = false;
    for (const frame of waiting.splice(0)) {
        onmessage({data: frame});
    }
    ended.then(() => stopped("the engine ended"), stopped);
}
