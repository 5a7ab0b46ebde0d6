// Package wasmhost runs plugins natively, with wazero. A plugin is a consensus algorithm that a user supplies
// as a WebAssembly file. Package plugin has all rules for such engines.
package wasmhost

import (
	"context"
	"errors"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"parley/consensus/plugin"
)

// Runtime compiles WebAssembly to code for this processor where wazero can, and interprets it elsewhere.
type Runtime struct{}

// instanceKey is the key of the *instance in the context of a call.
type instanceKey struct{}

// Compile implements plugin.Runtime. Each program has a runtime of its own, because its imports have their own types.
func (Runtime) Compile(binary []byte, imports []plugin.Import) (plugin.Program, error) {
	ctx := context.Background()
	p := program{runtime: wazero.NewRuntime(ctx)}
	err := instantiateImports(ctx, p.runtime, imports)
	if err == nil {
		p.compiled, err = p.runtime.CompileModule(ctx, binary)
	}
	if err != nil {
		return nil, errors.Join(err, p.runtime.Close(ctx))
	}
	return p, nil
}

// instantiateImports adds the modules with the imported functions to a runtime.
func instantiateImports(ctx context.Context, runtime wazero.Runtime, imports []plugin.Import) error {
	modules := map[string]wazero.HostModuleBuilder{}
	for i, imported := range imports {
		if modules[imported.Module] == nil {
			modules[imported.Module] = runtime.NewHostModuleBuilder(imported.Module)
		}
		var results []api.ValueType
		if imported.HasResult {
			results = append(results, api.ValueTypeI32)
		}
		modules[imported.Module].NewFunctionBuilder().
			WithGoFunction(hostFunction(i, imported), imported.Params, results).
			Export(imported.Name)
	}
	for _, m := range modules {
		if _, err := m.Instantiate(ctx); err != nil {
			return err
		}
	}
	return nil
}

// hostFunction returns the implementation of an import. It passes each call to the plugin.Host of the calling instance.
func hostFunction(importIndex int, imported plugin.Import) api.GoFunc {
	return func(ctx context.Context, stack []uint64) {
		inst := ctx.Value(instanceKey{}).(*instance)
		inst.importArgs = inst.importArgs[:0]
		for _, v := range stack[:len(imported.Params)] {
			inst.importArgs = append(inst.importArgs, uint32(v))
		}
		result := inst.host(importIndex, inst.importArgs)
		if imported.HasResult {
			stack[0] = uint64(result)
		}
	}
}

// program implements plugin.Program.
type program struct {
	runtime  wazero.Runtime
	compiled wazero.CompiledModule
}

func (p program) Instantiate(host plugin.Host) (plugin.Instance, error) {
	inst := &instance{host: host, exports: map[string]api.Function{}}
	inst.ctx = context.WithValue(context.Background(), instanceKey{}, inst)
	m, err := p.runtime.InstantiateModule(inst.ctx, p.compiled, wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		return nil, err
	}

	inst.module = m
	inst.fuel = m.ExportedGlobal(plugin.FuelGlobal).(api.MutableGlobal)
	return inst, nil
}

// instance implements plugin.Instance.
type instance struct {
	ctx        context.Context
	host       plugin.Host
	module     api.Module
	fuel       api.MutableGlobal
	exports    map[string]api.Function // a cache, because each lookup allocates a stack
	importArgs []uint32                // reused for each call of an import
}

func (x *instance) Call(name string, args ...uint32) error {
	if x.exports[name] == nil {
		x.exports[name] = x.module.ExportedFunction(name)
	}
	stack := make([]uint64, len(args))
	for i, v := range args {
		stack[i] = uint64(v)
	}
	if err := x.exports[name].CallWithStack(x.ctx, stack); err != nil {
		return errors.New(strings.NewReplacer("wasm error: ", "", "wasm stack trace:\n", "").Replace(err.Error()))
	}
	return nil
}

func (x *instance) Read(address uint32, b []byte) bool {
	view, ok := x.module.Memory().Read(address, uint32(len(b)))
	copy(b, view)
	return ok
}

func (x *instance) Write(address uint32, b []byte) bool { return x.module.Memory().Write(address, b) }

func (x *instance) Fuel() int32 { return int32(x.fuel.Get()) }

func (x *instance) SetFuel(fuel int32) { x.fuel.Set(api.EncodeI32(fuel)) }

func (x *instance) Close() { x.module.Close(x.ctx) }
