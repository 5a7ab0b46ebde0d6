package rerun_test

import (
	"crypto/sha256"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// storedLinks reads links.txt, in which each line has a link and a hash of its text. A round trip cannot notice a change
// that affects writing and reading alike, but these links do. So -update never writes them: add lines, and change none.
func storedLinks(t *testing.T) (all []replay.Recording) {
	t.Helper()
	file, err := os.ReadFile("testdata/links.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(file)) {
		code, stored, _ := strings.Cut(strings.TrimSpace(line), " ")
		r, err := replay.ReadLink(code)
		if err != nil {
			t.Fatalf("link %d can no longer be read: %v", len(all)+1, err)
		}
		if hash := fmt.Sprintf("%.8x", sha256.Sum256([]byte(r.Text()))); hash != stored {
			t.Fatalf("link %d has the hash %s, not %q. It is read as\n%s", len(all)+1, hash, stored, r.Text())
		}
		all = append(all, r)
	}
	return all
}

// Every stored link opens, and those of Raft and Paxos play as they did. Links with invented engines test only the format.
func TestGoldenLinks(t *testing.T) {
	opened := map[string]bool{}
	for i, r := range storedLinks(t) {
		engine := r.Script.Setup.Engine
		if strings.HasPrefix(engine, "invented-") || engine == scenario.PluginEngine {
			continue
		}
		opened[engine] = true
		catalog.Adapt(&r)
		script, err := scenario.ParseFor(r.Script.String(), catalog.Known())
		if err == nil {
			_, err = catalog.Start(script)
		}
		if err != nil {
			t.Errorf("link %d no longer opens: %v", i+1, err)
		} else if engine == "raft" || engine == "synod" || strings.HasSuffix(engine, "paxos") {
			playsAsRecorded(t, fmt.Sprint("link ", i+1), r)
		}
	}
	for _, p := range catalog.Known().Protocols {
		if !opened[p.Name] {
			t.Errorf("add a link of %s to links.txt", p.Name)
		}
	}
}

// The stored links have every kind of action, every parameter and every lie, and two values of every field.
func TestGoldenLinksCoverTheFormat(t *testing.T) {
	values := fieldValues{}
	var actions []scenario.Action
	for _, r := range storedLinks(t) {
		values.add("", reflect.ValueOf(r))
		actions = append(actions, r.Script.Actions...)
	}
	neverVary := []string{
		".Epochs.World", // until there is a second one
		".Script.Setup.EarlierEpochs.Engine", ".Script.Setup.EarlierEpochs.World", ".Script.Setup.Parameters[0]",
		".Script.Setup.Options.Verbatim", ".Script.Actions.Verbatim",
	}
	for field, seen := range values {
		if len(seen) < 2 && !slices.Contains(neverVary, field) {
			t.Errorf("add a link with another value of Recording%s to links.txt", field)
		}
	}
	need := func(what string, number int, matches func(scenario.Action) bool) {
		if !slices.ContainsFunc(actions, matches) {
			t.Errorf("add a link with an action of %s %d to links.txt", what, number)
		}
	}
	setup := scenario.Defaults()
	for k := range math.MaxUint8 + 1 {
		probe := scenario.Action{Kind: scenario.ActionKind(k)}
		if err := probe.Validate(&setup); err == nil || err.Error() != "unknown action" {
			need("kind", k, func(a scenario.Action) bool { return a.Kind == probe.Kind })
		}
	}
	for d := 1; d < len(setup.Parameters); d++ {
		need("parameter", d, func(a scenario.Action) bool { return int(a.Parameter) == d })
	}
	for lie := range spec.LieNames {
		need("lie", lie, func(a scenario.Action) bool { return a.Kind == scenario.Byzantine && int(a.Value) == lie })
	}
}

// fieldValues has the values that occur in each field, by its path. It follows the types, not the encoder.
type fieldValues map[string]map[string]bool

func (f fieldValues) add(path string, v reflect.Value) {
	switch {
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			f.add(path+"."+v.Type().Field(i).Name, v.Field(i))
		}
	case v.Kind() == reflect.Array:
		for i := range v.Len() {
			f.add(fmt.Sprintf("%s[%d]", path, i), v.Index(i))
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		f.add(path, reflect.Zero(v.Type().Elem())) // so that a list which is always empty is noticed
		for i := range v.Len() {
			f.add(path, v.Index(i))
		}
	default:
		if f[path] == nil {
			f[path] = map[string]bool{}
		}
		f[path][fmt.Sprint(v)] = true
	}
}
