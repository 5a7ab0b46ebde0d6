package dom

import (
	"sync"
	"syscall/js"

	"github.com/vugu/vugu"
	vugujs "github.com/vugu/vugu/js"

	"parley/web/internal/callback"
)

// Renderer shows a component in an element of the page. It needs dom.js.
type Renderer struct {
	tree         Tree
	buildEnv     *vugu.BuildEnv
	applyChanges js.Value // the function of dom.js that takes the result of Tree.Update
	eventEnv     vugu.EventEnv
}

// New returns a renderer for the children of an element. It calls onEvent for each event of a component, with its type and
// a function that runs the handlers. The caller decides whether to run them, and when to render.
func New(element js.Value, onEvent func(eventType string, runHandlers func())) (*Renderer, error) {
	// There is one goroutine, so components that lock the environment never wait.
	r := &Renderer{eventEnv: vugu.NewEventEnvImpl(new(sync.RWMutex), nil)}
	var err error
	if r.buildEnv, err = vugu.NewBuildEnv(r.eventEnv); err != nil {
		return nil, err
	}

	r.applyChanges = js.Global().Call("parleyDOM", element, callback.Func(func(args []js.Value) {
		nodeID := args[0].Int()
		e := args[1]
		currentTarget := args[2]
		eventType := e.Get("type").String()
		if eventType == "submit" {
			e.Call("preventDefault") // the browser would load another page
		}
		onEvent(eventType, func() { r.tree.Handle(nodeID, eventType, newEvent(r.eventEnv, e, currentTarget)) })
	}))
	return r, nil
}

// Render builds a component and changes the page accordingly. It must run in a callback (package callback),
// so that the browser events which the changes cause are handled after it returns.
func (r *Renderer) Render(component vugu.Builder) {
	r.applyChanges.Invoke(r.tree.Update(component, r.buildEnv.RunBuild(component)))
}

// event is a DOMEvent that reads the browser's event directly. Vugu's implementation cannot be used, because it
// needs the script of domrender.
type event struct {
	vugu.DOMEvent
	native, currentTarget js.Value
}

// The properties of an event and of its target that handlers can read with Prop.
var (
	eventProperties  = [...]string{"type", "key", "code", "button", "clientX", "clientY", "offsetX", "offsetY"}
	targetProperties = [...]string{"id", "name", "value", "checked", "clientWidth"}
)

func newEvent(env vugu.EventEnv, native, currentTarget js.Value) event {
	summary := map[string]any{}
	copyProperties(summary, native, eventProperties[:])
	if target := native.Get("target"); target.Truthy() {
		properties := map[string]any{}
		copyProperties(properties, target, targetProperties[:])
		summary["target"] = properties
	}
	return event{vugu.NewDOMEvent(env, summary), native, currentTarget}
}

// copyProperties copies the named properties of an object to a map, if they are strings, numbers or booleans.
func copyProperties(to map[string]any, object js.Value, names []string) {
	for _, name := range names {
		switch v := object.Get(name); v.Type() {
		case js.TypeString:
			to[name] = v.String()
		case js.TypeNumber:
			to[name] = v.Float()
		case js.TypeBoolean:
			to[name] = v.Bool()
		}
	}
}

func (e event) JSEvent() vugujs.Value              { return vugujs.Value(e.native) }
func (e event) JSEventTarget() vugujs.Value        { return vugujs.Value(e.native.Get("target")) }
func (e event) JSEventCurrentTarget() vugujs.Value { return vugujs.Value(e.currentTarget) }
func (e event) PreventDefault()                    { e.native.Call("preventDefault") }
func (e event) StopPropagation()                   { e.native.Call("stopPropagation") }
