package texts

import (
	"slices"
	"strings"
)

// Plural returns a sentence about several subjects. predicate is what follows the subject in the sentence about one of
// them: Plural("N1 and N2", "votes for N3.") is "N1 and N2 vote for N3."
func (l *Language) Plural(subjects, predicate string) string {
	if l.Code() != English {
		return subjects + " " + chinesePronouns.Replace(predicate)
	}
	if refusal, ok := pluralRefusal(predicate); ok {
		return subjects + " " + refusal
	}
	if reaction, ok := pluralReaction(predicate); ok {
		return subjects + " " + reaction
	}

	sentences := []string{predicate}
	if !strings.Contains(predicate, "“") {
		sentences = strings.Split(predicate, ". It ")
	}
	plural := make([]string, len(sentences))
	for i, sentence := range sentences {
		words := strings.Split(sentence, " ")
		verb := 0
		if len(words) > 1 && slices.Contains([]string{"now", "already", "also", "still", "again"}, words[0]) {
			verb = 1
		}
		quotesIts := strings.Contains(sentence, "“") && slices.Contains(words, "its") // quoted text must not change
		if !strings.HasSuffix(words[verb], "s") || hasSecondClause(words) || quotesIts {
			return "Each of " + subjects + " " + strings.Join(sentences, ". Each ") // the singular is correct with any predicate
		}
		words[verb] = pluralVerb(words[verb])
		plural[i] = strings.ReplaceAll(strings.Join(words, " "), " its ", " their ")
	}
	return subjects + " " + strings.Join(plural, ". They ")
}

// pluralRefusal returns the plural of a negative predicate that is followed by a reason, since "Each of N1 and N2 does not
// vote" is not idiomatic. The reason stays singular.
func pluralRefusal(predicate string) (string, bool) {
	refusal, reason, hasReason := strings.Cut(predicate, ": ")
	words := strings.Split(refusal, " ")
	if !hasReason || hasSecondClause(words) || words[0] != "cannot" && slices.Index(words, "not") != 1 {
		return "", false
	}
	switch pronoun, rest, _ := strings.Cut(reason, " "); {
	case strings.Contains(refusal, "“"): // quoted text must not change
		return "", false
	case pronoun == "it":
		reason = "each " + rest
	case pronoun == "its":
		reason = "each one's " + rest
	case hasSecondClause(strings.Split(reason, " ")):
		reason = "for each, " + reason
	default:
		return "", false
	}
	words[0] = pluralVerb(words[0])
	return strings.ReplaceAll(strings.Join(words, " "), " its ", " their ") + ": " + reason, true
}

// pluralReaction returns the plural of a predicate that says what has happened to the subject, and then what it does. The
// past tense has no number, and the rest stays singular: "timed out: each starts an election."
func pluralReaction(predicate string) (string, bool) {
	for _, joint := range [...]struct{ singular, plural string }{{": it ", ": each "}, {". It ", ". Each "}} {
		cause, reaction, hasReaction := strings.Cut(predicate, joint.singular)
		words := strings.Split(cause, " ")
		isPast := strings.HasSuffix(words[0], "ed")
		hasNumber := hasSecondClause(words) || slices.Contains(words, "its")
		if hasReaction && isPast && !hasNumber && !strings.Contains(cause, "“") {
			return cause + joint.plural + reaction, true
		}
	}
	return "", false
}

// hasSecondClause reports whether an English predicate may refer to its subject again, with a pronoun or a second verb.
func hasSecondClause(words []string) bool {
	for i, word := range words {
		next := words[i+1 : min(len(words), i+3)]
		switch word {
		case "It", "itself", "itself.", "itself:":
			return true
		case "it":
			if isObject := len(next) > 0 && (next[0] == "in" || next[0] == "to"); !isObject {
				return true
			}
		case "and", "but":
			if slices.ContainsFunc(next, func(w string) bool { return strings.HasSuffix(strings.TrimRight(w, ".,:"), "s") }) {
				return true
			}
		}
	}
	return false
}

// chinesePronouns makes the subject of a later clause plural. Chinese verbs have no number.
var chinesePronouns = strings.NewReplacer("：它们", "：它们", "：它", "：它们", "。它们", "。它们", "。它", "。它们")

// pluralVerb turns the third person singular of an English verb into the plural.
func pluralVerb(verb string) string {
	switch verb {
	case "is":
		return "are"
	case "was":
		return "were"
	case "has":
		return "have"
	case "lies":
		return "lie"
	}
	if stem, ok := strings.CutSuffix(verb, "ies"); ok {
		return stem + "y"
	}
	for _, ending := range []string{"oes", "sses", "shes", "ches", "xes"} {
		if strings.HasSuffix(verb, ending) {
			return strings.TrimSuffix(verb, "es")
		}
	}
	return strings.TrimSuffix(verb, "s")
}
