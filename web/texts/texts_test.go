package texts

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/phrase"
	"parley/internal/stray"
)

func TestFill(t *testing.T) {
	for _, c := range []struct {
		text string
		args []string
		want string
	}{
		{"{node} leads.", []string{"node", "N1"}, "N1 leads."},
		{"{a}{b}{a}", []string{"a", "1", "b", "2"}, "121"},
		{"{a} and {c}", []string{"a", "{c}", "c", "{a}"}, "{c} and {a}"},
		{"{a}", nil, "{a}"},
		{"{a} {b}", []string{"a", "1"}, "1 {b}"},
		{"} {a", []string{"a", "1"}, "} {a"},
		{"", []string{"a", "1"}, ""},
		{"{a}", []string{"a"}, "{a}"},
		{"由 {a} 发送 {b} 到 {a}。", []string{"a", "N1", "b", "心跳"}, "由 N1 发送心跳到 N1。"},
		{"{a}{b}，{a}", []string{"a", "N1", "b", " （同意）"}, "N1（同意），N1"},
	} {
		if got := Fill(c.text, c.args...); got != c.want {
			t.Errorf("%q with %q is %q, want %q", c.text, c.args, got, c.want)
		}
	}
}

func TestParse(t *testing.T) {
	texts, bad := parse("# said to people\n\na.b = x = y \n  c-1 = {n} \r\nno text\nA.b = capitals\na.b = twice\n.a = dot\nempty = \n")
	if texts["a.b"] != "x = y" || texts["c-1"] != "{n}" || len(texts) != 2 {
		t.Errorf("texts are %q", texts)
	}
	if want := []int{5, 6, 7, 8, 9}; !slices.Equal(bad, want) {
		t.Errorf("bad lines are %v, want %v", bad, want)
	}
}

func language(file string) *Language { return New("xx", Pack(file, "")) }

func TestGetAndCount(t *testing.T) {
	l := language("word.on = an\nrule.test.says = eigenes\nevent.begin.2 = zwei\nevent.begin.n = {n} Knoten\n")
	if l.Get("word.on") != "an" || l.Or("rule.test.says", "own") != "eigenes" || l.Or("rule.test.without", "{a}", "a", "own") != "own" {
		t.Error("a text is not that of the language")
	}
	if l.Count("event.begin", 2) != "zwei" || l.Count("event.begin", 3) != "3 Knoten" || l.Count("event.begin", 1) != "1 Knoten" {
		t.Error("numbers are not counted as the language does")
	}
	if got := l.Get("no.such-key"); got != "‹no.such-key›" {
		t.Errorf("an unknown key is %q", got)
	}
}

func TestItems(t *testing.T) {
	l := language("x = heading\nx.z = last\nx.a = first\ny.b = other\n")
	if got, want := l.Items("x"), []string{"first", "last"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestVariants(t *testing.T) {
	plain, isOn := language("a = a\nb = b\nc = c\nx.a = xa\ny.a = ya\ny.b = yb\n"), false
	l := plain.WithVariants([]Variant{{Prefix: "x.", Applies: func() bool { return isOn }}, {Prefix: "y."}})
	expect := func(l *Language, want string) {
		t.Helper()
		if got := l.Get("a") + " " + l.Get("b") + " " + l.Get("c"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect(l, "ya yb c")
	isOn = true
	expect(l, "xa yb c")
	expect(plain, "a b c")
	expect(l.WithVariants(nil), "a b c")
}

func TestSentence(t *testing.T) {
	l := language(`"leader" = 领导者
"{1} is down" = {1} 已停机
"line {1}: {2}" = 第 {1} 行：{2}
"the {1} of {2}" = {2} 的{1}
`)
	down := phrase.Errorf("{1} is down", "N3")
	for _, c := range [][2]string{
		{"leader", "领导者"},
		{"follower", "follower"},
		{"N3 is down", "N3 is down"}, // it is no phrase with a value
		{phrase.Of(down), "N3 已停机"},
		{phrase.Format("line {1}: {2}", 3, down), "第 3 行：N3 已停机"},
		{phrase.Format("the {1} of {2}", "leader", "{1} of N2"), "{1} of N2 的领导者"},
		{phrase.Format("new: {1}", down), "new: N3 已停机"},
		{"", ""},
	} {
		if got := l.Sentence(c[0]); got != c[1] {
			t.Errorf("%q is %q, want %q", c[0], got, c[1])
		}
	}
}

func TestNestedPhrasesStaySmall(t *testing.T) {
	l := language(`"{1} votes" = {1} 投票给 {1}` + "\n")
	for _, format := range []string{"{1} votes", "{1}{1}"} {
		nested := "N1"
		for range 18 {
			nested = phrase.Format(format, nested)
		}
		if got := l.Sentence(nested); len(got) > 20*len(nested) {
			t.Errorf("%d bytes of %q become %d", len(nested), format, len(got))
		}
	}
}

// Each level of a phrase reads its whole text again. So only a few levels are translated.
func TestDeepPhrasesStayEnglish(t *testing.T) {
	l := language(`"not {1}" = 非{1}` + "\n")
	nested := "N1"
	for range nestingMax + 3 {
		nested = phrase.Format("not {1}", nested)
	}
	if got, want := l.Sentence(nested), strings.Repeat("非", nestingMax+1)+"not not N1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// On the server, a call in the language of the page would put English words into a Chinese picture.
func TestSharedCodeTakesItsLanguageAsAValue(t *testing.T) {
	pageCall := regexp.MustCompile(`\btexts\.(Page|Get|Or|Count|Join|Clauses|Say|Sentence|Error)\b`)
	for _, dir := range strings.Fields("../render/model/view ../render/text/wording ../render/text/narrate ../render/text/inspect ../render/text/metrics ../render/model/playback ../render/text/forms ../render/picture/scene ../render/picture ../render/text/shape ../render/picture/ring ../render/picture/cluster ../render/picture/rows ../render/picture/logs ../render/picture/timeline ../render/picture/scrubber ../render/presenter/* ../render/export ../render/picture/plot ../lesson ../lesson/walkthrough ../../server/*/*") {
		files, _ := stray.Glob(dir + "/*.go")
		if len(files) == 0 {
			t.Errorf("%s has no Go files", dir)
		}
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if call := pageCall.Find(source); call != nil && !strings.HasSuffix(file, "_js.go") && !strings.HasSuffix(file, "_test.go") {
				t.Errorf("%s uses %s; use the methods of a *Language, such as view.Run.Lang", file, call)
			}
		}
	}
}

func TestTranslate(t *testing.T) {
	for accepted, want := range map[string]string{
		"zh-CN,zh;q=0.9,en;q=0.8": "zh", "en-US,en;q=0.9,zh;q=0.8": "en", "fr, zh": "zh", "": "en", "../en": "en", "*": "en",
	} {
		sentence, code := Translate(accepted, "there is no such room")
		if code != want || (code == "en") != (sentence == "there is no such room") {
			t.Errorf("%q gets %q in %q, want %q", accepted, sentence, code, want)
		}
	}
}

// What a language lacks is in English in the file that visitors get.
func TestFile(t *testing.T) {
	if english := File(English); !strings.Contains(english, "\nstatus.leads = ") || strings.Contains(english, "#") {
		t.Error("the English file lacks texts or has comments")
	}
	if File("tlh") != "" || File("../en") != "" {
		t.Error("there are texts of an unknown language")
	}
	for _, code := range Codes() {
		texts, bad := parse(File(code))
		for key := range read(t, English) {
			if texts[key] == "" && texts[strings.TrimSuffix(key, ".1")+".n"] == "" {
				t.Errorf("%s lacks %s", code, key)
			}
		}
		if len(bad) > 0 {
			t.Errorf("%s has bad lines: %v", code, bad)
		}
	}
}

// read returns the texts of a language, and fails for bad lines.
func read(t *testing.T, code string) map[string]string {
	b, err := os.ReadFile(code + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	texts, bad := parse(string(b))
	for _, n := range bad {
		t.Errorf("%s.txt:%d: no key, no text, or a key that was there before", code, n)
	}
	return texts
}

var placeholder = regexp.MustCompile(`\{[a-z0-9:…]+\}`)

func placeholders(text string) string {
	all := placeholder.FindAllString(text, -1)
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// A translation has the placeholders of its English text.
func TestTranslationsFitTheirKeys(t *testing.T) {
	english := read(t, English)
	for _, code := range Codes() {
		texts := read(t, code)
		for _, key := range slices.Sorted(maps.Keys(english)) {
			text, own := english[key], texts[key]
			if a, b := placeholders(text), placeholders(own); own != "" && a != b && !counted(key) {
				t.Errorf("%s.txt: %s has the placeholders %s, in English %s; correct or delete its line", code, key, b, a)
			}
		}
		for key := range texts {
			if english[key] == "" && !ofEngine(key) && !counted(key) {
				t.Errorf("%s.txt: the page never uses %s; delete its line", code, key)
			}
		}
	}
}

// counted reports whether a key is the form of a number, which may leave {n} out.
func counted(key string) bool {
	last := key[strings.LastIndexByte(key, '.')+1:]
	return strings.Trim(last, "0123456789") == ""
}

// ofEngine reports whether a key translates what an algorithm says about itself.
func ofEngine(key string) bool {
	for _, p := range []string{`"`, "rule.", "invariant.", "role.", "message.", "timer.", "option.", "code.", "detail.", "word.", "headline.", "dial."} {
		if strings.HasPrefix(key, p) {
			return true
		}
	}
	return false
}

var (
	// asked finds keys that the sources name completely.
	asked = regexp.MustCompile(`(?:\btexts\.|\bText\.|\b[lL]ang\.|\bl\.|\bt\.)(Get|Fill|Count)\(\s*"([a-z0-9-]+(?:\.[a-z0-9-]+)*)"`)
	// built finds keys that the sources build from a literal beginning.
	built = regexp.MustCompile(`["\x60]([a-z0-9-]+(?:\.[a-z0-9-]+)*\.)(?:"\s*\+|\$\{)`)
	// variant finds the prefixes of variants.
	variant = regexp.MustCompile(`\bPrefix: "([a-z]+\.)"`)
	// literal finds every literal that might be a key: tables of keys have them.
	literal = regexp.MustCompile(`["'\x60]([a-z0-9-]+(?:\.[a-z0-9-]+)+)["'\x60]`)
	// static finds the texts of pages before their program runs.
	static = regexp.MustCompile(`<[^>]* data-text="([^"]+)"[^>]*>([^<]*)`)
	// fields and groups of the inspector, whose names stand alone.
	named = regexp.MustCompile(`\bs\.(field|group)\("([a-z0-9-]+)"`)
)

// TestChineseBrackets finds Chinese words with the narrow brackets of English. Code and values keep theirs: (nil).
func TestChineseBrackets(t *testing.T) {
	narrow := regexp.MustCompile(`\p{Han} ?\([^)]*\)|^\(.*\p{Han}`)
	for key, text := range read(t, "zh") {
		for _, found := range narrow.FindAllString(text, -1) {
			if !strings.HasSuffix(found, "(nil)") {
				t.Errorf("%s: write %q with （）", key, found)
			}
		}
	}
}

// TestEveryKeyIsThereAndUsed compares the catalog with the sources of the page: no key is
// missing, and none is unused.
func TestEveryKeyIsThereAndUsed(t *testing.T) {
	used, texts := map[string]bool{}, read(t, English)
	variants := map[string]bool{}
	var prefixes []string
	look := func(path string, d fs.DirEntry, err error) error {
		if err != nil || stray.Is(path) {
			return err
		}
		ext := filepath.Ext(path)
		if d.IsDir() || ext != ".go" && ext != ".vugu" && ext != ".html" && ext != ".js" || strings.HasSuffix(path, "_test.go") || strings.HasSuffix(path, "_gen.go") {
			return nil
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		src := string(b)
		for _, m := range asked.FindAllStringSubmatch(src, -1) {
			key, forms := m[2], []string{m[2]}
			if m[1] == "Count" {
				forms = []string{key + ".n"}
			}
			for _, k := range forms {
				used[k] = true
				if _, ok := texts[k]; !ok && !strings.HasPrefix(k, "q.") && !strings.HasPrefix(k, "site.") { // server/site/sitegen has those
					t.Errorf("%s asks for %q, which en.txt does not have", path, k)
				}
			}
		}
		for _, m := range named.FindAllStringSubmatch(src, -1) {
			key := m[1] + "." + m[2]
			used[key] = true
			if _, ok := texts[key]; !ok {
				t.Errorf("%s asks for %q, which en.txt does not have", path, key)
			}
		}
		for _, m := range built.FindAllStringSubmatch(src, -1) {
			prefixes = append(prefixes, m[1])
		}
		for _, m := range variant.FindAllStringSubmatch(src, -1) {
			variants[m[1]] = true
		}
		for _, m := range literal.FindAllStringSubmatch(src, -1) {
			used[m[1]] = true
		}
		for _, m := range static.FindAllStringSubmatch(src, -1) {
			if m[2] != texts[m[1]] && m[2] != `${sentences["`+m[1]+`"]}` { // A script may look the text up.
				t.Errorf("%s says %q before its program runs, and then %q", path, m[2], texts[m[1]])
			}
		}
		return nil
	}
	if err := errors.Join(filepath.WalkDir("..", look), filepath.WalkDir("../../index.html", look), filepath.WalkDir("../../server/site/sitegen", look)); err != nil {
		t.Fatal(err)
	}
	isUsed := func(key string) bool {
		base := key
		if i := strings.LastIndexByte(key, '.'); key[i+1:] == "n" || counted(key) {
			base = key[:i] // a form of a number
		}
		return used[key] || used[base] || used[base+".n"] || slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(key, p) }) || own(texts, key)
	}
	for key := range texts {
		first, rest, _ := strings.Cut(key, ".")
		isUsedAsVariant := variants[first+"."] && strings.Contains(rest, ".") && isUsed(rest)
		if !isUsed(key) && !isUsedAsVariant {
			t.Errorf("nothing on the page says %s", key)
		}
	}
}

// own reports whether a key is a protocol's name for a field or group that also has a general
// name.
func own(texts map[string]string, key string) bool {
	parts := strings.Split(key, ".")
	if len(parts) != 3 || parts[0] != "field" && parts[0] != "group" {
		return false
	}
	_, ok := texts[parts[0]+"."+parts[2]]
	return ok
}
