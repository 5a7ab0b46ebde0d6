// What the visitor's browser keeps. Its storage may be forbidden or full. As in Go (web/app/player/storage.go), a value
// that it refuses is kept nowhere else, and a page that could not keep something of value says so.

/**
 * stored returns what is stored under a key, or "".
 * @param {string} key
 * @returns {string}
 */
export function stored(key) {
    try {
        return localStorage.getItem(key) ?? "";
    } catch {
        return "";
    }
}

/**
 * store stores a value under a key, and reports whether that worked.
 * @param {string} key
 * @param {string} value
 * @returns {boolean}
 */
export function store(key, value) {
    try {
        localStorage.setItem(key, value);
        return true;
    } catch {
        return false;
    }
}
