// Executes plugins for the worker's program (wasm/internal/webworker). All rules for them are in package plugin.

const instances = new Map(); // their exports, by number
let lastNumber = 0;
let host; // the exports of the worker's program

// The call of an engine that is running.
let argumentsAddress = 0; // in the memory of the worker's program
let calls = 0; // of imports
let inHost = false; // the worker's program is answering one

const decoder = new TextDecoder();
const stackReserve = Array(8192).fill(0);

Error.stackTraceLimit = 40; // A panic has many frames above the function that has caused it.

// bytes returns a part of a memory, or null if it is outside. A view must not be kept: it is empty after the memory has grown.
function bytes({buffer}, address, size) {
    return (address >>> 0) + (size >>> 0) <= buffer.byteLength
        ? new Uint8Array(buffer, address >>> 0, size >>> 0)
        : null;
}

function copy(to, from) {
    if (to && from) {
        to.set(from);
    }
    return Boolean(to && from);
}

// importOf returns the function that answers import number i.
function importOf(i) {
    return (...args) => {
        // A recursion without an end must overflow the stack here, and not in the middle of the worker's program.
        if (++calls > 200) {
            Reflect.apply(Math.max, null, stackReserve);
        }
        const words = new Uint32Array(host.mem.buffer, argumentsAddress, args.length);
        args.forEach((value, k) => {
            words[k] = typeof value === "bigint" ? Number(BigInt.asUintN(32, value)) : value;
        });
        inHost = true;
        const result = host.answer(i, args.length);
        inHost = false;
        return result;
    };
}

// functionsOf returns the names of the engine's functions on the stack of a trap, as Chromium, Firefox and Safari write them.
function functionsOf(error) {
    const names = [];
    for (const line of String(error.stack).split("\n")) {
        if (line.includes("wasm-function[")) {
            names.push(
                /^\s*(?:at (.+) \(wasm:|([^@]+)@(?!\[wasm))/.exec(line)?.slice(1).join("") ??
                    /wasm-function\[.*?]/.exec(line)[0],
            );
        } else if (names.length > 0) {
            break; // The frames below belong to the worker.
        }
    }
    return names;
}

// attempt returns the result of a function. After an exception it returns otherwise, and sets plugins.error.
function attempt(action, otherwise) {
    try {
        return action();
    } catch (error) {
        if (inHost) {
            throw error; // The worker's program was interrupted, so it cannot go on.
        }
        plugins.error = [error.message, ...functionsOf(error)].join("\n\t");
        return otherwise;
    }
}

// plugins has what the program calls through syscall/js.
export const plugins = {
    files: new Map(), // Blobs by their digests, from the page
    error: "",

    start(exports) {
        host = exports;
    },

    file(digest) {
        const blob = this.files.get(digest);
        return blob ? attempt(() => new Uint8Array(new FileReaderSync().readAsArrayBuffer(blob)), null) : null;
    },

    compile: (binary) => attempt(() => new WebAssembly.Module(binary), null),

    // instantiate returns the number of a new instance, or 0.
    instantiate: (module) =>
        attempt(() => {
            const imports = {};
            WebAssembly.Module.imports(module).forEach((wanted, i) => {
                imports[wanted.module] ??= Object.create(null);
                imports[wanted.module][wanted.name] = importOf(i);
            });
            instances.set(++lastNumber, new WebAssembly.Instance(module, imports).exports);
            return lastNumber;
        }, 0),
};

// pluginImports has what the program imports. Addresses are numbers in the memory of an instance or of the program.
export const pluginImports = {
    call: (id, name, nameSize, args, count) =>
        attempt(() => {
            argumentsAddress = args >>> 0;
            calls = 0;
            instances
                .get(id)
                [decoder.decode(bytes(host.mem, name, nameSize))](
                    ...new Int32Array(host.mem.buffer, argumentsAddress, count),
                );
            return true;
        }, false),
    read: (id, address, to, size) => copy(bytes(host.mem, to, size), bytes(instances.get(id).memory, address, size)),
    write: (id, address, from, size) =>
        copy(bytes(instances.get(id).memory, address, size), bytes(host.mem, from, size)),
    fuel: (id) => instances.get(id).parley_fuel.value,
    setFuel: (id, fuel) => (instances.get(id).parley_fuel.value = fuel),
    close: (id) => instances.delete(id),
};
