// A Web Worker that serves experiments and homework (wasm/tools/lab.go). Its first message is {program, language, texts}. It answers each
// further message, and sends {stopped} instead if the program has ended.
import {startInstance} from "./shared/instance.js";
import {inSite} from "./shared/site.js";

importScripts(inSite("/assets/wasm_exec.js"));

let ready;

self.onmessage = async ({data}) => {
    if (!ready) {
        globalThis.parleyLanguage = data.language;
        globalThis.parleyTexts = data.texts;
        ready = startInstance(data.program, "lab", {GOGC: "400"}); // little is alive, and each run leaves garbage
        return;
    }
    try {
        await ready;
        postMessage(parleyLab(data) ?? {stopped: "the program ended"});
    } catch (error) {
        postMessage({stopped: String(error)});
    }
};
