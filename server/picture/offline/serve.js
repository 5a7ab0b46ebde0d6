// This script gives the files of the site to a page that has no server. A page that was opened from a disk cannot load
// other files. So the script replaces each way in which the site's scripts load them: fetch, script and link elements,
// workers, and importScripts in workers.
//
// parleyFiles holds the files by their paths: scripts as text, all others compressed with gzip, in
// Base64. At first it has only the page's own files. The others, parleyPrograms, take long to arrive. The promise
// parleyIsComplete then says whether they did; only scripts and workers have to wait for it.
// biome-ignore lint/suspicious/noRedundantUseStrict: this is a classic script, not a module
"use strict";

(function serve() {
    const files = self.parleyFiles;
    const types = {wasm: "application/wasm", js: "text/javascript", css: "text/css"};

    async function has(path) {
        if (!Object.hasOwn(files, path)) {
            await self.parleyIsComplete;
        }
        return Object.hasOwn(files, path);
    }

    self.fetch = async (address) => {
        const [path] = address.split("?");
        if (!(await has(path))) {
            throw new TypeError(`${path} is not in this file`);
        }
        const bytes = Uint8Array.from(atob(files[path]), (c) => c.charCodeAt(0));
        const unpacked = new Response(bytes).body.pipeThrough(new DecompressionStream("gzip"));
        return new Response(unpacked, {headers: {"Content-Type": types[path.split(".").pop()] || "text/plain"}});
    };

    // Safari reads no blobs in a worker of a page from a disk. So importScripts gets data: addresses.
    if (self.importScripts) {
        const load = self.importScripts;
        self.importScripts = (path) => load.call(self, `data:${types.js},${encodeURIComponent(files[path])}`);
        return;
    }

    // The page has loaded once the script with the programs has run or failed.
    self.parleyIsComplete = new Promise((resolve) => addEventListener("load", resolve)).then(() => {
        Object.assign(files, self.parleyPrograms);
        return Boolean(self.parleyPrograms);
    });

    const blobURL = (text) => URL.createObjectURL(new Blob([text], {type: types.js}));
    const src = Object.getOwnPropertyDescriptor(HTMLScriptElement.prototype, "src");
    Object.defineProperty(HTMLScriptElement.prototype, "src", {
        ...src,
        set(path) {
            src.set.call(this, Object.hasOwn(files, path) ? blobURL(files[path]) : path);
        },
    });

    const href = Object.getOwnPropertyDescriptor(HTMLLinkElement.prototype, "href");
    Object.defineProperty(HTMLLinkElement.prototype, "href", {
        ...href,
        async set(path) {
            href.set.call(this, (await has(path)) ? URL.createObjectURL(await (await fetch(path)).blob()) : path);
        },
    });

    // A worker gets the files that its script names.
    self.Worker = class extends Worker {
        constructor(path) {
            const [name, fragment] = path.split("#");
            const script = files[name];
            const named = Object.fromEntries(Object.entries(files).filter(([path]) => script.includes(path)));
            super(
                blobURL(`self.parleyFiles = ${JSON.stringify(named)};\n(${serve})();\n${script}`) +
                    (fragment ? `#${fragment}` : ""),
            );
        }
    };
})();
