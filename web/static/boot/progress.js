// The progress bar, and the sentence that takes its place when something fails. The bar counts unpacked bytes, because
// the network does not tell the others.
import {sentences} from "./texts.js";
import {parsed} from "../shared/parsed.js";

const root = document.documentElement;
let loaded = 0; // bytes of the program
let failure = "";

export function reportLoaded(bytes) {
    loaded = bytes;
    showProgress();
}

export function showProgress() {
    const bar = document.getElementById("boot-bar");
    if (!bar || failure) {
        return;
    }
    bar.max = site.bytes["app.wasm"];
    bar.value = loaded;
    document.getElementById("boot-text").textContent =
        loaded >= bar.max
            ? sentences["boot.starting"]
            : sentences["boot.loading"].replace("{done}", Math.floor((100 * loaded) / bar.max));
}

// fail says that the page cannot go on, when its program cannot say it: "old", "no-wasm", "load", "damaged", "blocked"
// or "stopped".
export function fail(kind, detail) {
    console.error("parley:", kind, detail);
    failure = kind;
    // The sentence needs its element, and embedded.js observes the attribute only once the page is there.
    parsed.then(() => {
        root.dataset.failed = kind;
        delete root.dataset.ready;
        showFailure();
    });
}

// showFailure shows the failure, if there is one, in the texts that are loaded by now.
export function showFailure() {
    const text = document.getElementById("boot-text");
    if (text && failure) {
        text.textContent = sentences[`boot.${failure}`];
        document.getElementById("boot-again").hidden = failure === "old" || failure === "no-wasm";
    }
}

// restartProgress shows the bar again, until the page is ready.
export function restartProgress() {
    failure = "";
    delete root.dataset.failed;
    delete root.dataset.ready;
    document.getElementById("boot-again").hidden = true;
    showProgress();
}
