package sitegen

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus/lab/sweep"
	"parley/content"
	"parley/internal/stray"
	"parley/internal/tier"
	"parley/web/texts"
)

// allNames returns the names of all sweeps of the site.
func allNames() []string {
	names := slices.Clone(menuExperiments)
	for _, p := range papers {
		names = append(names, p.sweepNames...)
	}
	return names
}

func stored(t *testing.T, name string) (string, sweep.Results) {
	t.Helper()
	text, r, err := readSweep(published(t).experiments, name)
	if err != nil {
		t.Fatal(err)
	}
	return text, r
}

func TestExperimentPages(t *testing.T) {
	c := Content{experiments: published(t).experiments}
	pages, err := c.Build(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for name, file := range pages {
		if _, missing, found := strings.Cut(string(file), "‹"); found && !strings.HasSuffix(name, ".png") {
			t.Errorf("%s lacks the text %.40s", name, missing)
		}
	}
	for name, wanted := range map[string][]string{
		"papers/index.html":              {"6. How do pipelining", "In the paper – median: 287\u00a0ms", ">not run<", ">100% ≠<", `href="/papers/zh"`},
		"papers/zh.html":                 {"6. 负载之下", "论文 – 中位数：287\u00a0ms", `data-address="/experiments/zh/raft-spread"`},
		"experiments/index.html":         {"<h1><span class=\"original\">Which election timeout", `name="rtt"`, ">Recommended: 300\u00a0ms<"},
		"experiments/handles.html":       {`name="shortest" value="150"`, "Each curve is the cumulative distribution of 1000 runs"},
		"experiments/my-timeout.html":    {"Use an election timeout of 300\u00a0ms to 600", "With 200\u00a0ms, disk stalls"},
		"experiments/my-regions.html":    {"has 3 nodes in 3 regions", "7 nodes in 2 regions commit in 5.", "at least 96.3% of such losses"},
		"experiments/my-mechanisms.html": {"in 3 of 4 cases, and lengthen it in 0", "but not receive. With neither, the outage never ends."},
		"experiments/zh/my-timeout.html": {"建议选举超时取 300\u00a0ms"},
		"experiments/zh/handles.svg":     {"每条曲线包含 1000 次运行"},
	} {
		for _, want := range wanted {
			if !strings.Contains(string(pages[name]), want) {
				t.Errorf("%s does not have %q", name, want)
			}
		}
	}
}

// untranslated matches numbers, and names that are the same in all languages.
var untranslated = regexp.MustCompile(`^([0-9].*|Raft|Multi-Paxos|CASPaxos|VR|Omni-Paxos|PreVote|CheckQuorum|)$`)

// TestExtendedExperimentsAreTranslated finds the keys and the English words that a language lacks,
// and translations that nothing uses.
func TestExtendedExperimentsAreTranslated(t *testing.T) {
	tier.Extended.Require(t)
	needed := slices.Concat(sentencesIn(t, "../../../web/render/picture/plot"), sentencesIn(t, "../../../consensus/lab/sweep"))
	for _, m := range sweep.Measures {
		needed = append(needed, m.Label)
	}
	for _, name := range allNames() {
		_, r := stored(t, name)
		needed = slices.Concat(needed, []string{r.Title, r.Axes[0].Label, r.Axes[1].Label}, r.Axes[0].Values, r.Axes[1].Values)
		for _, in := range r.Inputs {
			needed = append(needed, in.Label)
		}
	}
	keys := func(lang, pattern string) (all []string) {
		file, _ := content.Files.ReadFile("experiments/texts/" + lang + ".txt")
		for _, m := range regexp.MustCompile("(?m)^"+pattern+" = ").FindAllStringSubmatch(string(file), -1) {
			all = append(all, m[1])
		}
		return all
	}
	for _, lang := range slices.DeleteFunc(texts.Codes(), func(code string) bool { return code == texts.English }) {
		own, err := readTexts(published(t).experiments, lang)
		if err != nil {
			t.Fatal(err)
		}
		language := texts.New(lang, own+texts.File(lang))
		if a, b := keys(texts.English, `(x\.\S+)`), keys(lang, `(x\.\S+)`); !slices.Equal(a, b) {
			t.Errorf("%s.txt has the keys\n%v\nand en.txt\n%v", lang, b, a)
		}
		for _, english := range needed {
			if language.Say(english) == english && !untranslated.MatchString(english) {
				t.Errorf("%s.txt lacks: %q = ", lang, english)
			}
		}
		for _, english := range keys(lang, `"(.*)"`) {
			if !slices.Contains(needed, english) {
				t.Errorf("%s.txt: nothing says %q any more", lang, english)
			}
		}
	}
}

// speaker matches the functions whose first argument is shown to readers.
var speaker = regexp.MustCompile(`^(Say|Errorf|Format|New|addColumn|addStatistic|addPercentile|describe|attributes)$`)

// sentencesIn returns the texts for readers in a package: arguments of speakers, and all whole sentences.
func sentencesIn(t *testing.T, dir string) (all []string) {
	names, _ := stray.Glob(dir + "/*.go")
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		literal := func(n ast.Node) (text string) {
			if l, ok := n.(*ast.BasicLit); ok && l.Kind == token.STRING {
				text, _ = strconv.Unquote(l.Value)
			}
			return text
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if text := literal(n); strings.HasSuffix(text, ".") && strings.Contains(text, " ") {
				all = append(all, text)
			}
			if call, ok := n.(*ast.CallExpr); ok && len(call.Args) > 0 {
				function := call.Fun
				if qualified, ok := function.(*ast.SelectorExpr); ok {
					function = qualified.Sel
				}
				if id, ok := function.(*ast.Ident); ok && speaker.MatchString(id.Name) {
					all = append(all, literal(call.Args[0]))
				}
			}
			return true
		})
	}
	return all
}
