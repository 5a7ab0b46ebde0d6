// A Web Worker that makes files of a run (wasm/tools/export.go). outside.js starts it when it is first needed. Its first
// message is {program, language, texts}, and the others are
//
//   {id, make: frames, order}   the answer is {id, file: Uint8Array}
//   {id, draft: arguments}      for parleyDraft; the answer is {id, form, …}
//   {id, edit: arguments}       for parleyEdit; the answer is the same
//
// If that fails, the answer is {id, why} with a sentence, or only {id} if the program has stopped.
import {canvases} from "./shared/display.js";
import {startInstance} from "./shared/instance.js";
import {inSite} from "./shared/site.js";

importScripts(inSite("/assets/wasm_exec.js"));

let ready;
let pen;

// parleyRasterize returns the RGBA pixels of a display list, enlarged by scale.
globalThis.parleyRasterize = (list, width, height, scale) => {
    pen ??= new OffscreenCanvas(width, height).getContext("2d", {willReadFrequently: true});
    const surface = canvases([pen.canvas]);
    surface.resize(width / scale, height / scale, scale);
    surface.draw(list.buffer, list.length, "transparent"); // resizing has cleared the canvas
    return pen.getImageData(0, 0, width, height).data;
};

function answer({make, order, draft, edit}) {
    if (make) {
        const file = parleyMake(make, order);
        return typeof file === "string" ? {why: file} : {file};
    }
    const state = draft ? parleyDraft(...draft) : parleyEdit(...edit);
    return typeof state === "string" ? {why: state} : state;
}

self.onmessage = async ({data}) => {
    if (!ready) {
        globalThis.parleyLanguage = data.language;
        globalThis.parleyTexts = data.texts;
        ready = startInstance(data.program, "export");
        return;
    }
    try {
        await ready;
        postMessage({id: data.id, ...answer(data)});
    } catch (error) {
        console.warn(`parley: ${error}`);
        postMessage({id: data.id});
    }
};
