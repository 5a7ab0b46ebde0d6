// The texts of the page before its program runs, in the visitor's language.
import {preferredLanguage} from "../shared/language.js";
import {textsWithoutFiles} from "./damaged.js";
import {figure, isAbout} from "./opened.js";
import {fetchAsset} from "../shared/download.js";
import {parsed} from "../shared/parsed.js";

const root = document.documentElement;
export const language = preferredLanguage(Object.keys(site.texts), figure?.options.lang) || "en";
root.lang = language;
root.dataset.silent = language === "en" ? "no" : "yes"; // hides the English texts until there are others

// The sentences of these scripts. They are English until the texts are loaded.
export const sentences = {
    "boot.loading": "Loading: {done}%",
    "boot.starting": "Starting",
    "boot.node": "{node} is moving into this tab",
    "learn.back": "Back",
    "learn.on": "Continue",
    "time.play": "Play",
    "time.pause": "Pause",
    "time.replay": "Replay",
    "boot.no-wasm":
        "This browser cannot run WebAssembly, which Parley needs. A strict security setting may have turned it off. Allow it for this site, or try a current version of another browser.",
    "boot.old":
        "This browser is too old for Parley. Update it, or open this page in Chrome 109, Firefox 128, Safari 16.4 or newer.",
    "boot.load": "Parley failed to load. The network or the server may be down.",
    "boot.blocked": "The engine’s Web Worker could not start. A browser extension or a setting may be blocking it.",
    "boot.stopped": "The page has crashed. Your run is saved and will be restored when you restart.",
};

// loadTexts loads the file with the texts, translates the page with them, and returns it.
export async function loadTexts() {
    try {
        if (self.parleyFiles) {
            Object.assign(sentences, textsWithoutFiles.en, textsWithoutFiles[language]);
            await parsed;
            translateElements();
            document.getElementById("boot-text").textContent = sentences["boot.waiting"];
            root.dataset.silent = "no";
            if (!(await self.parleyIsComplete)) {
                return "";
            }
        }
        const response = await fetchAsset(site.texts[language]);
        if (!response.ok) {
            throw new Error(`${site.texts[language]}: ${response.status} ${response.statusText}`);
        }
        const texts = await response.text();
        await parsed;
        if (language !== "en") {
            translate(texts);
        }
        return texts;
    } finally {
        root.dataset.silent = "no";
    }
}

function translate(texts) {
    for (const line of texts.split("\n")) {
        const at = line.indexOf(" = ");
        sentences[line.slice(0, at)] = line.slice(at + 3);
    }
    translateElements();
    if (!isAbout) {
        document.title = sentences["page.title"];
    }
}

function translateElements() {
    for (const element of document.querySelectorAll("[data-text]")) {
        element.textContent = sentences[element.dataset.text] ?? element.textContent;
    }
}
