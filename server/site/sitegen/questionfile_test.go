package sitegen

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestQuestionsAsTyped(t *testing.T) {
	const text = "question 1 learning\n=== run.txt\nnodes 3\nseed 2\n=== more.txt\n- nodes 3\n+ nodes 5\n=== en.txt\nwords: size\n"
	want := parseQuestion("size", text)
	for _, change := range [][2]string{{"\n", "\r"}, {"\n", "\r\n"}, {" ", "\t"}, {" ", "\u00a0"}, {"- nodes ", "-  nodes\t"}} {
		got := parseQuestion("size", strings.ReplaceAll(text, change[0], change[1]))
		variant := strings.Join(strings.Fields(got.Parts["more.txt"]), " ")
		if got.mistakes != nil || variant != "seed 2 nodes 5" ||
			!reflect.DeepEqual(got.firstLineByPart, want.firstLineByPart) || !reflect.DeepEqual(got.notesByLanguage, want.notesByLanguage) {
			t.Errorf("with %q: got %+v", change[1], got)
		}
	}
}

func TestQuestionWithTooManyParts(t *testing.T) {
	q := parseQuestion("many", strings.Repeat("=== run.txt\n", 1000))
	if len(q.mistakes) != 1 || !strings.Contains(q.mistakes[0].Why, "at most 50 parts") {
		t.Errorf("the mistakes are %v", q.mistakes)
	}
}

// The time should grow tenfold from one size to the next.
func BenchmarkQuestionWithManyMistakes(b *testing.B) {
	for _, count := range []int{2000, 20000} {
		text := "=== run.txt\n" + strings.Repeat("nodes 3\n", count) + "=== more.txt\n" + strings.Repeat("- nodes 4\n", count)
		b.Run(fmt.Sprint(count), func(b *testing.B) {
			for b.Loop() {
				parseQuestion("many", text)
			}
		})
	}
}
