// The first script of the page, which runs before anything is painted. It restores the folded parts that
// the visitor chose, downloads the program (wasm/app) and the texts, and shows the progress. It then starts the program
// twice: here as the page, and in a worker as its engine. Meanwhile, the visitor sees an animated picture of the run.
//
// The build puts the addresses and sizes of files into these scripts as the object site (internal/build/site).
//
// Only the page's program uses window.parley:
//
//   parley.previewPosition     the moving picture of the run: the moment at which it is and the latest that was seen,
//                              in milliseconds of the run, and whether it is playing; the page goes on from there
//   parley.lesson              the name and the files of the lesson that the page is opened as
//   parley.engines             the engines. Only the first is started here. Each has
//     listen({frame, failed})    frame(Uint8Array) gets every frame of the engine;
//                                failed(kind, detail) is called when the engine is lost, with
//                                the kind "load", "blocked" or "stopped"
//     send(Uint8Array)           sends a frame to the engine
//     restart()                  replaces the engine
//     stop()                     stops the engine
//   parley.giveFiles(Map)      gives the files of plugins to all engines, see page/enginefiles.js
//   parley.readDropped(read)   calls read(Files) for the files that are dropped onto the page, see boot/dropped.js
//   parley.outside             clipboard, links, rooms and files, see outside.js
//   parley.shown(element)      replaces the page from before the program by the one that the program has rendered
//   parley.ready()             hides the progress bar, because the page shows a run
//   parley.markMore()          marks the boxes that have more to scroll to, see boot/more.js
//   parley.language            the code of the visitor's language
//   parley.texts               the file with its texts (package texts)
import {pressAgain, replacePage} from "./boot/buttons.js";
import {readDropped} from "./boot/dropped.js";
import {engines, giveFiles} from "./boot/engines.js";
import {firstTouch, loadLesson} from "./boot/lesson.js";
import {markMore} from "./boot/more.js";
import {figure, isFirstRun, lesson, linked, node} from "./boot/opened.js";
import {showPicture} from "./boot/picture.js";
import {showPreview} from "./boot/preview.js";
import {compile, rehearse, run} from "./boot/program.js";
import {fail, showFailure, showProgress} from "./boot/progress.js";
import {language, loadTexts, sentences} from "./boot/texts.js";
import {parsed} from "./shared/parsed.js";
import {keepRoomAlive} from "./shared/localroom.js";
import {loadScript} from "./shared/script.js";
import {stored} from "./shared/storage.js";
import {useTheme} from "./shared/theme.js";

// The base of a static copy is relative, and the program is about to change the page's address.
document.querySelector("base")?.setAttribute("href", document.baseURI);

addEventListener("click", (event) => {
    // the base would make the link to #ring leave a lesson or a room
    if (event.target.matches?.(".skip")) {
        event.preventDefault();
        document.getElementById("ring").focus();
    }
});

keepRoomAlive(); // now, because the other tabs may close while this one loads
addEventListener("popstate", keepRoomAlive);

const root = document.documentElement;
if (figure) {
    useTheme(figure.options.theme);
}
const fold = stored("parley.fold") || "timeline"; // in the playground
root.dataset.fold = document.querySelector("meta[name=parley-lesson]")?.dataset.fold ?? fold;
if (!isFirstRun && !figure && !lesson) {
    // the static page shows the first run, which is not the one that is loading
    root.dataset.loads = "yes";
    parsed.then(
        () =>
            (document.getElementById("headline").textContent =
                (linked && /^(.+) – Parley$/.exec(document.title)?.[1]) || "…"),
    );
}

window.parley = {
    engines,
    fold,
    giveFiles,
    markMore,
    readDropped,
    ready() {
        root.dataset.ready = "yes";
        pressAgain();
        performance.mark("ready");
    },
    shown: replacePage,
    language,
    texts: "",
};

async function load(texts) {
    if (isFirstRun || linked) {
        (linked ? showPreview() : showPicture()).catch(() => {}); // the page can do without
    }
    if (self.parleyFiles && !(await self.parleyIsComplete)) {
        fail("damaged", "the script with the programs of this exported page is missing or damaged");
        return;
    }
    const lesson = loadLesson().then((lesson) => (window.parley.lesson = lesson));
    const touched = firstTouch();
    const compiled = compile();
    engines[0].start();
    const rehearsed = Promise.all([compiled, texts]).then(async ([program]) => {
        await rehearse().catch(() => {}); // the page can do without
        return program;
    });
    rehearsed.catch(() => {});
    await Promise.all([
        lesson,
        texts,
        loadScript("/assets/wasm_exec.js"),
        loadScript("/assets/page.js").then(() => window.parleyPainter.ready),
    ]);
    performance.mark("scripts");
    showProgress();
    const program = await rehearsed;
    await touched;
    await run(program);
}

const texts = loadTexts().then((file) => (window.parley.texts = file));
texts.then(showFailure, () => {}); // its own failure is reported below, when it is awaited
if (node) {
    texts.then(
        () => (document.getElementById("headline").textContent = sentences["boot.node"].replace("{node}", node)),
        () => {},
    );
}

// Parley cannot do without these features. A browser that has them may try, even if it is older than the README says.
const hasInterfaces = "roundRect" in CanvasRenderingContext2D.prototype && "DecompressionStream" in window;
const hasLayout = CSS.supports("(height: 1dvh) and (container-type: size)");
const needsLayout = !figure || figure.options.lesson; // a plain figure is still readable without it
if (figure?.alone) {
    // embedded.js says why the figure cannot run.
} else if (!hasInterfaces || (needsLayout && !hasLayout)) {
    fail("old", "roundRect, DecompressionStream, dvh or container queries are missing");
} else if (typeof WebAssembly !== "object" || !WebAssembly.instantiateStreaming) {
    fail("no-wasm", "WebAssembly.instantiateStreaming is missing");
} else {
    load(texts).catch((error) => fail("load", String(error)));
}

parsed.then(() => {
    document.getElementById("boot-again").addEventListener("click", () => location.reload());
});
