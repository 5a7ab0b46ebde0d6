// Reads the page of a figure that "parley export" or the editor has written.

const pageMax = 64 << 20; // bytes; a single page has about 6 MB

/**
 * isPage reports whether a file is HTML.
 * @param {string} name the file's name
 * @param {string} text its beginning
 * @returns {boolean}
 */
export function isPage(name, text) {
    return /^\s*<(!doctype\s+html|html)/i.test(text) || (/\.html?$/i.test(name) && /^\s*</.test(text));
}

/**
 * readPage calls take("page", the link of the run, the look), or take("large page"). What the page lacks is "".
 * The look of NAME.html also has name=NAME.
 * @param {File} file
 * @param {(kind: string, link?: string, look?: string) => void} take
 */
export async function readPage(file, take) {
    if (file.size > pageMax) {
        take("large page");
        return;
    }

    // The content of a template is inert: it runs no script, loads nothing and applies no style.
    const template = document.createElement("template");
    template.innerHTML = await file.text();
    const meta = (/** @type {string} */ name) =>
        template.content.querySelector(`meta[name=${name}]`)?.getAttribute("content") ?? "";

    const look = new URLSearchParams(meta("parley-look"));
    look.delete("name");
    if (file.name.endsWith(".html")) {
        look.set("name", file.name.slice(0, -".html".length));
    }
    take("page", meta("parley-recording").trim(), String(look));
}
