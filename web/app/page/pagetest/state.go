package pagetest

import (
	"fmt"
	"reflect"
	"strconv"

	"parley/consensus"
	"parley/web/app/share"
	"parley/web/app/workspace"
)

// State returns what belongs to the open run and not to the visitor's preferences, by the names of its parts.
func (p *Visitor) State() map[string]string {
	s, values := p.Side(), map[string]string{}
	origin := share.Origin{}
	if p.Share.Origin() != nil {
		origin = *p.Share.Origin()
	}
	for name, value := range map[string]any{
		"traits": p.Traits(), "lesson": p.Course.Lesson() != nil, "practice": p.Course.Practice() != nil,
		"scripts": p.Version().Scripts, "moment": p.Moment(), "phase": p.Player.Phase(), "stops": p.Player.Stops,
		"side": s.Title(), "markers": p.Player.Markers,
		"origin": origin.Address, "changed": p.Share.IsRunChanged(), "title": p.Share.Title, "no address": p.HasNoAddress(),
		"selection": s.Selected, "popover": p.Popover, "own dialog": p.EngineDialog.Open, "share dialog": p.Share.IsOpen,
		"feed": [2]int{p.Feed.PagesBack, int(p.Player.Level)}, "rules": p.Rules,
		"size": p.Forms.Nodes, "dials": p.Forms.Parameters, "options": p.Forms.Options,
		"requests": p.Requests.WaitingCount(), "notices": p.Notices(),
	} {
		Flatten(values, name, reflect.ValueOf(value))
	}
	return values
}

// version is what Undo and a reload bring back.
type version struct {
	Scripts      string
	At, frontier consensus.Time
}

func (p *Visitor) Version() version {
	v := version{At: p.Player.T(), frontier: p.Player.End()}
	for _, s := range p.Player.Sides {
		v.Scripts += s.Script + "\n"
	}
	return v
}

// Panels returns all values of the panels that depend only on the run and the moment, while a tab is open.
func (p *Visitor) Panels(tab workspace.Tab) map[string]string {
	p.Selection.ChooseNode(2)
	p.ShowTab(tab)
	p.Rules.OpenRule = 0
	p.Screen() // asks the engine
	p.Pump()
	s, values := p.Screen(), map[string]string{}
	Flatten(values, string(tab), reflect.ValueOf(struct {
		Headline, Feed, Acts, Inspect, Rules, Code, Data, Clients, Compare any
	}{s.Top.Headline, s.Why, s.Acts, s.Inspector, s.Rules, s.Code, s.Data, s.Clients, s.Comparison}))
	return values
}

// Flatten adds the numbers and texts in a value to a map, by their paths. It does not follow pointers and functions.
func Flatten(values map[string]string, path string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer, reflect.Func:
	case reflect.Interface:
		Flatten(values, path, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			Flatten(values, path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		values[path+".length"] = strconv.Itoa(v.Len())
		for i := range v.Len() {
			Flatten(values, path+"."+strconv.Itoa(i), v.Index(i))
		}
	default:
		values[path] = fmt.Sprint(v)
	}
}
