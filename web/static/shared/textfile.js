// Reads a text file that the visitor has chosen or dropped.

/**
 * readTextFile returns a file's text, or what is wrong with it.
 * @param {File} file
 * @param {number} limit in characters
 * @returns {Promise<{text: string, problem?: undefined} | {problem: "large" | "not text" | "unreadable"}>}
 */
export async function readTextFile(file, limit) {
    if (file.size > 2 * limit + 2) {
        return {problem: "large"}; // even as UTF-16 with its mark
    }

    try {
        const text = await readText(file);
        if (text.length > limit) {
            return {problem: "large"};
        }
        return (await isValidText(file, text)) ? {text} : {problem: "not text"};
    } catch {
        return {problem: "unreadable"};
    }
}

/**
 * readText decodes UTF-8, or the encoding that a byte order mark names. The result has no mark.
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
export function readText(blob) {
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
