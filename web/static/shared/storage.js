// What the visitor's browser keeps. Browsers may forbid that, which is no error. The window's name then holds the
// values, because it lasts from page to page until the tab is closed.

// stored returns what is stored under a key, or "".
export function stored(key) {
    try {
        return localStorage.getItem(key) || "";
    } catch {
        return new URLSearchParams(window.name).get(key) || "";
    }
}

// store stores a value under a key.
export function store(key, value) {
    try {
        localStorage.setItem(key, value);
    } catch {
        const values = new URLSearchParams(window.name);
        values.set(key, value);
        window.name = values.toString();
    }
}
