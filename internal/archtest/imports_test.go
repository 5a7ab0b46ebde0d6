package archtest

import (
	"strings"
	"testing"
)

// rule says which packages of this module, and which of other modules, a package may import.
// The standard library and package phrase are open to all, but see without. The first rule that matches a package
// counts.
type rule struct {
	pkg       string   // a package, or "folder/..." for all packages in the folder
	mayImport []string // packages of this module, in the same form
	foreign   []string // packages of other modules, in the same form
	because   string
}

var (
	// contracts are the packages of shared types and formats. They contain no engine and no World.
	contracts = []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "internal/frame", "consensus/sim/trace/journal"}
	vugu      = []string{"github.com/vugu/vugu/...", "github.com/vugu/vjson"}
)

var rules = []rule{
	{pkg: "consensus", because: "everything imports the contract, so it imports nothing"},
	{pkg: "consensus/raft", mayImport: []string{"consensus", "internal/record"}, because: "an engine knows the contract and the form of disk records: no World, no trace, no other engine"},
	{pkg: "consensus/paxos", mayImport: []string{"consensus", "internal/record"}, because: "an engine knows the contract and the form of disk records: no World, no trace, no other engine"},
	{pkg: "consensus/primarybackup", mayImport: []string{"consensus", "internal/record", "internal/wire"}, because: "like the other engines; its messages are encoded with package wire, because speed matters less than short code"},
	{pkg: "consensus/tendermint", mayImport: []string{"consensus", "internal/record", "internal/wire"}, because: "like package copying"},
	{pkg: "consensus/earlier/...", mayImport: []string{"consensus", "internal/record", "internal/wire"}, because: "the engine of an earlier epoch is a copy of an engine"},
	{pkg: "consensus/plugin", mayImport: []string{"consensus"}, because: "an own engine is an engine like the others, whichever runtime executes it"},
	{pkg: "internal/record", mayImport: []string{"consensus"}, because: "every engine frames its disk records in the same way, whatever they hold"},
	{pkg: "consensus/machine", mayImport: []string{"consensus", "internal/wire"}, because: "what machines share knows the contract alone"},
	{pkg: "consensus/machine/...", mayImport: []string{"consensus", "consensus/machine", "consensus/machine/machinetest", "internal/wire"}, because: "a state machine knows the contract and no other machine"},
	{pkg: "consensus/sim/trace", mayImport: []string{"consensus"}, because: "a trace is read without the World that produced it"},
	{pkg: "consensus/sim/scenario", mayImport: []string{"consensus", "internal/record"}, because: "a scenario is written and read without a World to run it; it shows the commands on a disk, whichever engine wrote them"},
	{pkg: "internal/phrase", because: "every package may make sentences with it"},
	{pkg: "internal/wire", because: "the encoding of a number does not depend on its meaning"},
	{pkg: "internal/frame", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "internal/wire"}, because: "frames carry traces and scenarios; page and worker both use them"},
	{pkg: "internal/tab", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "internal/frame", "internal/hosting", "internal/wire"}, because: "a tab gets its engines and its connection from outside, so that browsers, bots and tests run the same code"},
	{pkg: "internal/hosting", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "internal/frame", "internal/wire"}, because: "the protocol between a room and its tabs is data; relay and tab both use it"},
	{pkg: "consensus/sim/trace/journal", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario"}, because: "a journal is a trace as text; it needs no World"},
	{pkg: "consensus/sim", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario"}, because: "the World gets its engines from the caller and treats all of them alike"},
	{pkg: "consensus/lab/modelcheck", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "consensus/sim", "consensus/catalog"}, because: "it steps engines without time and checks their notes; it knows no algorithm by name"},
	{pkg: "consensus/lab/fuzz", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "consensus/sim", "consensus/check/linearizability", "consensus/lab/modelcheck", "consensus/catalog"}, because: "a search runs Worlds and reads their traces; it knows no algorithm by name"},
	{pkg: "consensus/lab/judge/report", mayImport: []string{"internal/frame"}, because: "the page hands out the tasks of a judge, and runs none"},
	{pkg: "consensus/lab/judge", mayImport: append([]string{"consensus/check", "consensus/lab/fuzz", "consensus/sim", "consensus/catalog", "consensus/plugin", "consensus/lab/modelcheck", "consensus/lab/judge/report"}, contracts...), because: "a judge runs Worlds and reads their traces; it knows no algorithm by name"},
	{pkg: "consensus/lab/sweep", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "consensus/sim", "consensus/sim/replay/...", "consensus/catalog"}, because: "a sweep runs Worlds and measures their traces; it knows no algorithm by name"},
	{pkg: "consensus/check", mayImport: []string{"consensus", "consensus/sim/trace"}, because: "the checks read the trace; they do not trust what an engine says about itself"},
	{pkg: "consensus/check/linear", mayImport: []string{"consensus", "consensus/sim/trace"}, foreign: []string{"github.com/anishathalye/porcupine"}, because: "it searches for a linear order after a run, with a library"},
	{pkg: "consensus/check/linearizability", mayImport: []string{"consensus"}, foreign: []string{"pgregory.net/rapid"}, because: "the worker judges answers with it, so it must be small"},
	{pkg: "consensus/catalog/jury", mayImport: []string{"consensus/..."}, because: "it judges answers for the worker and the server, with the machines of the registry"},
	{pkg: "consensus/lab/logimport", mayImport: append([]string{"consensus/check/...", "content/scenarios", "consensus/catalog"}, contracts...), because: "it makes a trace of the logs of a real system and judges it; it runs no World"},
	{pkg: "consensus/sim/replay", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "internal/wire"}, because: "a recording is written and read without a World to run it"},
	{pkg: "consensus/sim/replay/rerun", mayImport: []string{"consensus", "consensus/sim/trace", "consensus/sim/scenario", "consensus/sim/replay", "consensus/sim"}, because: "a recording is replayed in a World, with engines from the caller"},
	{pkg: "consensus/sim/scenario/scenariotest", mayImport: []string{"consensus", "consensus/sim/scenario"}, foreign: []string{"pgregory.net/rapid"}, because: "it generates scenarios for tests and is part of no program"},
	{pkg: "content/scenarios", mayImport: []string{"consensus", "consensus/sim/scenario"}, because: "the scenarios of the library are scripts that name their engine"},
	{pkg: "consensus/catalog/...", mayImport: []string{"consensus/..."}, because: "the registry lists engines and machines; it shows nothing"},

	{pkg: "web/internal/vjson", because: "it replaces a module that Vugu's generated code imports, and that knows nothing of this one"},
	{pkg: "web/internal/callback", because: "the order of the browser's calls does not depend on what they do"},
	{pkg: "web/internal/dom", mayImport: []string{"web/internal/callback"}, foreign: vugu, because: "it renders any component, and knows none"},
	{pkg: "web/texts", mayImport: contracts, because: "the page's texts need only the types that they describe"},
	{pkg: "web/lesson", mayImport: append([]string{"web/render/view", "web/texts"}, contracts...), because: "a lesson is judged by the trace of its run; the page and the server share it"},
	{pkg: "web/render/plot", mayImport: []string{"consensus", "consensus/lab/sweep", "web/texts"}, because: "a plot shows the values of a sweep, and reads no trace"},
	{pkg: "web/render/snippet", because: "the HTML of a figure is the same wherever it is made"},
	{pkg: "web/render/draft", mayImport: append([]string{"consensus/sim/replay", "content/scenarios", "web/render/scene", "web/render/snippet", "web/render/view", "web/texts"}, contracts...), because: "a figure is made of a recording and its trace, without the page"},
	{pkg: "web/app/player", mayImport: append([]string{"web/render/view", "web/texts"}, contracts...), because: "a run is played without knowing the page around it, and computed by a worker"},
	{pkg: "web/app/live", mayImport: append([]string{"internal/hosting", "web/app/player", "web/render/view", "web/texts"}, contracts...), because: "a live room is a run whose time is the relay's; it knows no dialog"},
	{pkg: "web/app/share", mayImport: append([]string{"web/app/player", "web/render/scene", "web/render/snippet", "web/render/view", "web/texts"}, contracts...), foreign: []string{"rsc.io/qr/coding"}, because: "a run is offered to others in the same way in every mode of the page"},
	{pkg: "web/app/search", mayImport: append([]string{"consensus/lab/judge/report", "web/app/player", "web/render/view", "web/texts"}, contracts...), because: "workers look for runs without knowing where they are shown"},
	{pkg: "web/app/page", mayImport: append([]string{"web/lesson", "web/app/live", "web/app/player", "web/app/search", "web/app/share", "web/render/scene", "web/render/snippet", "web/render/view", "web/texts"}, contracts...), because: "what is open, chosen and typed does not depend on how it is drawn"},
	{pkg: "web/app/components", mayImport: append([]string{"consensus/lab/judge/report", "internal/hosting", "web/app/page", "web/lesson", "web/app/live", "web/app/player", "web/app/search", "web/app/share", "web/render/scene", "web/render/view", "web/texts"}, contracts...), foreign: vugu, because: "a component draws the page's state; it never asks an engine, a World or a checker"},
	{pkg: "web/app/shell", mayImport: []string{"web/app/components", "web/app/page", "web/app/player", "web/texts"}, foreign: append([]string{"golang.org/x/net/html"}, vugu...), because: "it renders the components when the site is built"},
	{pkg: "web/app/browser", mayImport: append([]string{"web/..."}, contracts...), foreign: vugu, because: "it connects the page to a browser; engines run in workers"},
	{pkg: "web/...", mayImport: append([]string{"web/internal/callback", "web/render/export", "web/render/scene/...", "web/texts", "web/render/view"}, contracts...), because: "what draws a trace knows no page, and never asks an engine, a World or a checker"},

	{pkg: "wasm/ui", mayImport: append([]string{"web/..."}, contracts...), foreign: vugu, because: "the main thread draws; engines run in the worker and would be downloaded twice"},
	{pkg: "wasm/files/...", mayImport: append([]string{"web/render/draft", "web/render/export", "web/render/scene", "web/texts", "web/render/view", "wasm/files/..."}, contracts...), because: "it writes files of traces and runs nothing"},
	{pkg: "wasm/traces", mayImport: append([]string{"consensus/lab/logimport"}, contracts...), because: "it turns a file into frames, and draws nothing"},
	{pkg: "wasm/sweeps", mayImport: []string{"consensus/sim/replay", "consensus/lab/sweep", "web/render/plot", "web/texts"}, because: "the pages of experiments need nothing of the playground"},
	{pkg: "wasm/ours", mayImport: []string{"consensus/..."}, because: "it builds the engines of the registry as own engines"},
	{pkg: "wasm/engine/...", mayImport: []string{"consensus/...", "wasm/engine/..."}, because: "the worker runs Worlds and draws nothing"},

	{pkg: "examples/tracer", because: "people copy this file into their own projects"},
	{pkg: "examples/etcd", mayImport: []string{"examples/tracer"}, foreign: []string{"go.etcd.io/raft/v3/...", "google.golang.org/protobuf/proto"}, because: "it shows what a user of that library needs for a trace"},
	{pkg: "examples/hashicorp", mayImport: []string{"examples/tracer"}, foreign: []string{"github.com/hashicorp/raft"}, because: "it shows what a user of that library needs for a trace"},
	{pkg: "examples/tracetest", mayImport: append([]string{"consensus/lab/logimport"}, contracts...), because: "it reads traces for tests and is part of no program"},
	{pkg: "examples/bench/...", foreign: []string{"github.com/gorilla/websocket", "github.com/lxzan/gws", "go.etcd.io/raft/v3/..."}, because: "it is a module of its own, for what benchmarks compare Parley with"},
	{pkg: "internal/build/...", mayImport: []string{"consensus/...", "internal/build/...", "server/site/experiments", "server/site/lessons", "server/picture/poster", "server/site", "server/site/why", "wasm/engine/runner", "web/render/scene", "web/app/shell", "web/texts"}, foreign: []string{"github.com/andybalholm/brotli", "github.com/evanw/esbuild/pkg/api", "golang.org/x/sync/errgroup"}, because: "tools build and measure the programs; they are part of none"},

	{pkg: "cmd/parley/wasmhost/...", mayImport: []string{"consensus/...", "cmd/parley/wasmhost/..."}, foreign: []string{"github.com/tetratelabs/wazero/..."}, because: "it executes WebAssembly and has no rules of its own"},
	{pkg: "server/internal/limit", because: "all limits for visitors are the same, in pure code and in handlers"},
	{pkg: "server/room/...", mayImport: []string{"consensus/...", "server/internal/limit"}, because: "the rules of a live room are compiled into two relays and know the sockets of neither"},
	{pkg: "server/internal/answer", mayImport: []string{"web/texts"}, because: "the form of an answer does not depend on the handler"},
	{pkg: "server/internal/visitor", mayImport: []string{"server/internal/limit"}, because: "a visitor is identified by the request alone"},
	{pkg: "server/internal/datadir", foreign: []string{"github.com/gofrs/flock"}, because: "all files of the data folder are written and read in the same way"},
	{pkg: "server/links/filestore", mayImport: []string{"server/links", "server/internal/datadir", "server/internal/limit"}, because: "a store only keeps data, so that another one can replace it"},
	{pkg: "server/links", mayImport: []string{"consensus/...", "server/internal/answer", "server/internal/limit", "server/picture/offline", "server/picture/poster", "server/picture/raster", "server/internal/visitor", "web/render/snippet", "web/texts"}, because: "the handler of short links runs natively and on Workers: it knows no file and no socket"},
	{pkg: "server/links/kvstore", mayImport: []string{"server/links"}, foreign: []string{"github.com/syumai/workers/cloudflare/kv"}, because: "a store only keeps data, so that another one can replace it"},
	{pkg: "server/cloudflare/api", mayImport: []string{"internal/frame", "server/internal/limit", "server/room/roomhttp", "server/links/...", "server/room", "server/site", "server/internal/visitor"}, foreign: []string{"github.com/syumai/workers/..."}, because: "the Worker answers with the handlers of the native server"},
	{pkg: "server/cloudflare/room", mayImport: []string{"internal/hosting", "consensus/catalog", "consensus", "server/internal/limit", "server/room"}, because: "it only connects package room to a Durable Object"},
	{pkg: "server/room/roomhttp", mayImport: []string{"internal/frame", "server/internal/answer", "server/internal/visitor", "server/room"}, because: "the handler that creates and opens rooms works with every relay: it knows no socket and no store"},
	{pkg: "server/relay/bot", mayImport: []string{"consensus/...", "server/room/roomhttp", "server/relay"}, foreign: []string{"github.com/coder/websocket", "go.uber.org/goleak"}, because: "a bot is a tab without a browser and knows of a relay what a browser knows (its tests start one)"},
	{pkg: "server/relay/conformance", mayImport: []string{"consensus/...", "server/room/roomhttp", "server/relay/bot", "server/relay", "server/room"}, foreign: []string{"github.com/coder/websocket", "go.uber.org/goleak"}, because: "it tests a relay through its address alone (its own test starts the native one)"},
	{pkg: "server/relay", mayImport: []string{"consensus/...", "server/internal/answer", "server/internal/limit", "server/internal/visitor", "server/room/roomhttp", "server/room"}, foreign: []string{"github.com/coder/websocket", "github.com/VictoriaMetrics/metrics", "go.uber.org/goleak", "golang.org/x/sync/semaphore", "golang.org/x/time/rate"}, because: "the relay adds sockets, limits and metrics to the rules of rooms; it knows no rule and no file"},
	{pkg: "server/picture/export", mayImport: []string{"consensus/...", "server/picture/poster", "server/picture/raster", "web/render/export", "web/render/scene", "web/texts", "web/render/view"}, because: "the command line exports files with the code of the page"},
	{pkg: "server/site/lessons", mayImport: []string{"consensus/...", "server/picture/poster", "server/picture/raster", "web/lesson", "web/app/shell", "web/texts", "web/render/view"}, because: "lessons are checked by playing them"},
	{pkg: "server/site/why", mayImport: []string{"consensus/...", "server/site/lessons", "server/picture/poster", "server/picture/raster", "web/lesson", "web/render/snippet", "web/texts"}, because: "a page under /why is a short lesson with figures"},
	{pkg: "server/site/experiments", mayImport: []string{"consensus/...", "docs", "web/render/plot", "web/texts"}, because: "finished pictures are drawn by the painter of the page"},
	{pkg: "server/picture/poster", mayImport: []string{"consensus/...", "web/render/scene", "web/texts", "web/render/view"}, because: "a poster is drawn from the run by the painters of the page"},
	{pkg: "cmd/parley/maelstrom", mayImport: []string{"consensus/..."}, because: "it runs processes and writes records, and knows no page"},
	{pkg: "internal/scripttest", mayImport: []string{"consensus/..."}, because: "it writes scripts for tests and is part of no program"},
	{pkg: "docs", because: "it holds texts"},
	{pkg: "server/picture/raster", mayImport: []string{"server/picture/poster", "web/render/scene"}, foreign: []string{"git.sr.ht/~sbinet/gg", "golang.org/x/image/..."}, because: "it draws what the painters of the page have made"},
	{pkg: "server/site", mayImport: []string{"server/internal/answer"}, foreign: []string{"github.com/andybalholm/brotli", "github.com/klauspost/compress/gzip"}, because: "it serves files, whatever is in them"},
	{pkg: "server/picture/offline", mayImport: []string{"web/render/snippet"}, because: "it packs the files of a site and knows no run"},
	{pkg: "cmd/parley/article", mayImport: []string{"consensus/...", "server/links", "server/picture/poster", "web/render/view"}, foreign: []string{"golang.org/x/net/html"}, because: "it reads pages of others; what they say about runs is the language of links"},
	{pkg: "server/...", mayImport: []string{"consensus/...", "docs", "server/...", "wasm/engine/runner", "web/render/export", "web/lesson", "web/render/plot", "web/render/snippet"}, foreign: []string{"golang.org/x/sync/semaphore", "golang.org/x/sync/errgroup", "github.com/VictoriaMetrics/metrics", "github.com/coder/websocket", "github.com/felixge/httpsnoop"}, because: "the server runs engines and serves the page as files; of the page's code it needs the export only, and a test compares its runs with those of the page's engine"},
}

func ruleOf(pkg string) (rule, bool) {
	for _, r := range rules {
		if within(pkg, []string{r.pkg}) {
			return r, true
		}
	}
	return rule{}, false
}

// TestImports checks every import of every file, for all platforms.
func TestImports(t *testing.T) {
	for _, f := range sourceFiles(t) {
		r, ok := ruleOf(f.pkg)
		if !ok {
			t.Errorf("%s: no rule says what the package %q may import: add one, with its reason", f.name, f.pkg)
			continue
		}
		for _, i := range f.imports {
			if why := r.refuses(f.pkg, i.path); why != "" {
				t.Errorf("%s:%d: %s may not import %s, because %s", f.name, i.line, f.pkg, i.path, why)
			}
		}
	}
}

// refuses returns why the import is not allowed, "" if it is.
func (r rule) refuses(pkg, path string) string {
	switch target := folderOf(path); {
	case standard(path):
		return ""
	case target == "" && !within(path, r.foreign):
		return "it is in another module: " + r.because
	case target != "" && target != pkg && target != "internal/phrase" && !within(target, r.mayImport):
		return r.because
	}
	return ""
}

// without says which packages of the standard library some packages may not import. Files
// that Vugu generates are exempt.
type without struct {
	pkgs    []string
	except  []string // of these
	only    []string // if not empty: all other packages are refused
	paths   []string // refused packages
	because string
}

var withouts = []without{
	{
		pkgs:   []string{"consensus/..."},
		except: []string{"consensus/lab/logimport"}, // it is part of no run, and is loaded when somebody opens a trace
		only: []string{
			"bytes", "cmp", "compress/flate", "encoding/base64", "encoding/binary", "encoding/hex", "encoding/json", "errors", "hash/crc32", "io", "iter", "math", "math/bits", "reflect",
			"maps", "slices", "sort", "strconv", "strings", "unicode", "unicode/utf8",
			"runtime", "sync", // see the next rule
		},
		because: "the same inputs give the same run on every platform, and each visitor downloads each package: " +
			"no clock, no global randomness, no goroutines, no sockets, no fmt. TestDownloads keeps encoding/json out of the engine and the page. " +
			"The allowed packages are small: encoding/base64 and hash/crc32 cost 5 kB each, which is better than own copies of them",
	},
	{
		pkgs:    []string{"consensus/..."},
		except:  []string{"consensus/lab/logimport", "consensus/plugin", "consensus/catalog"},
		paths:   []string{"runtime", "sync"},
		because: "runs on several processors share nothing but the compiled files of own engines",
	},
	{
		pkgs:   []string{"web/...", "wasm/..."},
		except: []string{"web/app/shell"}, // only the build runs it
		paths: []string{
			"crypto/...", "encoding/gob", "encoding/json", "encoding/xml", "fmt", "go/...", "html/template", "log", "log/slog", "math/big",
			"net/...", "regexp/...", "testing/...", "text/...",
		},
		because: "each visitor downloads each package (in kB of brotli: fmt 150, encoding/json 267, net/http 1551)",
	},
	{
		pkgs:    []string{"web/texts", "web/render/view/...", "web/app/player", "web/app/live", "web/app/share", "web/app/page", "web/app/components"},
		paths:   []string{"syscall/js", "os", "time", "math/rand", "math/rand/v2"},
		because: "the page is a function of the trace and a moment, and is tested without a browser",
	},
	{
		pkgs:    []string{"server/links", "server/internal/answer", "server/internal/visitor", "server/picture/poster", "server/room/roomhttp"},
		paths:   []string{"os/...", "syscall", "path/filepath", "io/fs", "html/template", "text/template"},
		because: "these handlers also run on Workers, where there are no files and where each request loads the whole program",
	},
	{
		pkgs:    []string{"server/room/..."},
		paths:   []string{"net/...", "os/...", "time", "sync/...", "syscall/..."},
		because: "the rules of a live room are pure, and compiled into two relays",
	},
}

// TestStandardPackages checks which packages of the standard library are imported.
func TestStandardPackages(t *testing.T) {
	for _, f := range sourceFiles(t) {
		if f.generated {
			continue
		}
		for _, w := range withouts {
			for _, i := range f.imports {
				if w.refuses(f.pkg, i.path) {
					t.Errorf("%s:%d: %s may not import %s, because %s", f.name, i.line, f.pkg, i.path, w.because)
				}
			}
		}
	}
}

func (w without) refuses(pkg, path string) bool {
	if !within(pkg, w.pkgs) || within(pkg, w.except) || !standard(path) {
		return false
	}
	return len(w.only) > 0 && !within(path, w.only) || within(path, w.paths)
}

// heavy lists, for programs that visitors download, packages that may not be in them, not
// even through the imports of others.
var heavy = map[string][]string{
	"./wasm/engine": {"crypto/tls", "encoding/json", "html/template", "log", "net", "net/http", "regexp", "text/template", "github.com/vugu/vugu"},
	"./wasm/ui":     {"crypto/tls", "encoding/json", "html/template", "net", "net/http", "text/template"},
}

// TestDownloads checks all packages that are linked into the programs in heavy.
func TestDownloads(t *testing.T) {
	for program, refused := range heavy {
		importers := map[string][]string{}
		for _, p := range list(t, browser, program) {
			for _, i := range p.Imports {
				importers[i] = append(importers[i], p.ImportPath)
			}
		}
		for _, path := range refused {
			if by := importers[path]; len(by) > 0 {
				t.Errorf("%s contains %s, which makes the download too large; it is imported by %s", program, path, strings.Join(by, ", "))
			}
		}
	}
}

// TestRulesCanRefuse shows that the tables above refuse what they are there for.
func TestRulesCanRefuse(t *testing.T) {
	for _, c := range []struct{ pkg, path string }{
		{"consensus", "parley/consensus/sim/trace"},
		{"consensus/raft", "parley/consensus/sim"},
		{"consensus/raft", "github.com/vugu/vugu"},
		{"consensus/sim", "parley/consensus/raft"},
		{"consensus/sim", "parley/consensus/catalog"},
		{"consensus/check", "parley/consensus/sim"},
		{"web/app/page", "parley/consensus/raft"},
		{"web/app/player", "parley/web/app/page"},
		{"web/app/live", "parley/web/app/share"},
		{"web/render/scene", "parley/web/app/page"},
		{"web/app/page", "parley/web/app/components"},
		{"web/app/components", "parley/consensus/sim"},
		{"web/render/view", "parley/consensus/check"},
		{"web/render/view", "github.com/vugu/vugu"},
		{"web/internal/dom", "parley/web/app/components"},
		{"wasm/ui", "parley/consensus/sim"},
		{"wasm/engine", "parley/web/render/view"},
		{"server", "parley/web/render/view"},
		{"server", "github.com/chromedp/chromedp"},
	} {
		r, ok := ruleOf(c.pkg)
		if !ok || r.refuses(c.pkg, c.path) == "" {
			t.Errorf("%s may import %s, and should not", c.pkg, c.path)
		}
	}
	for _, c := range []struct{ pkg, path string }{
		{"consensus/raft", "time"},
		{"consensus/raft", "math/rand/v2"},
		{"consensus/sim", "sync"},
		{"consensus/sim/trace", "fmt"},
		{"web/render/scene", "net/http"},
		{"web/app/page", "encoding/json"},
		{"web/render/view", "syscall/js"},
		{"wasm/engine", "regexp"},
		{"server/room", "net"},
	} {
		refused := false
		for _, w := range withouts {
			refused = refused || w.refuses(c.pkg, c.path)
		}
		if !refused {
			t.Errorf("%s may use %s, and should not", c.pkg, c.path)
		}
	}
	for _, pkg := range []string{"elsewhere", "consensus/newcomer"} {
		if r, ok := ruleOf(pkg); ok {
			t.Errorf("the package %q is not in the table, but matches %q", pkg, r.pkg)
		}
	}
}
