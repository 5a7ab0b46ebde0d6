package archtest

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// A group is a part of the tree, with the other groups that it may import. Packages of one group may import each other,
// unless the group is independent.
type group struct {
	name        string
	pkgs        []string // packages, or "folder/..." for a folder and everything below it
	mayImport   string   // names of groups, separated by spaces
	independent bool
	because     string
}

// groups is the diagram of ARCHITECTURE.md. A package belongs to the first group that matches it.
var groups = []group{
	{name: "tooling", pkgs: []string{
		"cmd/...", "examples/...", "realsystems/...", "internal/build/...", "internal/e2e", "internal/archtest", "internal/scripttest", "internal/tier",
		"internal/cputime", "internal/proptest", "internal/sourcetree", "consensus/sim/scenario/scenariotest", "consensus/sim/trace/tracetest",
		"consensus/catalog/catalogtest", "web/app/page/pagetest", "web/render/picture/scene/scenetest", "web/render/model/view/viewtest",
	}, mayImport: "contract algorithms machines trace sim check results frame catalog lab room tab content display pictures render table app wasm server"},

	{name: "contract", pkgs: []string{"consensus", "consensus/spec", "internal/phrase", "internal/markup", "internal/spreadsheet", "internal/wire", "consensus/record", "consensus/stream", "internal/threshold", "internal/stray", "internal/textfile", "internal/sorting"},
		because: "everything else imports it"},
	{name: "content", pkgs: []string{"content/...", "docs"}, because: "it only embeds text files"},
	{name: "algorithms", pkgs: []string{"consensus/raft", "consensus/paxos", "consensus/caspaxos", "consensus/systems/...", "consensus/plugin"},
		mayImport: "contract", independent: true, because: "an engine knows no World, no trace and no other engine"},
	{name: "machines", pkgs: []string{"consensus/machine/..."}, mayImport: "contract", because: "a state machine knows no algorithm"},
	{name: "sim", pkgs: []string{"consensus/sim", "consensus/sim/cutoff", "consensus/sim/replay/rerun"}, mayImport: "contract trace",
		because: "the World gets its engines from the caller, and treats all of them alike"},
	{name: "trace", pkgs: []string{"consensus/sim/...", "consensus/catalog/library"}, mayImport: "contract content",
		because: "traces, scripts and recordings are read without a World"},
	{name: "check", pkgs: []string{"consensus/check/..."}, mayImport: "contract trace",
		because: "a check reads the trace, and does not trust what an engine says about itself"},
	{name: "results", pkgs: []string{"consensus/lab/judge/suite", "consensus/lab/initial/logtable", "consensus/lab/practice/problem", "consensus/lab/practice/skill",
		"consensus/lab/whatif/result"}, mayImport: "contract trace",
		because: "the protocol carries the lab's results without linking the lab"},
	{name: "frame", pkgs: []string{"live/frame"}, mayImport: "contract trace check results", because: "both ends of a connection use it"},
	{name: "catalog", pkgs: []string{"consensus/catalog"}, mayImport: "contract algorithms machines trace sim check",
		because: "it only lists what Parley can run"},
	{name: "lab", pkgs: []string{"consensus/lab/..."}, mayImport: "contract trace sim check results catalog",
		because: "algorithms are looked up in the catalog"},
	{name: "room", pkgs: []string{"live/room", "internal/limit"}, mayImport: "contract trace sim frame catalog",
		because: "both relays and the browser host the same room"},
	{name: "tab", pkgs: []string{"live/tab"}, mayImport: "contract trace sim frame catalog",
		because: "it gets its connection from the caller"},

	{name: "display", pkgs: []string{"web/render/picture/display"}, mayImport: "contract", because: "a display list knows nothing about runs"},
	{name: "pictures", pkgs: []string{"web/render/picture/ring", "web/render/picture/rows", "web/render/picture/logs", "web/render/picture/timeline", "web/render/picture/scrubber", "web/render/picture/spans",
		"web/render/picture/chain", "web/render/picture/cache", "web/render/picture/flow",
		"web/render/picture/viewpoint"},
		mayImport: "contract trace display render", independent: true, because: "a picture knows no other picture: scene arranges them"},
	{name: "table", pkgs: []string{"web/render/presenter"}, mayImport: "contract trace render standard presenters", because: "it only chooses a presenter"},
	{name: "standard", pkgs: []string{"web/render/presenter/standard"}, mayImport: "contract trace pictures render", because: "it knows no system"},
	{name: "presenters", pkgs: []string{"web/render/presenter/..."}, mayImport: "contract trace check display pictures render standard",
		independent: true, because: "a presenter reads only the trace, and can be deleted with its system"},
	{name: "render", pkgs: []string{"web/render/model/...", "web/render/text/...", "web/render/picture/...", "web/render/export/...",
		"web/lesson/...", "web/texts", "web/internal/callback"},
		mayImport: "contract machines trace check results frame lab display pictures",
		because:   "a picture is a function of the trace, whose commands it may replay, and the server draws it too"},
	{name: "app", pkgs: []string{"web/..."}, mayImport: "contract trace check results frame lab display pictures render table",
		because: "the page runs no engine: it asks a worker"},
	{name: "wasm", pkgs: []string{"wasm/..."}, mayImport: "contract algorithms trace sim check results frame catalog lab room tab display pictures render table app",
		because: "visitors download no part of the server"},
	{name: "server", pkgs: []string{"server/..."}, mayImport: "contract content trace sim check results frame catalog lab room tab display pictures render table",
		because: "the server has no page state, and knows no algorithm by name"},
}

// layers lists sibling folders from the lowest to the highest. Only tooling may import a higher one.
var layers = [][]string{
	{"internal", "content", "docs", "consensus", "live", "web", "wasm", "server", "cmd"},
	{"web/texts", "web/render", "web/lesson", "web/app"},
	{"web/render/model", "web/render/text", "web/render/picture", "web/render/presenter", "web/render/export"},
}

// groupOf returns the index in groups of a package, or -1.
func groupOf(pkg string) int {
	return slices.IndexFunc(groups, func(g group) bool { return within(pkg, g.pkgs) })
}

// refusal returns why a package may not import another, or "" if it may.
func refusal(pkg, target string) string {
	from, to := groupOf(pkg), groupOf(target)
	if from < 0 || to < 0 {
		return "one of them is in no group: add it to the table in imports_test.go"
	}
	for _, folders := range layers {
		layerOf := func(pkg string) int {
			return slices.IndexFunc(folders, func(folder string) bool { return strings.HasPrefix(pkg+"/", folder+"/") })
		}
		if own, other := layerOf(pkg), layerOf(target); own >= 0 && own < other && groups[from].name != "tooling" {
			return folders[own] + " is a lower layer than " + folders[other]
		}
	}
	if g := groups[from]; (from != to || g.independent) && !slices.Contains(strings.Fields(g.mayImport), groups[to].name) {
		return g.name + " may not import " + groups[to].name + ": " + g.because
	}
	return ""
}

func TestImports(t *testing.T) {
	for _, f := range sourceFiles(t) {
		for _, i := range f.imports {
			if target := folderOf(i.path); target != "" && refusal(f.pkg, target) != "" {
				t.Errorf("%s:%d imports %s, but %s", f.name, i.line, target, refusal(f.pkg, target))
			}
		}
	}
}

func TestGroupsCanRefuse(t *testing.T) {
	for _, c := range [][2]string{
		{"consensus", "consensus/sim/trace"},
		{"consensus/raft", "consensus/sim"},
		{"consensus/raft", "consensus/paxos"},
		{"consensus/sim", "consensus/raft"},
		{"consensus/check", "consensus/sim"},
		{"consensus/systems/newcomer", "consensus/systems/zab"},
		{"consensus/lab/judge", "live/frame"},
		{"live/frame", "consensus/lab/judge"},
		{"internal/wire", "consensus"},
		{"web/texts", "web/render/model/view"},
		{"web/render/model/view", "web/render/text/wording"},
		{"web/render/text/narrate", "web/render/picture"},
		{"web/render/picture/scene", "web/render/export/slide"},
		{"consensus/newcomer", "consensus"},
		{"web/render/picture/ring", "web/render/picture/logs"},
		{"web/render/picture/display", "web/render/model/view"},
		{"web/render/picture/scene", "web/app/page"},
		{"web/app/page", "consensus/sim"},
		{"live/room", "web/app/live"},
		{"web/app/page", "web/render/presenter/redis"},
		{"web/render/export", "web/render/presenter/newcomer"},
		{"web/render/picture/rows", "web/render/presenter"},
		{"web/render/presenter/standard", "web/render/presenter/zab"},
		{"web/render/presenter/redis", "web/render/presenter/kafka"},
	} {
		if refusal(c[0], c[1]) == "" {
			t.Errorf("%s may import %s", c[0], c[1])
		}
	}
}

func TestPackageNamesDifferByMoreThanAnS(t *testing.T) {
	folderByName := map[string]string{}
	for _, f := range sourceFiles(t) {
		folderByName[path.Base(f.pkg)] = f.pkg
	}
	for name, folder := range folderByName {
		if plural := folderByName[name+"s"]; plural != "" && !within(plural, []string{"content/..."}) { // data, not code
			t.Errorf("%s and %s are easily confused", folder, plural)
		}
	}
}

// A restriction limits what some packages import from the standard library and from other modules.
type restriction struct {
	pkgs, except []string
	only         []string // if not empty, everything else is refused
	never        []string
	because      string
}

var restrictions = []restriction{
	{
		pkgs:   []string{"consensus/...", "live/frame", "internal/phrase", "live/tab", "internal/threshold", "internal/wire", "internal/sorting"},
		except: []string{"consensus/sim/scenario/scenariotest", "consensus/check/linearizability/oracle"},
		only: []string{
			"bufio", "bytes", "cmp", "compress/flate", "encoding/base64", "encoding/binary", "encoding/csv", "encoding/hex", "encoding/json", "errors",
			"hash/crc32", "io", "io/fs", "iter", "maps", "math", "math/bits", "reflect", "runtime", "slices", "sort", "strconv", "strings", "sync",
			"unicode", "unicode/utf8",
		},
		because: "the same inputs give the same run on every platform: no clock, global randomness or I/O",
	},
	{
		pkgs:    []string{"consensus/..."},
		except:  []string{"consensus/plugin/...", "consensus/catalog/..."},
		never:   []string{"runtime", "sync"},
		because: "runs on several processors share nothing but compiled plugins",
	},
	{
		pkgs:   []string{"web/...", "wasm/..."},
		except: []string{"web/app/shell", "web/app/page/pagetest", "web/render/picture/scene/scenetest", "web/render/model/view/viewtest"}, // only the build and the tests run them
		never: []string{
			"crypto/...", "encoding/gob", "encoding/json", "encoding/xml", "go/...", "html/template", "log/...", "math/big",
			"net/...", "regexp/...", "testing/...", "text/...",
		},
		because: "every visitor downloads every package (with Brotli, encoding/json adds 267 kB and net/http 1551 kB)",
	},
	{
		pkgs:    []string{"web/texts", "web/lesson/...", "web/app/...", "web/render/model/...", "web/render/text/..."},
		except:  []string{"web/app/browser", "web/app/page/pagetest"},
		never:   []string{"syscall/js", "os", "time", "math/rand/..."},
		because: "the page is a function of the trace and a moment, and is tested without a browser",
	},
	{
		pkgs:    []string{"server/links", "server/picture/poster", "server/roomhttp"},
		never:   []string{"os/...", "syscall", "path/filepath", "io/fs", "html/template", "text/template"},
		because: "these also run on Cloudflare, which has no files and loads the whole program for each request",
	},
	{
		pkgs:    []string{"live/room"},
		never:   []string{"net/...", "os/...", "time", "sync/...", "syscall/..."},
		because: "a room is pure, so that both relays can run it",
	},
}

func (r restriction) refuses(pkg, path string) bool {
	applies := within(pkg, r.pkgs) && !within(pkg, r.except) && folderOf(path) == ""
	return applies && (len(r.only) > 0 && !within(path, r.only) || within(path, r.never))
}

func TestRestrictions(t *testing.T) {
	for _, f := range sourceFiles(t) {
		for _, r := range restrictions {
			for _, i := range f.imports {
				if !f.generated && r.refuses(f.pkg, i.path) {
					t.Errorf("%s:%d may not import %s, because %s", f.name, i.line, i.path, r.because)
				}
			}
		}
	}
	for pkg, path := range map[string]string{"consensus/raft": "time", "consensus/sim": "sync", "web/app/page": "regexp", "live/room": "net"} {
		if !slices.ContainsFunc(restrictions, func(r restriction) bool { return r.refuses(pkg, path) }) {
			t.Errorf("%s may import %s", pkg, path)
		}
	}
}

// TestFirstDownload checks that no large package reaches the page's program through the imports of another.
func TestFirstDownload(t *testing.T) {
	large := []string{"crypto/tls", "encoding/json", "html/template", "net", "net/http", "text/template", "github.com/anishathalye/porcupine"}
	for _, name := range []string{"fuzz", "judge", "modelcheck", "sweep"} { // these belong in wasm/tools
		large = append(large, "parley/consensus/lab/"+name)
	}
	for _, p := range list(t, browser, "./wasm/app") {
		for _, i := range p.Imports {
			isFromVugu := p.ImportPath == "github.com/vugu/vjson" && i == "encoding/json" // it needs only the encoder
			if slices.Contains(large, i) && !isFromVugu {
				t.Errorf("%s imports %s, which makes the first download too large", p.ImportPath, i)
			}
		}
	}
}
