// Reads a file that the visitor has chosen or dropped.
import {isEngine, readEngine} from "./enginefiles.js";
import {figureOf, isPage} from "./figurefile.js";

// In bytes.
const beginningSize = 64 << 10; // enough to tell the kind of a file, even after front matter
const textMax = 2 << 20; // as frame.RecordingMax
const pageMax = 64 << 20; // a single page has about 6 MB

/**
 * readFile calls take once, with what readEngine says or with one of these:
 *
 *   "text", the content
 *   "page", the link of the run, the look
 *   "large", the name, the limit in bytes, the beginning
 *   "not text", the name
 *   "unreadable", the name
 *
 * @param {File} file
 * @param {(kind: string, ...details: unknown[]) => void} take
 */
export async function readFile(file, take) {
    take(...(await contentOf(file).catch(() => ["unreadable", file.name])));
}

/**
 * @param {File} file
 * @returns {Promise<[string, ...unknown[]]>} the arguments of take
 */
async function contentOf(file) {
    const beginning = await readText(file.slice(0, beginningSize));
    if (isEngine(file.name, beginning)) {
        return readEngine(file);
    }

    const isWebPage = isPage(file.name, beginning);
    const limit = isWebPage ? pageMax : textMax;
    const tooLarge = ["large", file.name, limit, beginning];
    if (file.size > 2 * limit + 2) {
        return tooLarge; // even as UTF-16 with its mark
    }

    const text = await readText(file);
    if (text.length > limit) {
        return tooLarge;
    }
    if (!(await isValidText(file, text))) {
        return ["not text", file.name];
    }
    return isWebPage ? ["page", ...figureOf(file.name, text)] : ["text", text];
}

/**
 * readText decodes UTF-8, or the encoding that a byte order mark names. The result has no mark.
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
function readText(blob) {
    return new Promise((resolve, reject) => {
        const reader = new FileReader();
        reader.onload = () => resolve(/** @type {string} */ (reader.result));
        reader.onerror = () => reject(reader.error);
        reader.readAsText(blob, "utf-8");
    });
}

/**
 * isValidText reports whether readText has understood a file.
 * @param {File} file
 * @param {string} text what readText has returned
 * @returns {Promise<boolean>}
 */
async function isValidText(file, text) {
    if (text.includes("\0")) {
        return false; // binary, or UTF-16 without a mark
    }
    if (!text.includes("\ufffd")) {
        return true;
    }

    // U+FFFD stands for invalid bytes, but a recording may also hold the character itself. Only the bytes tell which it is.
    const bytes = new Uint8Array(await file.arrayBuffer());
    const encoding = {"255,254": "utf-16le", "254,255": "utf-16be"}[bytes.subarray(0, 2).join()] ?? "utf-8";
    try {
        new TextDecoder(encoding, {fatal: true}).decode(bytes);
        return true;
    } catch {
        return false;
    }
}
