// Offers files for download.

/**
 * saveBlob offers a file as it is.
 * @param {string} name
 * @param {Blob} blob
 */
export function saveBlob(name, blob) {
    const link = Object.assign(document.createElement("a"), {href: URL.createObjectURL(blob), download: name});
    link.click();
    setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/**
 * saveFile offers a file of a media type. A CSV file gets a byte order mark, without which spreadsheets misread names that
 * are not ASCII.
 * @param {string} name
 * @param {string} type
 * @param {BlobPart} content
 */
export function saveFile(name, type, content) {
    saveBlob(name, new Blob([type === "text/csv" ? "\ufeff" : "", content], {type}));
}
