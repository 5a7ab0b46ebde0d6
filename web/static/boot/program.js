// The program that runs as the page and as its engines (wasm/app).
import {download} from "../shared/download.js";
import {startInstance} from "../shared/instance.js";
import {figure} from "./opened.js";
import {fail, reportLoaded} from "./progress.js";
import {inSite} from "../shared/site.js";

let compiled;
let rehearsal; // the worker that compiles the program

// compile returns the compiled program, which all instances share.
export function compile() {
    compiled ??= load().then((program) => {
        performance.mark("compiled");
        return program;
    });
    return compiled;
}

// load downloads and compiles the program. In Chromium a worker does that, because the page would stand still for the
// last part of it. An article may have many figures, and starts them one by one.
async function load() {
    if (!navigator.userAgentData || figure) {
        return WebAssembly.compileStreaming(await download("/assets/app.wasm", reportLoaded));
    }
    rehearsal = new Worker(inSite("/assets/rehearse.js"));
    return new Promise((resolve, reject) => {
        rehearsal.onmessage = ({data: {loaded, program, failed}}) => {
            loaded && reportLoaded(loaded);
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
            if (!data?.loaded) {
                // otherwise it is a late report of the download
                performance.mark("rehearsed", {detail: data ?? message});
                resolve();
            }
        };
        setTimeout(resolve, 3000);
        const {language, texts} = window.parley;
        rehearsal.postMessage({language, texts});
    });
}

// run starts the page. It returns when the page waits for events.
export async function run(program) {
    performance.mark("run");
    // A garbage collection yields to the browser's timers between its pieces. With Go's default, which collects when
    // the heap has doubled, collections held the page up for 20 to 30 ms, five times while it loaded and sometimes in
    // the middle of a jump. So the page collects only when there is five times as much as is alive, and sooner when its
    // heap is large (see wasm/app/garbage.go) or near 512 MiB.
    const {ended} = await startInstance(program, "page", {GOGC: "400", GOMEMLIMIT: "512MiB"});
    ended.then(
        () => fail("stopped", "the program ended"),
        (error) => fail("stopped", String(error)),
    );
}
