package sitegen

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/spec"
	"parley/web/texts"
)

// publishedItems returns everything that the library can list, in the form "lesson: leader-crash".
func publishedItems(t *testing.T) (all []string) {
	t.Helper()
	c := published(t)
	for _, l := range c.parseCourse(texts.English) {
		if l.IsChallenge {
			all = append(all, "challenge: "+l.Name)
		} else {
			all = append(all, "lesson: "+l.Name)
		}
	}
	for _, q := range c.Questions {
		all = append(all, "question: "+q.Name)
	}
	for _, name := range menuExperiments {
		all = append(all, "experiment: "+name)
	}
	for _, p := range papers {
		all = append(all, "experiment: "+p.Name)
	}
	return append(all, "article: write-it-in-go")
}

func TestEverythingHasATopic(t *testing.T) {
	all := publishedItems(t)
	var listed []string
	for _, code := range texts.Codes() {
		topics, err := parseTopics(published(t).topicsText, code)
		if err != nil {
			t.Fatal(err)
		}
		listed = nil
		for _, topic := range topics {
			if topic.Title == "" {
				t.Errorf("the topic %s has no line %s:", topic.Name, code)
			}
			for kind, names := range topic.namesByKind {
				for _, name := range names {
					listed = append(listed, kind+": "+name)
				}
			}
		}
	}
	for _, name := range all {
		if !slices.Contains(listed, name) {
			t.Errorf("no topic in content/topics.txt has %q", name)
		}
	}
	for _, name := range listed {
		if !slices.Contains(all, name) {
			t.Errorf("content/topics.txt has %q, which does not exist", name)
		}
	}
}

// glossaryIn returns a builder that has made the glossary of a language.
func glossaryIn(t *testing.T, code string) *builder {
	t.Helper()
	b, err := builder{Content: new(Content), files: map[string][]byte{}}.inLanguage(code)
	if err == nil {
		err = b.addGlossary()
	}
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestGlossaryJoinsTheWordsOfThePapers(t *testing.T) {
	b := glossaryIn(t, texts.English)
	for concept, want := range map[string][2]string{
		spec.ConceptTerm:    {"term", "ballot"},
		spec.ConceptAsk:     {"RequestVote", "prepare (1a)"},
		spec.ConceptPropose: {"AppendEntries", "accept (2a)"},
	} {
		if words := b.conceptTerm(concept).Words; words[0].Name != want[0] || words[1].Name != want[1] {
			t.Errorf("%s: got %+v, want %q first", concept, words, want)
		}
	}
	for _, concept := range spec.Concepts {
		if b.conceptTerm(concept).Title == "" {
			t.Errorf("no algorithm has a word for %s", concept)
		}
	}
	for _, a := range catalog.Algorithms() { // otherwise a word would be missing silently
		seen := map[string]bool{}
		for _, w := range a.Protocol.Glossary {
			if !slices.Contains(spec.Concepts[:], w.Concept) || seen[w.Concept] {
				t.Errorf("%s: the concept %q is unknown, or has two words", a.Protocol.Name, w.Concept)
			}
			seen[w.Concept] = true
		}
	}
}

func TestTermsLinkToTheGlossary(t *testing.T) {
	b := glossaryIn(t, texts.English)
	got := string(b.withTerms("A **Majority** determines it, and a majority is <enough>."))
	want := `A <span class="bold"><a class="term" href="/learn/glossary#quorum">Majority</a></span> determines it, and a majority is &lt;enough&gt;.`
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if got := b.termsFile("The **followers** are **not** in this **ballot**."); got != "follower followers\nterm ballot\n" {
		t.Errorf("the terms of a lesson are %q", got)
	}
	if got := string(glossaryIn(t, "zh").withTerms("进入新的任期。")); !strings.Contains(got, `href="/learn/zh/glossary#term">任期</a>`) {
		t.Errorf("the Chinese text is %s", got)
	}
}
