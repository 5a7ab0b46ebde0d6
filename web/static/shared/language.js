import {store, stored} from "./storage.js";

// preferredLanguage returns the first of these languages that the visitor wants, or undefined: one that this page
// was told or that its address names, one that the visitor chose before, or one of the browser.
export function preferredLanguage(available, told = "") {
    const inAddress = new URLSearchParams(location.search).get("lang") ?? "";
    return [told, inAddress, stored("parley.language"), ...navigator.languages]
        .map((tag) => tag.toLowerCase().split(/[-_]/)[0])
        .find((code) => available.includes(code));
}

/**
 * chooseLanguage stores the visitor's choice, and returns the address to open next. If the choice could not be stored,
 * the address carries it.
 * @param {string} language
 * @param {string} address
 * @returns {string}
 */
export function chooseLanguage(language, address) {
    const url = new URL(address);
    if (store("parley.language", language)) {
        url.searchParams.delete("lang");
    } else {
        url.searchParams.set("lang", language);
    }
    return url.href;
}
