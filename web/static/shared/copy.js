// The clipboard, for every Copy button on the site.

// copy puts content on the clipboard, and rejects if the browser refuses. The content is a string, or the promise of a
// Blob of the given type: text/plain or image/png. Call it during the click, and let the promise do any slow work.
export async function copy(content, type = "text/plain") {
    if (!navigator.clipboard) {
        return copyByCommand(await content);
    }
    if (typeof content === "string") {
        return navigator.clipboard.writeText(content);
    }
    return navigator.clipboard.write([new ClipboardItem({[type]: content})]);
}

// copyByCommand serves pages outside a secure context, as in a classroom with plain HTTP. The command works for only a
// few seconds after a click, and takes no images, so an image is copied as HTML.
async function copyByCommand(content) {
    const isImage = content.type === "image/png";
    let text = content;
    if (isImage) {
        const bytes = new Uint8Array(await content.arrayBuffer());
        const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join("");
        text = `<img src="data:image/png;base64,${btoa(binary)}">`;
    } else if (content instanceof Blob) {
        text = await content.text();
    }

    const enable = (event) => event.preventDefault(); // otherwise WebKit copies only if something is selected
    const fill = (event) => {
        event.clipboardData.setData(isImage ? "text/html" : "text/plain", text);
        event.preventDefault();
    };
    const listening = new AbortController();
    document.addEventListener("beforecopy", enable, {signal: listening.signal});
    document.addEventListener("copy", fill, {signal: listening.signal});
    const isCopied = document.execCommand("copy");
    listening.abort();

    if (!isCopied) {
        throw new Error("the browser refused to copy");
    }
}
