import {inSite} from "./site.js";

// prefetchProgram downloads the program into the browser's cache while the visitor reads, unless they want to save data.
export function prefetchProgram() {
    if (navigator.connection?.saveData || matchMedia("(prefers-reduced-data: reduce)").matches) {
        return;
    }
    for (const href of ["/assets/app.wasm", site.texts[document.documentElement.lang]].map(inSite)) {
        const link = Object.assign(document.createElement("link"), {rel: "prefetch", href});
        if (link.relList.supports("prefetch")) {
            document.head.append(link);
        } else {
            // Safari
            fetch(href, {priority: "low"})
                .then((response) => response.blob())
                .catch(() => {});
        }
    }
}
