// Each instance of the API ends with its request, and so does its cache of pictures. This cache lasts longer, so a class
// that opens an article waits for each of its pictures only once.

// keepMs is how long a picture is kept. When the pictures take more than bytesMax, all are dropped.
const keepMs = 60_000, bytesMax = 4 << 20;

const pictures = new Map(); // by URL
let totalBytes = 0;

function isPlainGet({ method, headers }) {
  return method === "GET" && !headers.has("Range") && !headers.has("If-None-Match");
}

// cachedPicture returns the answer to a request, or undefined if the cache does not have it.
export function cachedPicture(request) {
  const picture = isPlainGet(request) && pictures.get(request.url);
  if (picture && Date.now() < picture.until) return new Response(picture.bytes, { headers: picture.headers });
}

// cachePicture keeps an answer with its bytes, if it is a picture.
export function cachePicture(request, { status, headers }, bytes) {
  if (!isPlainGet(request) || status !== 200 || !headers.get("Content-Type")?.startsWith("image/")) return;
  const entryBytes = bytes.byteLength + request.url.length + 2048; // the rest is for its headers
  if (totalBytes + entryBytes > bytesMax) {
    pictures.clear();
    totalBytes = 0;
  }
  totalBytes += entryBytes;
  pictures.set(request.url, { bytes: bytes.slice(0), headers: [...headers], until: Date.now() + keepMs });
}
