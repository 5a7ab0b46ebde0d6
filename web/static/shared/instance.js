// Only engines and testers run plugins, but every instance of a program has to satisfy the imports for them.
const noPlugins = new Proxy({}, {get: () => () => {}});

// startInstance instantiates a compiled Go program and runs it in a role, which is its only argument. It returns as soon
// as the program waits for events. ended settles when the program exits. wasm_exec.js must have been loaded.
export async function startInstance(program, role, env = {}, plugins = noPlugins) {
    const go = Object.assign(new Go(), {argv: ["parley", role], env});
    const instance = await WebAssembly.instantiate(program, {...go.importObject, plugins});
    return {exports: instance.exports, ended: go.run(instance)};
}
