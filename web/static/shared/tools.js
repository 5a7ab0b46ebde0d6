// Loads the program for testing, exports and experiments (wasm/tools) when it is first needed.
import {download} from "./download.js";
import {inSite} from "./site.js";
import {checkForUpdate} from "./update.js";

let loading;

// loadTools returns the compiled program, to be posted to a worker. texts is the file with the visitor's texts. After a
// failure, the next call tries again.
export function loadTools(texts) {
    loading ??= compile(/^boot\.loading = (.*)$/m.exec(texts)[1]).catch((error) => {
        loading = undefined;
        checkForUpdate(inSite("/assets/tools.wasm"));
        throw error;
    });
    return loading;
}

// compile shows the progress in a popover, because nothing else appears above a modal dialog. The pages that call it
// share no style sheet.
async function compile(label) {
    const box = Object.assign(document.createElement("label"), {id: "tools-progress", popover: "manual"});
    const bar = Object.assign(document.createElement("progress"), {max: site.bytes["tools.wasm"]});
    const text = new Text();
    const show = (loaded) => {
        bar.value = loaded;
        text.data = label.replace("{done}", Math.floor(100 * bar.position));
    };
    box.style.cssText =
        "position: fixed; inset: 12px 0 auto; margin: auto; width: 200px; display: grid; gap: 8px; padding: 8px 16px;" +
        "justify-items: center; color: var(--ink); background: var(--panel); border: 1px solid var(--soft); border-radius: 6px";
    box.append(text, bar);
    show(0);
    const delay = setTimeout(() => {
        // no flash when the program comes from the cache
        document.body.append(box);
        box.showPopover?.();
    }, 200);
    try {
        return await WebAssembly.compileStreaming(await download("/assets/tools.wasm", show));
    } finally {
        clearTimeout(delay);
        box.remove();
    }
}
