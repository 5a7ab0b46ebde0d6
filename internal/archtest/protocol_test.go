package archtest

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// readable lists the fields and methods that shared code in web may use, for spec.Protocol and those of its parts that
// could give a system away. A system's presenter may use all of them. Before adding one, consider asking the presenter.
var readable = map[string][]string{
	"Protocol": {
		// Words and tables.
		"Name Title TermWord IndexWord LeaderWord SyncedTermWord TermText StatusText CountsFromZero ColoredByValue Headlines NotServingSentence Responses",
		"Rules Rule Invariants IsSafe IsBrokenBy Messages Roles Timers Operations Pseudocode Lies LieInfo Byzantine LocalReadRule LogRetentionRule",
		"Options OptionIndex OptionIndexByPurpose Defaults ValuesWith NearestPreset DefiningOptions Presets UnscaledPreset UnmetRequirement Relaxations Remedies AllowsDuplicates",
		// Nodes and quorums.
		"Tiers TierOf TierWith HasFixedTiers HasDuty ChangesMembers Proposer Quorum Quorums",
		// Behavior. TestAlgorithmKnowledgeIsConfined limits the first four to a few files.
		"Store Leadership TermFormat IsByzantine VolatileLog HandlesSignals SendsOnce SlotCommand CutSlotCommand MachineFor",
	},
	"QuorumInfo":  {"ElectionOption DecisionOption"},
	"RoleInfo":    {"Name Description WaitSentence IsLeader CollectsVotes IsPreVote ChangesVote ChecksQuorum CommitDelayRule"},
	"MessageInfo": {"Kind Name Description ReplyKind IsHeartbeat Label LabelWithValue Refusal Payload Rules Statement HeadBytes EntryBytes"},
}

func TestSharedCodeReadsOnlyListedPartsOfProtocol(t *testing.T) {
	uses := protocolUses(t)
	for typeName, lines := range readable {
		for member := range strings.FieldsSeq(strings.Join(lines, " ")) {
			name := typeName + "." + member
			if uses[name] == "" {
				t.Errorf("no shared code uses %s: remove it from the list", name)
			}
			delete(uses, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(uses)) {
		t.Errorf("%s may not use %s: ask the run's presenter instead", uses[name], name)
	}
}

// protocolUses maps each member of the types in readable, such as "Protocol.Name", to a shared file that uses it.
func protocolUses(t *testing.T) map[string]string {
	exports := map[string]string{}
	for _, p := range list(t, native, "-export", "./web/...") {
		exports[p.ImportPath] = p.Export
	}
	fset, trees := token.NewFileSet(), map[string][]*ast.File{}
	for _, f := range sourceFiles(t) {
		if !within(f.pkg, []string{"web/..."}) || slices.Contains([]string{"tooling", "presenters"}, groups[groupOf(f.pkg)].name) {
			continue
		}
		tree, err := parser.ParseFile(fset, filepath.Join(top, f.name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		trees[f.pkg] = append(trees[f.pkg], tree)
	}
	config := types.Config{
		Importer: importer.ForCompiler(fset, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }),
		Error:    func(error) {}, // The files for the browser cannot import syscall/js here, but their other types are known.
	}
	info := types.Info{Selections: map[*ast.SelectorExpr]*types.Selection{}}
	for name, files := range trees {
		_, _ = config.Check(name, fset, files, &info)
	}
	uses := map[string]string{}
	for expr, selection := range info.Selections {
		typeName := strings.TrimPrefix(strings.TrimPrefix(selection.Recv().String(), "*"), module+"/consensus/spec.")
		if _, ok := readable[typeName]; ok {
			uses[typeName+"."+expr.Sel.Name] = strings.TrimPrefix(fset.Position(expr.Pos()).String(), top+"/")
		}
	}
	return uses
}
