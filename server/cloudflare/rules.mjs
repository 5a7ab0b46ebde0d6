// This module runs the rules of live rooms (room/main.go). All rooms of an isolate share one instance of Go, because an
// instance for each room would take six times the memory. The instance starts when the first room needs it. A panic
// ends it, and all its rooms are lost. The next call starts another instance, and each room is restored from its
// storage (room.mjs).
import module from "./room.wasm";

// Trap is thrown when the instance has ended in the middle of a call.
export class Trap extends Error {}

// Closure has the reasons for closing a connection, as indexes of closures in room/main.go.
export const Closure = {
    noRoom: 0,
    bug: 1,
    otherVersion: 2,
    restart: 3,
    tooOften: 4,
    tooLarge: 5,
    noMemory: 6,
    tooBusy: 7,
};

// The indexes of the array output in room/main.go, and its length.
const Output = {
    address: 0,
    length: 1,
    peer: 2,
    reportDrained: 3,
    queryPing: 4,
    closeCode: 5,
    reasonAddress: 6,
    reasonLength: 7,
};
const outputSize = 8;

// messageMax is the largest size of a message in bytes: frame.TabSizeMax.
const messageMax = 32 << 10;

// logStepMiB is by how much the memory has to grow before its size is logged again.
const logStepMiB = 8;

let current = null;

// addressOf returns the address of the visitor who sent a request.
export function addressOf(request) {
    return request.headers.get("CF-Connecting-IP") ?? "";
}

// clipMessage returns the bytes of a binary message, or null for a text. It cuts a message that is too large after one byte
// too many, which is enough for Go to refuse it.
export function clipMessage(message) {
    if (typeof message === "string") return null;
    return new Uint8Array(message.byteLength > messageMax ? message.slice(0, messageMax + 1) : message);
}

// rules returns the instance, and starts one if there is none.
export function rules() {
    current ??= new Rules();
    return current;
}

// Rules is an instance of Go, with the rooms that it has in memory.
class Rules {
    #go; // the exports of the instance
    #outputAddress; // the address of the array output
    #loggedMiB = 0; // see logGrowth

    constructor() {
        const instance = new WebAssembly.Instance(module, {wasi_snapshot_preview1: wasi(() => this.#go.memory.buffer)});
        this.#go = instance.exports;
        this.call("_initialize");
        this.#outputAddress = this.call("addressOfOutput");
    }

    // call calls a function of Go. It throws a Trap if the instance ends.
    call(name, ...numbers) {
        try {
            return this.#go[name](...numbers);
        } catch (err) {
            if (current === this) current = null;
            console.error(`the rules of the rooms have failed in ${name}: ${err.message}`);
            throw new Trap(name, {cause: err});
        }
    }

    // put writes strings and bytes into Go's input buffer, and returns their lengths in bytes.
    put(...parts) {
        const encoded = parts.map((p) => (typeof p === "string" ? new TextEncoder().encode(p) : p));
        const size = encoded.reduce((n, b) => n + b.byteLength, 0);
        let at = this.call("reserveInput", size);
        const memory = new Uint8Array(this.#go.memory.buffer);
        for (const b of encoded) {
            memory.set(b, at);
            at += b.byteLength;
        }
        return encoded.map((b) => b.byteLength);
    }

    // #number returns an element of the array output.
    #number(index) {
        return new Uint32Array(this.#go.memory.buffer, this.#outputAddress, outputSize)[index];
    }

    // #bytes returns a copy of the bytes whose address and length are at two indexes of output.
    #bytes(addressIndex, lengthIndex) {
        const from = this.#number(addressIndex);
        return this.#go.memory.buffer.slice(from, from + this.#number(lengthIndex));
    }

    // bytes returns the bytes that the last call has output.
    bytes() {
        return this.#bytes(Output.address, Output.length);
    }

    // text returns the output of the last call as a string.
    text() {
        return new TextDecoder().decode(this.bytes());
    }

    // #closeFrame returns the close code and the reason that the last call has output.
    #closeFrame() {
        return [
            this.#number(Output.closeCode),
            new TextDecoder().decode(this.#bytes(Output.reasonAddress, Output.reasonLength)),
        ];
    }

    // nextOut returns the next room.Out of a room, or null if there is none.
    nextOut(handle) {
        if (!this.call("nextOut", handle)) return null;
        return {
            peer: this.#number(Output.peer),
            frame: this.bytes(),
            close: this.#closeFrame(),
            reportDrained: this.#number(Output.reportDrained) === 1,
            queryPing: this.#number(Output.queryPing) === 1,
        };
    }

    // visitorOf returns a name for the visitor who sent a request: an IPv4 address, or an IPv6 /56 network.
    visitorOf(request) {
        this.call("outputClient", ...this.put(addressOf(request)));
        return this.text();
    }

    // logGrowth logs the size of the instance's memory when it has grown by logStepMiB. That memory never shrinks.
    logGrowth() {
        const mib = this.#go.memory.buffer.byteLength >> 20;
        if (mib < this.#loggedMiB + logStepMiB) return;
        this.#loggedMiB = mib;
        console.log(`the rooms of this isolate take ${mib} MiB`);
    }

    // closure returns the close code and the reason for a value of Closure.
    closure(why) {
        this.call("outputClosure", why);
        return this.#closeFrame();
    }
}

// wasi returns the system calls that Go imports (WASI, preview 1): a clock, random numbers, and output for panics.
// There are no files, arguments or threads.
function wasi(memory) {
    const view = () => new DataView(memory());
    const ok = () => 0;
    const bad = () => 8; // EBADF
    const emptyList = (count, size) => {
        view().setUint32(count, 0, true);
        view().setUint32(size, 0, true);
        return 0;
    };
    return {
        args_sizes_get: emptyList,
        args_get: ok,
        environ_sizes_get: emptyList,
        environ_get: ok,
        sched_yield: ok,
        poll_oneoff: ok, // Go never sleeps: it runs again with the next call
        fd_close: ok,
        fd_read: bad,
        fd_fdstat_get: bad,
        fd_fdstat_set_flags: bad,
        fd_prestat_get: bad,
        fd_prestat_dir_name: bad,
        clock_time_get(_id, _precision, at) {
            view().setBigUint64(at, BigInt(Date.now()) * 1000000n, true);
            return 0;
        },
        random_get(at, size) {
            const chunk = 65536; // the most that getRandomValues fills at once
            for (let from = 0; from < size; from += chunk) {
                crypto.getRandomValues(new Uint8Array(memory(), at + from, Math.min(chunk, size - from)));
            }
            return 0;
        },
        fd_write(_fd, list, count, written) {
            let text = "",
                n = 0;
            for (let i = 0; i < count; i++) {
                const from = view().getUint32(list + 8 * i, true),
                    size = view().getUint32(list + 8 * i + 4, true);
                text += new TextDecoder().decode(memory().slice(from, from + size));
                n += size;
            }
            view().setUint32(written, n, true);
            console.error(text.trimEnd());
            return 0;
        },
        proc_exit(code) {
            throw new Error(`Go has ended with status ${code}`);
        },
    };
}
