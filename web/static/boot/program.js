// The page's program (wasm/ui).
import {download} from "../shared/download.js";
import {figure} from "./opened.js";
import {expectDownload, fail, reportLoaded} from "./progress.js";

let rehearsal; // the worker that compiles the program

// compile loads and compiles the program. In Chromium a worker does that, because the page would stand still for the
// last part of it. An article may have many figures, and starts them one by one.
export async function compile() {
    expectDownload("ui.wasm", site.bytes["ui.wasm"]);
    if (!navigator.userAgentData || figure) {
        return WebAssembly.compileStreaming(await download("/assets/ui.wasm", (loaded) => reportLoaded("ui.wasm", loaded)));
    }
    rehearsal = new Worker("/assets/rehearse.js");
    return new Promise((resolve, reject) => {
        rehearsal.onmessage = ({data: {loaded, program, failed}}) => {
            loaded && reportLoaded("ui.wasm", loaded);
            program && resolve(program);
            failed && reject(new Error(failed));
        };
        rehearsal.onerror = () => reject(new Error("rehearse.js was not loaded"));
    });
}

// rehearse runs the start of the program in that worker first, so that its functions are compiled when the page calls
// them (rehearse.js). Other browsers than Chromium compile them in advance.
export async function rehearse() {
    if (!rehearsal) {
        return;
    }
    await new Promise((resolve) => {
        rehearsal.onmessage = rehearsal.onerror = ({data, message}) => {
            if (!data?.loaded) { // otherwise it is a late report of the download
                performance.mark("rehearsed", {detail: data ?? message});
                resolve();
            }
        };
        setTimeout(resolve, 3000);
        const {language, texts, prerecordedRun} = window.parley;
        rehearsal.postMessage({language, texts, prerecordedRun});
    });
}

// run runs the program. It returns when the program waits for events.
export async function run(program) {
    const go = new Go();
    // A garbage collection yields to the browser's timers between its pieces. With Go's default, which collects when
    // the heap has doubled, collections held the page up for 20 to 30 ms, five times while it loaded and sometimes in
    // the middle of a jump. So the page collects only when there is five times as much as is alive, and sooner near
    // 512 MiB.
    go.env.GOGC = "400";
    go.env.GOMEMLIMIT = "512MiB";
    const instance = await WebAssembly.instantiate(program, go.importObject);
    performance.mark("run");
    go.run(instance).then(
        () => fail("stopped", "the program ended"),
        (error) => fail("stopped", String(error)));
}
