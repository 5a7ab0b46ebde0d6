// Each instance of the API ends with its request, and so does its cache of pictures. This cache lasts longer, so a class
// that opens an article waits for each of its pictures only once.

// keepMs is how long a picture is kept. When the pictures take more than bytesMax, the oldest are dropped.
const keepMs = 60_000,
    bytesMax = 4 << 20;

const pictures = new Map(); // by URL, the oldest first
let totalBytes = 0;

// urlMax is the length of the longest URL whose picture is kept.
const urlMax = 300;

function isPlainGet({method, url, headers}) {
    return method === "GET" && url.length <= urlMax && !headers.has("Range") && !headers.has("If-None-Match");
}

// cachedPicture returns the answer to a request, or undefined if the cache does not have it.
export function cachedPicture(request) {
    const picture = isPlainGet(request) && pictures.get(request.url);
    if (picture && Date.now() < picture.until) return new Response(picture.bytes, {headers: picture.headers});
}

// cachePicture keeps an answer with its bytes, if it is a picture.
export function cachePicture(request, {status, headers}, bytes) {
    if (!isPlainGet(request) || status !== 200 || !headers.get("Content-Type")?.startsWith("image/")) return;
    const entryBytes = bytes.byteLength + request.url.length + 2048; // the rest is for its headers
    drop(request.url);
    pictures.set(request.url, {bytes: bytes.slice(0), headers: [...headers], until: Date.now() + keepMs, entryBytes});
    for (totalBytes += entryBytes; totalBytes > bytesMax;) drop(pictures.keys().next().value);
}

function drop(url) {
    totalBytes -= pictures.get(url)?.entryBytes ?? 0;
    pictures.delete(url);
}
