// A page's link to the SharedWorker that hosts a local room (host.js). Frames travel through localsocket.js instead,
// because they come from the engine's worker, which cannot connect to a SharedWorker.
import {inSite} from "./site.js";
import {checkForUpdate} from "./update.js";

const prefix = "local-"; // frame.LocalRoomPrefix
const hosts = []; // keeps the connections from being garbage collected

function connect(id) {
    hosts.push(new SharedWorker(inSite("/assets/host.js"), id));
    return hosts.at(-1);
}

// keepRoomAlive keeps the local room in the page's address, if any, running until the page is closed.
export function keepRoomAlive() {
    const id = new URLSearchParams(location.search).get("room");
    try {
        id?.startsWith(prefix) && connect(id);
    } catch {
        // Such a browser has no local rooms, which the page reports when it tries to join.
    }
}

// createLocalRoom returns {id, key}, or {why} if the script is refused. It reports the download's progress, from 0 to 1.
export function createLocalRoom(script, reportProgress) {
    return new Promise((resolve, reject) => {
        const id = prefix + crypto.randomUUID().slice(-12),
            host = connect(id);
        const fail = (asset, why) => {
            checkForUpdate(inSite(asset));
            reject(new Error(why));
        };
        host.onerror = () => fail("/assets/host.js", "the room's worker did not start");
        host.port.onmessage = ({data: {loaded, key, why, error}}) => {
            if (loaded !== undefined) {
                reportProgress(loaded / site.bytes["tools.wasm"]);
            } else if (error) {
                fail("/assets/tools.wasm", error);
            } else {
                resolve(key ? {id, key} : {why});
            }
        };
        host.port.postMessage(script);
    });
}
