// Package wasmhost runs own engines natively, with wazero. All rules for them are in package guest.
package wasmhost

import (
	"context"
	"errors"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"

	"parley/consensus/guest"
)

// Runtime compiles WebAssembly to code for this processor where wazero can, and interprets it elsewhere.
type Runtime struct{}

// hostKey is the key of an instance's guest.Host in the context of a call.
type hostKey struct{}

// Compile implements guest.Runtime. Each program has a runtime of its own, because its imports have their own types.
func (Runtime) Compile(binary []byte, imports []guest.Import) (guest.Program, error) {
	ctx := context.Background()
	p := program{runtime: wazero.NewRuntime(ctx)}
	modules := map[string]wazero.HostModuleBuilder{}
	for i, f := range imports {
		if modules[f.Module] == nil {
			modules[f.Module] = p.runtime.NewHostModuleBuilder(f.Module)
		}
		var results []api.ValueType
		if f.HasResult {
			results = append(results, api.ValueTypeI32)
		}
		modules[f.Module].NewFunctionBuilder().WithGoFunction(callHost(i, f), f.Params, results).Export(f.Name)
	}
	var err error
	for _, m := range modules {
		if _, err = m.Instantiate(ctx); err != nil {
			break
		}
	}
	if err == nil {
		p.compiled, err = p.runtime.CompileModule(ctx, binary)
	}
	if err != nil {
		return nil, errors.Join(err, p.runtime.Close(ctx))
	}
	return p, nil
}

// callHost returns the function for import number i.
func callHost(i int, f guest.Import) api.GoFunc {
	return func(ctx context.Context, stack []uint64) {
		x := ctx.Value(hostKey{}).(*instance)
		x.args = x.args[:0]
		for _, v := range stack[:len(f.Params)] {
			x.args = append(x.args, uint32(v))
		}
		if result := x.host(i, x.args); f.HasResult {
			stack[0] = uint64(result)
		}
	}
}

// program implements guest.Program.
type program struct {
	runtime  wazero.Runtime
	compiled wazero.CompiledModule
}

func (p program) Instantiate(host guest.Host) (guest.Instance, error) {
	x := &instance{host: host, exports: map[string]api.Function{}}
	x.ctx = context.WithValue(context.Background(), hostKey{}, x)
	m, err := p.runtime.InstantiateModule(x.ctx, p.compiled, wazero.NewModuleConfig().WithName("").WithStartFunctions())
	if err != nil {
		return nil, err
	}
	x.module, x.fuel = m, m.ExportedGlobal(guest.FuelGlobal).(api.MutableGlobal)
	return x, nil
}

// instance implements guest.Instance.
type instance struct {
	ctx     context.Context
	host    guest.Host
	module  api.Module
	fuel    api.MutableGlobal
	exports map[string]api.Function // a cache, because each lookup allocates a stack
	args    []uint32                // the buffer for the arguments of an import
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
