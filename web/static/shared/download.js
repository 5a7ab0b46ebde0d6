import {inSite} from "./site.js";

// fetchAsset fetches a large asset. A static copy has those in gzip, because a plain file server compresses nothing.
export async function fetchAsset(address, options) {
    const response = await fetch(inSite(address), options);
    const peek = response.clone().body.getReader(),
        gzipMagic = 0x1f;
    const isGzip = (await peek.read()).value?.[0] === gzipMagic;
    peek.cancel().catch(() => {});
    const headers = {"Content-Type": "application/wasm"}; // only the compiler looks at the type
    return isGzip ? new Response(response.body.pipeThrough(new DecompressionStream("gzip")), {headers}) : response;
}

// download fetches a program and returns the response when it begins. Until the end, it calls report at most ten times
// a second with the number of unpacked bytes that have arrived.
export async function download(address, report) {
    const response = await fetchAsset(address);
    if (!response.ok) {
        throw new Error(`${address}: ${response.status} ${response.statusText}`);
    }
    count(response.clone().body.getReader(), report).catch(() => {}); // the compiler reports the error
    return response;
}

// count reads a copy, so that the compiler can use the response itself while it arrives, and the browser can cache
// the compiled program.
async function count(reader, report) {
    for (let loaded = 0, reported = 0; ;) {
        const {done, value} = await reader.read();
        loaded += value?.byteLength || 0;
        if (done || performance.now() - reported > 100) {
            reported = performance.now();
            report(loaded);
        }
        if (done) {
            return;
        }
    }
}
