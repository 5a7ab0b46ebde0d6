// The workers of a page of experiments or homework: one for each core. They start when they are first needed.
import {fetchAsset} from "./download.js";
import {loadTools} from "./tools.js";
import {checkForUpdate, isMissing, startWorker} from "./update.js";

export const cores = navigator.hardwareConcurrency || 2;

// Refusal is a sentence of the program for the reader, such as a mistake in a script.
export class Refusal extends Error {}

const idle = [],
    waiting = [];
let started = 0;
let loading; // the program and its texts

async function load() {
    const address = document.documentElement.dataset.texts; // relative to the page in a static copy
    const response = await fetchAsset(address.slice(address.lastIndexOf("/assets/")));
    if (!response.ok || isMissing(response)) {
        checkForUpdate(response.url);
        throw new Error(response.url);
    }
    const texts = await response.text();
    return {program: await loadTools(texts), language: document.documentElement.lang, texts};
}

// ask gives a request to the next free worker and returns its answer. wasm/tools/lab.go describes the requests.
// Runs wait for all other requests, so that the page answers at once while it computes.
export async function ask(request) {
    loading ??= load();
    const loaded = await loading.catch((error) => {
        loading = undefined; // the next request tries again
        throw error;
    });
    return new Promise((resolve, reject) => {
        waiting[request.do === "run" ? "push" : "unshift"]({request, resolve, reject});
        dispatch(loaded);
    });
}

function dispatch(loaded) {
    if (!idle.length && waiting.length && started < cores) {
        started++;
        idle.push(startWorker("/assets/lab.js"));
        idle[0].postMessage(loaded);
    }
    if (!idle.length || !waiting.length) {
        return;
    }
    const worker = idle.pop(),
        {request, resolve, reject} = waiting.shift();
    worker.onmessage = worker.onerror = ({data = {stopped: "lab.js was not loaded"}}) => {
        if (data.stopped) {
            worker.terminate();
            started--;
            reject(new Error(data.stopped));
        } else {
            idle.push(worker);
            data.error ? reject(new Refusal(data.error)) : resolve(data);
        }
        dispatch(loaded);
    };
    worker.postMessage(request);
}
