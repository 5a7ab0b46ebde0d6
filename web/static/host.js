// A SharedWorker that hosts one local room (wasm/tools/room.go). Its name is the room's ID. The browser keeps it running
// while any page that has connected to it is open (shared/localroom.js).
//
// The page that creates the room sends its script. The worker replies with {loaded} bytes during the download, and then
// with the owners' {key}, with {why} the script was refused, or with {error}.
import {download} from "./shared/download.js";
import {startInstance} from "./shared/instance.js";
import {LocalHost} from "./shared/localsocket.js";
import {inSite} from "./shared/site.js";

const emptyMillisMax = 5 * 60_000; // pages keep the worker alive even after they have left its room

const sockets = new LocalHost();
let tickTimer = 0,
    exitTimer = 0;

async function host(script, reportLoaded) {
    importScripts(inSite("/assets/wasm_exec.js"));
    // A page cannot post a compiled program to a SharedWorker.
    const program = await WebAssembly.compileStreaming(await download("/assets/tools.wasm", reportLoaded));
    const {ended} = await startInstance(program, "room");
    const room = parleyHost(self.name, script, {
        send: sockets.send.bind(sockets),
        close: sockets.close.bind(sockets),
        alarm(delay) {
            clearTimeout(tickTimer);
            clearTimeout(exitTimer);
            if (delay >= 0) {
                tickTimer = setTimeout(() => room.tick(), delay);
            }
            if (!sockets.hasSockets) {
                exitTimer = setTimeout(() => close(), emptyMillisMax);
            }
        },
        end: () => sockets.hasSockets || close(), // tabs must first learn why the room has ended
    });
    if (room.key) {
        await sockets.listen(self.name, room);
    }
    ended.finally(() => close()); // after a panic, the released lock tells the tabs
    return {key: room.key, why: room.why};
}

self.onconnect = ({ports: [port]}) => {
    port.onmessage = async ({data: script}) => {
        const reply = await host(script, (loaded) => port.postMessage({loaded})).catch((error) => ({
            error: String(error),
        }));
        port.postMessage(reply);
        if (!reply.key) {
            close();
        }
    };
};
