// Reads a file that the visitor has chosen or dropped.
import {readText, readTextFile} from "../shared/textfile.js";
import {isEngine, readEngine} from "./enginefiles.js";
import {figureOf, isPage} from "./figurefile.js";

// In bytes.
const beginningSize = 64 << 10; // enough to tell the kind of a file, even after front matter
const textMax = 2 << 20; // as frame.RecordingMax
const pageMax = 16 << 20; // as article.PageFile; a single page has about 6 MB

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
    const {text, problem} = await readTextFile(file, limit);
    if (problem) {
        return [problem, file.name, limit, beginning];
    }
    return isWebPage ? ["page", ...figureOf(file.name, text)] : ["text", text];
}
