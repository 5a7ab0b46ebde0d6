// Pages that exist in each language, such as the library and the example article: the visitor's language,
// and in the library how far the visitor has come. It runs before anything is painted.
import {showProgress} from "./shared/course.js";
import {chooseLanguage, preferredLanguage} from "./shared/language.js";
import {prefetchProgram} from "./shared/prefetch.js";

// An English address names no language, so it leads on to the visitor's own. Any other address keeps its language.
const others = [...document.querySelectorAll("link[hreflang]")];
const language = preferredLanguage([document.documentElement.lang, ...others.map((link) => link.hreflang)]);
const other = others.find((link) => link.hreflang === language);
const isLeaving = other && document.documentElement.lang === "en";
if (isLeaving) {
    location.replace(other.href + location.hash);
}

// The library and the questions lead to runs. Experiments have another program, and the example article loads nothing.
addEventListener("load", () => "prefetch" in document.documentElement.dataset && prefetchProgram());

addEventListener("DOMContentLoaded", () => {
    for (const link of document.querySelectorAll("a[data-language]")) {
        link.addEventListener("click", () => (link.href = chooseLanguage(link.dataset.language, link.href)));
    }
    if (!isLeaving) {
        showProgress();
    }
});
addEventListener("hashchange", showProgress);
addEventListener("pageshow", (event) => event.persisted && showProgress());
