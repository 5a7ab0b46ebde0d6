// What a live room needs from the browser: a socket and a clock. The engine's worker
// loads this script when it joins a room, and wasm/app/rooms.go calls it. All decisions are
// made in package tab. A worker has the advantage that browsers do not slow down its clock while
// the page is hidden.
import {LocalSocket} from "./shared/localsocket.js";

globalThis.parleyRoomOf = (tab) => {
    // The connection is closed when so many sent bytes wait for the network.
    const backlogMax = 8 << 20;

    let socket = null;
    let number = 0;
    let timer = 0;

    // close closes the socket and stops listening to it. A WebSocket is closed even while it is connecting, because
    // the browser holds back all others to that server until then. A LocalSocket can be closed only once it is open.
    function close(code) {
        const old = socket;
        socket = null;
        if (!old) {
            return;
        }
        old.onopen = old.onmessage = old.onclose = null;
        if (old instanceof LocalSocket && old.readyState === WebSocket.CONNECTING) {
            old.onopen = () => old.close(code);
        } else {
            old.close(code);
        }
    }

    function lost(of, code, why) {
        if (of === number) {
            close();
            tab.closed(of, code, why);
        }
    }

    function connect(n, address) {
        number = n;
        try {
            socket = /^wss?:/.test(address) ? new WebSocket(address) : new LocalSocket(address);
        } catch {
            setTimeout(lost, 0, n, 1006, "");
            return;
        }
        socket.binaryType = "arraybuffer";
        socket.onopen = () => tab.opened(n);
        socket.onclose = (event) => lost(n, event.code, event.reason);
        socket.onmessage = (event) => {
            if (typeof event.data === "string") {
                tab.said(n, event.data);
            } else {
                tab.received(n, new Uint8Array(event.data));
            }
        };
    }

    // send sends bytes or a text.
    function send(message) {
        if (!socket || socket.readyState !== WebSocket.OPEN) {
            return; // its close event follows
        }
        if (socket.bufferedAmount > backlogMax) {
            setTimeout(lost, 0, number, 1006, "");
            return;
        }
        socket.send(message);
    }

    addEventListener("offline", () => socket instanceof LocalSocket || tab.offline());
    addEventListener("online", () => socket instanceof LocalSocket || tab.online());

    return {
        connect,
        send,
        close,
        alarm: (after) => {
            clearTimeout(timer);
            timer = setTimeout(() => tab.wake(), after);
        },
        draw: () => crypto.getRandomValues(new Uint16Array(1))[0],
        report: (why) => console.warn(`parley: ${why}`),
    };
};
