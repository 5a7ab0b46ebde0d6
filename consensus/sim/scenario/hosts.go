package scenario

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// reservedWords cannot name a host. Stored runs have hosts, so this list must not grow with the language.
const reservedWords = " at every until mark all leader next to via offset drift vote term ballot epoch current none open fenced" +
	" title figure engine machine nodes hosts clients names seed preset option off on stored log starts for" +
	" latency jitter loss copies reorder disk torn patience pace service cpu bandwidth contention" +
	" crash restart timeout request cut heal partition drop copy hold clock pause wake lie wipe add remove operator" +
	" deliver deliver-all manual automatic retry stop kill" +
	" honest two-faced vote-twice vote-all silent claim-term bluff forget invent "

// checkHosts returns an error unless each host has a name that can be taken for nothing else.
func (s *Setup) checkHosts() error {
	if len(s.Hosts) > consensus.NodesMax {
		return phrase.Errorf("a run can have {1} nodes, not {2}", rangeText(1, consensus.NodesMax), len(s.Hosts))
	}
	for i, name := range s.Hosts {
		if !isHostWord(name) {
			return phrase.Errorf("a host's name has up to {1} bytes of letters, digits, hyphens, dots and underscores, unlike {2}", NameMax, quote(name))
		}

		isSame := func(other string) bool { return strings.EqualFold(name, other) }
		if slices.ContainsFunc(s.Hosts[:i], isSame) || slices.ContainsFunc(s.ClientNames, isSame) || hasOtherMeaning(name) {
			return phrase.Errorf("the host {1} could be taken for another node, a client, a number or a keyword; choose another name", quote(name))
		}
	}
	return nil
}

// tierOrderText returns a phrase for fixed tiers: "controller (1), then brokers (1 or more)".
func tierOrderText(tiers []spec.Tier) string {
	first := &tiers[0]
	if len(tiers) == 1 {
		return phrase.Format("{1} (1 or more)", first.Plural)
	}
	return phrase.Format("{1} ({2}), then {3}", first.NameFor(first.Size), first.Size, tierOrderText(tiers[1:]))
}

func isHostWord(name string) bool {
	for i, c := range name {
		mayFollow := c == '-' || c == '.' || c == '_' || unicode.IsMark(c)
		if !unicode.IsLetter(c) && !unicode.IsNumber(c) && (i == 0 || !mayFollow) {
			return false
		}
	}
	return name != "" && len(name) <= NameMax
}

// hasOtherMeaning reports whether scripts or experiments read a word as something other than a host.
func hasOtherMeaning(word string) bool {
	word = strings.ToLower(word)
	_, err := ParseSpan(word)
	return err == nil || isUnsignedDecimal(word) || isNumbered(word, "n", "c", "follower", "region") ||
		strings.Contains(reservedWords, " "+word+" ")
}

// isNumbered reports whether a word is one of the prefixes, in any case, and a number.
func isNumbered(word string, prefixes ...string) bool {
	prefix := strings.TrimRight(word, decimalDigits)
	return prefix != word && slices.Contains(prefixes, strings.ToLower(prefix))
}

// remainingWords consumes the rest of the line, and returns its words. An empty rest gives one empty word.
func (s *scanner) remainingWords() []string {
	words := []string{s.next()}
	for s.rest != "" {
		words = append(words, s.next())
	}
	return words
}

// hostsOf returns the names in a script's line "hosts", which the settings above it may use too.
func hostsOf(lines []string) []string {
	for _, line := range lines {
		s := scanner{rest: trimLine(line)}
		switch s.next() {
		case "hosts":
			if hosts := s.remainingWords(); (&Setup{Hosts: hosts}).checkHosts() == nil {
				return hosts
			}
			return nil
		case "at":
			return nil
		}
	}
	return nil
}

// resolveHost returns "n3" for the name of the third host, and any other word as it is.
func (s *scanner) resolveHost(word string) string {
	if i := slices.IndexFunc(s.hosts, func(host string) bool { return strings.EqualFold(host, word) }); i >= 0 {
		return endpointName(consensus.NodeID(i + 1))
	}
	return word
}

// nextEndpoint consumes a node, a host or a client.
func (s *scanner) nextEndpoint() (consensus.NodeID, error) {
	word := s.next()
	id, err := parseEndpoint(s.resolveHost(word))
	if err != nil && len(s.hosts) > 0 && word != "" && word != leaderWord {
		err = phrase.Errorf("{1} is not a node or a client; the hosts are {2}", quote(word), strings.Join(s.hosts, ", "))
	}
	return id, err
}

// resolveOperands replaces the hosts in an operator's text, such as "add-voter db4, remove db1". Engines know only nodes.
func (s *scanner) resolveOperands(text string) string {
	operations := strings.Split(text, ",")
	for i, operation := range operations {
		name, operand := CutWord(operation)
		if node := s.resolveHost(operand); node != operand {
			operations[i] = operation[:strings.Index(operation, name)] + name + " " + node
		}
	}
	return strings.Join(operations, ",")
}

var errClientNames = errors.New("give each client a different name, one word that is no number and not like n1 or c1: names Alice Bob")

func (s *Setup) checkClientNames() error {
	for i, name := range s.ClientNames {
		isWord := name != "" && len(name) <= NameMax && isPrintableLine(name) && !strings.ContainsAny(name, " {}")
		if !isWord || isNumbered(name, "", "n", "c") || i >= consensus.ClientsMax || slices.Contains(s.ClientNames[:i], name) {
			return errClientNames
		}
	}
	return nil
}
