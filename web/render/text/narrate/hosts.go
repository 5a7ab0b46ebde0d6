package narrate

import (
	"strings"

	"parley/consensus"
	"parley/web/render/model/view"
)

// withHosts adds its host to the first mention of each node in one of our own sentences. Users' text is in quotes there, and stays
// as it is. So does a name that is a part of another word, as in the ballot 2.N3.
func withHosts(run *view.Run, sentence string) string {
	var text strings.Builder
	var named consensus.NodeSet
	isQuoted := false
	for sentence != "" {
		end := 0
		for end < len(sentence) && isInWord(sentence[end:]) {
			end++
		}
		word := sentence[:max(1, end)]
		isQuoted = strings.HasPrefix(sentence, "“") || isQuoted && !strings.HasPrefix(sentence, "”")
		sentence = sentence[len(word):]

		for _, id := range consensus.FirstNodes(len(run.Setup.Hosts)).Minus(named).Members() {
			if word == id.String() && !isQuoted {
				word = run.Setup.NameWithHost(id)
				named.Add(id)
				break
			}
		}
		text.WriteString(word)
	}
	return text.String()
}

// isInWord reports whether a text begins with an ASCII letter or digit, or with a point or a hyphen before one.
func isInWord(text string) bool {
	if len(text) > 1 && (text[0] == '.' || text[0] == '-') {
		text = text[1:]
	}
	b := text[0]
	return '0' <= b && b <= '9' || 'A' <= b && b <= 'Z' || 'a' <= b && b <= 'z'
}
