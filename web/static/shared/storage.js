// What the visitor's browser keeps. Its storage may be forbidden or full, which is no error. The window's name then holds
// the values, because it lasts from page to page until the tab is closed.

// stored returns what is stored under a key, or "".
export function stored(key) {
    const refused = new URLSearchParams(window.name).get(key); // a full storage may still have an older value
    try {
        return refused ?? localStorage.getItem(key) ?? "";
    } catch {
        return "";
    }
}

// store stores a value under a key.
export function store(key, value) {
    const refused = new URLSearchParams(window.name);
    try {
        localStorage.setItem(key, value);
        if (!refused.has(key)) {
            return; // the name may be somebody else's
        }
        refused.delete(key);
    } catch {
        refused.set(key, value);
    }
    window.name = refused.toString();
}
