// A Web Worker that draws display lists on canvases, so that painting takes no time from the page. page/painter.js
// starts it.
//
// The worker sends {ready}, which says whether it can draw, and receives:
//
//   {surface, canvases}          the canvases of a new surface by layer, null for other layers
//   {surface, size}              [width, height, ratio] for the following lists
//   {surface, list, background}  an ArrayBuffer, and the CSS color to draw it on
//   {surface, gone}              the surface was removed
import {canvases} from "./shared/display.js";

// Only the last list of each surface is drawn. The message to turn arrives after
// all lists that came while the worker was drawing.
const surfaces = new Map();
const turn = new MessageChannel();
let asked = false;
turn.port1.onmessage = () => {
    asked = false;
    for (const s of surfaces.values()) {
        const last = s.lists.pop();
        for (const list of s.lists.splice(0)) s.canvases.learn(list, list.byteLength);
        if (last) s.canvases.draw(last, last.byteLength, s.background);
    }
};
self.onmessage = ({data}) => {
    const s = surfaces.get(data.surface);
    if (data.canvases) surfaces.set(data.surface, {canvases: canvases(data.canvases), lists: []});
    else if (data.gone) surfaces.delete(data.surface);
    else if (data.size) s.canvases.resize(...data.size);
    else {
        s.lists.push(data.list);
        s.background = data.background;
        if (!asked) {
            asked = true;
            turn.port2.postMessage(0);
        }
    }
};
// Some browsers have OffscreenCanvas but cannot draw on it.
postMessage({
    ready: typeof OffscreenCanvas === "function" && Boolean(new OffscreenCanvas(1, 1).getContext("2d")?.roundRect),
});
