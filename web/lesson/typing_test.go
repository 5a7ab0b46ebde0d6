package lesson

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
)

func TestLessonsAsTyped(t *testing.T) {
	want, _ := Parse("sample", sample(), "en")
	for _, change := range [][2]string{{"\n", "\r"}, {"\n", "\r\n"}, {" ", "\t"}, {" ", "\u00a0"}, {"== ", "==\u00a0"}} {
		files := sample()
		for name, text := range files {
			if name == StepsFile || change[1] != "\u00a0" { // in prose, a no-break space is kept
				files[name] = strings.ReplaceAll(text, change[0], change[1])
			}
		}
		if got, mistakes := Parse("sample", files, "en"); mistakes != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("with %q, the lesson differs; mistakes: %v", change[1], mistakes)
		}
		if got := ScriptLength(strings.ReplaceAll("nodes 3\nfor 1s\n", change[0], change[1])); got != consensus.Second {
			t.Errorf("with %q, the run takes %v", change[1], got)
		}
	}
}

func TestFactsNameTheCause(t *testing.T) {
	for fact, want := range map[string]string{
		"n1 has “set x 1”":       "curly quotation marks",
		"c1 got “1”":             "curly quotation marks",
		`c1 got "1”`:             "curly quotation marks",
		"n1 is leader for 0,06s": "comma inside a number",
		"n1 is leader for 60":    `"60" is not a time`,
	} {
		if _, err := ParseFact(fact); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", fact, err, want)
		}
	}
	if _, err := ParseFact(`c1 got "“1,000”"`); err != nil {
		t.Error(err)
	}
}

// The time should grow tenfold from one size to the next.
func BenchmarkManyMistakes(b *testing.B) {
	for _, count := range []int{2000, 20000} {
		var steps, answers, texts strings.Builder
		for i := range count {
			fmt.Fprintf(&steps, "options o%d\ntell s%d\n", i, i)
			fmt.Fprintf(&answers, "wrong a%d\n", i)
			fmt.Fprintf(&texts, "- b%d: text\n", i)
		}
		files := Files{
			StepsFile: "lesson own\n" + steps.String() + "predict p\n" + answers.String(),
			"en.txt":  "== p\n" + texts.String(), "run.txt": texts.String(),
		}
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				Parse("many", files, "en")
			}
		})
	}
}
