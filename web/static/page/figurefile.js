// Reads the page of a figure that "parley export" or the editor has written.

/**
 * isPage reports whether a file is HTML.
 * @param {string} name the file's name
 * @param {string} text its beginning
 * @returns {boolean}
 */
export function isPage(name, text) {
    // A site generator's front matter or template tags may come first, as in cmd/parley/article/exported.go.
    const documentStart = /^[ \t]*(\{[%{#].*[%}#]\}[ \t]*)?<(!doctype\s+html|html)/im;
    return documentStart.test(text) || (/\.html?$/i.test(name) && /^\s*</.test(text));
}

/**
 * figureOf returns the link of a page's run, and its look. What the page lacks is "". The look of NAME.html also has
 * name=NAME, and site=URL if the page links to a playground. It is a query as package scenario describes it.
 * @param {string} name
 * @param {string} text
 * @returns {[string, string]}
 */
export function figureOf(name, text) {
    // The content of a template is inert: it runs no script, loads nothing and applies no style.
    const template = document.createElement("template");
    template.innerHTML = text;
    const meta = (/** @type {string} */ name) =>
        template.content.querySelector(`meta[name=${name}]`)?.getAttribute("content") ?? "";

    const look = new URLSearchParams(meta("parley-look"));
    look.delete("name");
    if (name.endsWith(".html")) {
        look.set("name", name.slice(0, -".html".length));
    }
    const site = template.content.querySelector("base[href^=http]")?.getAttribute("href");
    if (site) {
        look.set("site", site.replace(/\/$/, ""));
    }
    return [meta("parley-recording").trim(), decodeURIComponent(String(look))];
}
