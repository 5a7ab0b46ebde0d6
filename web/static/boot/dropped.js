// Files that are dropped onto the page. Those that come before the page's program wait for it.
import {figure} from "./opened.js";

let waiting = [];
let read = (files) => (waiting = files);

if (!figure) {
    addEventListener("dragover", (event) => event.preventDefault());
    addEventListener("drop", (event) => {
        event.preventDefault();
        read([...event.dataTransfer.files]);
    });
}

// readDropped sets the function that reads dropped files, and gives it those that have waited.
export function readDropped(reader) {
    read = reader;
    read(waiting);
}
