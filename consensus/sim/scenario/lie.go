package scenario

import (
	"errors"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// NewByzantine returns the action that makes a node lie to the nodes in audience. An empty audience means everybody, or for
// spec.TwoFaced half of the honest nodes.
func NewByzantine(node consensus.NodeID, lie spec.Lie, audience consensus.NodeSet) Action {
	a := Action{Kind: Byzantine, Node: node, Value: int64(lie)}
	if audience.Len() > 0 {
		a.Groups = []consensus.NodeSet{audience}
	}
	return a
}

// ParseLie returns the lie with the given name. The error lists all names.
func ParseLie(name string) (spec.Lie, error) {
	i := slices.Index(spec.LieNames[:], name)
	if i < 0 {
		return 0, phrase.Errorf("unknown lie {1}; the lies are {2}", quote(name), strings.Join(spec.LieNames[:], ", "))
	}
	return spec.Lie(i), nil
}

func (a *Action) parseLie(name string) error {
	lie, err := ParseLie(name)
	a.Value = int64(lie)
	return err
}

var errAudienceSyntax = errors.New("write a lie as lie n1 silent, or list the nodes it is told to: lie n1 silent to n2 n3")

// parseAudience reads the nodes that receive the lie, if the line names any.
func (a *Action) parseAudience(s *scanner) error {
	if s.rest == "" {
		return nil
	}
	if s.next() != "to" || a.parseGroups(s) != nil {
		return errAudienceSyntax
	}
	return nil
}

// checkAudience returns an error unless the audience is empty or one group of other nodes.
func (a *Action) checkAudience(setup *Setup) error {
	switch {
	case len(a.Groups) == 0:
		return nil
	case spec.Lie(a.Value) == spec.Invent:
		return errors.New("fabricated responses go to clients; leave out the nodes")
	case len(a.Groups) > 1 || a.Groups[0].Has(a.Node):
		return errAudienceSyntax
	}
	return a.checkGroups(setup)
}
