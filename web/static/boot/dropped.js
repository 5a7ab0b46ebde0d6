// Files that are dropped onto the page. One that comes before the page's program waits for it.
import {figure} from "./opened.js";

let waiting;
let read = (file) => waiting = file;

if (!figure) {
    addEventListener("dragover", (event) => event.preventDefault());
    addEventListener("drop", (event) => {
        event.preventDefault();
        read(event.dataTransfer.files[0]);
    });
}

// readDropped sets the function that reads dropped files, and gives it the one that has waited.
export function readDropped(reader) {
    read = reader;
    read(waiting);
}
