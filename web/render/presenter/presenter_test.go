package presenter_test

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/presenter/standard"
)

func TestIntroductionsKnowTheTiers(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		if got := presenter.IntroductionOf(a.Protocol.Name).HasTiers; got != a.Protocol.HasFixedTiers() {
			t.Errorf("%s: HasTiers is %t, unlike its protocol", a.Protocol.Name, got)
		}
	}
}

func TestLookalikesGetTheStandardPresenter(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		renamed := *a.Protocol
		renamed.Name = "newcomer"
		if p := presenter.For(&renamed); p != (standard.Presenter{}) {
			t.Errorf("an algorithm with the properties of %s gets a %T", a.Protocol.Name, p)
		}
		if p := presenter.For(&spec.Protocol{Name: a.Protocol.Name}); a.Protocol.HasFixedTiers() && p != (standard.Presenter{}) {
			t.Errorf("%s without its tiers gets a %T", a.Protocol.Name, p)
		}
	}
}

func TestAForkLeavesNothingOfTheOldBranch(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		script := "engine " + a.Protocol.Name + "\npace 20/s\nat 600ms crash n2\nat 600ms crash n4\n"
		forked := viewtest.Open(t, script).Until(2 * consensus.Second).Run
		fresh := viewtest.Open(t, script).Until(500 * consensus.Millisecond).Run
		last := fresh.Len() - 1
		if err := forked.AddEvents(uint32(last), []trace.Event{*fresh.Event(last)}, 0, nil); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(forked.Presenter, fresh.Presenter) {
			t.Errorf("%s: the presenter differs from one that never saw the old branch", a.Protocol.Name)
		}
	}
}
