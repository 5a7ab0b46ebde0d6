// The header of every page (server/site/sitegen/templates/header.html): theme, language and search. It runs before
// anything is painted, so that a page never flashes in the wrong theme.
import {store, stored} from "./shared/storage.js";
import {useTheme} from "./shared/theme.js";
import {connectSearch} from "./site/search.js";

useTheme(stored("parley.theme"));

// toggleTheme switches between light and dark. If the result is the system's theme, the site follows the system again.
function toggleTheme() {
    const system = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
    const next = (document.documentElement.dataset.theme ?? system) === "dark" ? "light" : "dark";
    const theme = next === system ? "" : next;
    useTheme(theme);
    store("parley.theme", theme);
    document.dispatchEvent(new CustomEvent("parley-theme", {detail: theme})); // the playground repaints its canvases
}

addEventListener("DOMContentLoaded", () => {
    const header = document.querySelector(".site");
    if (!header) {
        return; // learn.js is already leaving for the page in another language
    }
    header.querySelector("#theme").addEventListener("click", toggleTheme);
    // A page that exists in each language has a link to the other one. The others choose their language when they load.
    for (const button of header.querySelectorAll("button[data-language]")) {
        button.addEventListener("click", () => {
            store("parley.language", button.dataset.language);
            location.reload();
        });
    }
    connectSearch(header);
});
