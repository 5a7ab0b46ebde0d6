// The engines of the page, each in a Web Worker (worker.js).
import {isInRoom} from "./opened.js";
import {compile} from "./program.js";
import {fail, restartProgress} from "./progress.js";
import {checkForUpdate, startWorker} from "../shared/update.js";

export let programListens = false; // the page's program takes what engines send

let hasSent = false; // an engine has sent something
let files = null; // those of plugins: Blobs by their digests

// newEngine returns a worker with the role "engine" or "tester". The page shows the run of an engine, so it is not ready
// while that restarts.
function newEngine(role) {
    const isShown = role === "engine";
    let worker = null;
    let listener = null;
    let waiting = []; // frames, and failures as [kind, detail], that the page's program has not taken yet

    // All waiting frames are handled in one task. A browser draws between tasks, so with a task for each frame, a slow
    // device would fall ever further behind a room. A message to ourselves queues up behind the frames that are waiting.
    const turn = new MessageChannel();
    turn.port1.onmessage = deliverWaiting;
    let isScheduled = false;

    function deliver(item) {
        waiting.push(item);
        if (!isScheduled) {
            isScheduled = true;
            turn.port2.postMessage(0);
        }
    }

    function deliverWaiting() {
        isScheduled = false;
        while (listener && waiting.length > 0) {
            const item = waiting.shift();
            if (Array.isArray(item)) {
                listener.failed(item[0], item[1]);
            } else {
                listener.frame(item);
            }
        }
    }

    // reportFailure tells the page's program if it runs, and otherwise the visitor.
    function reportFailure(kind, detail = "") {
        deliver([kind, detail]);
        if (!programListens) {
            fail(kind === "stopped" ? "load" : kind, `engine: ${detail}`);
        }
    }

    function stop() {
        worker?.terminate();
        worker = null;
        waiting = [];
    }

    function sendFiles() {
        if (files) {
            worker?.postMessage({files});
        }
    }

    function start() {
        stop();
        let started;
        try {
            started = worker = startWorker("/assets/worker.js");
        } catch (error) {
            reportFailure("blocked", String(error));
            return;
        }
        const compiled = isShown ? compile() : window.parley.outside.loadTools();
        compiled.then(
            (program) => started.postMessage({program, role}),
            (error) => {
                // boot.js reports it if the page's own program does not load.
                if (!isShown && started === worker) {
                    stop();
                    reportFailure("load", String(error));
                }
            },
        );
        sendFiles();
        started.onmessage = ({data}) => {
            if (started !== worker) {
                return; // from an engine that was replaced
            }
            if (data instanceof ArrayBuffer) {
                if (!hasSent) {
                    hasSent = true;
                    performance.mark("engine");
                }
                deliver(new Uint8Array(data));
            } else if (data.missing) {
                checkForUpdate(data.missing);
            } else {
                reportFailure(data.failed, data.detail);
            }
        };
        started.onerror = (event) => {
            event.preventDefault();
            if (started === worker) {
                reportFailure("blocked", event.message || "the worker's script was not run");
            }
        };
    }

    // A page that the browser keeps for its back button is frozen with its socket open, so a room would take it for a
    // sleeping phone. Stopping the worker ends the socket, as closing the tab does.
    addEventListener("pagehide", (event) => {
        if (event.persisted && worker && isInRoom()) {
            stop();
            addEventListener("pageshow", () => location.reload(), {once: true});
        }
    });

    // Chromium sends these events only to the page, but a room's socket is in the worker (room.js). In other
    // browsers the worker gets them twice, which the tab ignores.
    for (const network of ["online", "offline"]) {
        addEventListener(network, () => worker?.postMessage({network}));
    }

    return {
        start,
        stop,
        sendFiles,
        listen(to) {
            listener = to;
            programListens = true;
            deliverWaiting();
        },
        send(frame) {
            worker?.postMessage(frame.buffer, [frame.buffer]);
        },
        restart() {
            start();
            if (isShown) {
                restartProgress();
            }
        },
    };
}

// One core is left for the page. Engines take memory, so there are at most four that search.
const searching = Math.min(Math.max(navigator.hardwareConcurrency - 1 || 1, 1), 4);

// The first engine runs what the page shows, the second one a run to compare with. The others look for runs that break
// a promise.
export const engines = ["engine", "engine", ...Array(searching).fill("tester")].map(newEngine);

// giveFiles gives the files of plugins to all engines, also to those that start later.
export function giveFiles(given) {
    files = given;
    for (const engine of engines) {
        engine.sendFiles();
    }
}
