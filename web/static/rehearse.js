// Loads and compiles the program in a worker, and runs its start there, where nothing of a page is real.
// Chromium compiles each function of a program when it is called for the first time, and shares the result with
// the page. So the page does not stand still while a thousand functions are compiled.
//
// Messages from here say how many bytes are {loaded}, give the {program} or say why it {failed}. Then boot.js sends
// {language, texts}. The last message says that the rehearsal is over, and why if it failed.
import {download} from "./shared/download.js";
import {startInstance} from "./shared/instance.js";
import {inSite} from "./shared/site.js";

importScripts(inSite("/assets/wasm_exec.js"));

const tell = postMessage.bind(self);
let program;
download("/assets/app.wasm", (loaded) => tell({loaded}))
    .then(WebAssembly.compileStreaming)
    .then(
        (compiled) => {
            program = compiled;
            tell({program});
        },
        (error) => tell({failed: String(error)}),
    );

self.onmessage = ({data}) => rehearse(data).then(() => end("the program has ended"), end);

// startEngine starts an engine in this worker, so that the rehearsal has a run to render.
async function startEngine() {
    const early = [];
    let deliver = (frame) => early.push(frame);
    self.postMessage = (buffer) => deliver(new Uint8Array(buffer));
    await startInstance(program, "engine");
    return {
        listen({frame}) {
            deliver = frame;
            early.forEach(deliver);
        },
        send: parleyReceive,
    };
}

async function rehearse(data) {
    const engine = await startEngine();
    // Whatever the program asks of a page is this object. It can be called, and has all properties.
    const known = {
        length: 0,
        matches: false,
        querySelector: () => null,
        getElementById: (id) => (id === "pop" ? null : anything),
        title: "",
        hash: "",
        pathname: "/",
        origin: "",
        search: "",
        baseURI: "/",
        serverURL: () => "",
    };
    // biome-ignore lint/complexity/useArrowFunction: an arrow function cannot be called with new
    const anything = new Proxy(function () {}, {
        get: (_, name) => (Object.hasOwn(known, name) ? known[name] : anything),
        set: () => true,
        apply: () => anything,
        construct: () => anything,
    });
    const page = {
        document: anything,
        location: anything,
        history: anything,
        localStorage: null,
        sessionStorage: null,
        matchMedia: anything,
        addEventListener() {},
        parleyDOM: () => JSON.parse,
        requestAnimationFrame(draw) {
            setTimeout(() => {
                draw(1);
                end("");
            });
        },
        parley: {...data, outside: anything, engines: [engine, anything], shown() {}, markMore() {}},
    };
    page.window = page;
    for (const name in page) {
        Object.defineProperty(self, name, {value: page[name]});
    }
    await (await startInstance(program, "page")).ended;
}

function end(failure) {
    tell(String(failure));
    close();
}
