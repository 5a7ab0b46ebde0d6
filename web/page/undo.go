package page

import (
	"slices"

	"parley/consensus"
	"parley/web/player"
	"parley/web/share"
	"parley/web/texts"
)

// version is a snapshot of the open run, or of both runs of a comparison.
type version struct {
	scripts        []string      // one for each side
	beforeSwitches []string      // the value of Replay.beforeSwitches
	at             *player.Goal  // the moment that was shown
	origin         *share.Origin // what the run was opened from
	branch         branchID
	lastAct        string // describes its last action
}

// branchID names a branch of a run. A new branch begins when the visitor goes back and does something else.
type branchID struct {
	tips   *[]version // the latest version of each branch, shared by all versions of a run; nil: nothing was kept yet
	number int        // the index into tips
}

// history has the versions that Undo and Redo lead to.
type history struct {
	past   []version // the versions before each act, the latest last
	undone []version // the versions that Redo restores, the latest last
	branch branchID  // the branch of the open run
}

const (
	undoMax     = 32 // the number of acts that can be undone
	branchesMax = 32 // the number of branches of one run; further acts continue the last branch
)

// add adds the version that an act is about to leave. Acts that begin from the same recording are undone together.
func (h *history) add(left version) {
	if n := len(h.past); n > 0 && len(h.undone) == 0 && slices.Equal(h.past[n-1].scripts, left.scripts) {
		return
	}
	h.past, h.undone = append(h.past, left), nil
	h.past = slices.Delete(h.past, 0, max(0, len(h.past)-undoMax))
}

// fork begins a new branch. The caller must have called keepTip.
func (h *history) fork() {
	if tips := h.branch.tips; len(*tips) < branchesMax {
		*tips = append(*tips, version{})
	}
	h.branch.number = len(*h.branch.tips) - 1
}

// tip returns the latest version of the branch that is open: the one that is shown, unless later acts were undone.
func (h *history) tip(shown version) version {
	kept := (*h.branch.tips)[h.branch.number]
	if len(h.undone) == 0 || kept.at == nil || slices.Equal(kept.scripts, shown.scripts) {
		return shown
	}
	return kept
}

// keepTip stores the latest version of the open branch, before the run changes. It returns the version that is shown.
func (p *Page) keepTip() (shown version) {
	h, shown := &p.history, p.shownVersion()
	(*h.branch.tips)[h.branch.number] = h.tip(shown)
	return shown
}

// rememberAct stores the current version, so that the next act can be undone. After Undo, the act begins a new branch.
func (p *Page) rememberAct() {
	if !p.isUndoable() {
		return
	}
	h, shown := &p.history, p.keepTip()
	if !slices.Equal(h.tip(shown).scripts, shown.scripts) {
		h.fork()
	}
	h.add(shown)
}

// forkAt is called when an act at a moment has become part of the recording. It reports whether the act has changed the
// past. In that case, the run that the visitor has seen remains as a branch.
func (p *Page) forkAt(at consensus.Time) bool {
	h := &p.history
	if len(h.past) == 0 || at >= min(h.past[len(h.past)-1].at.Frontier, p.Player.Frontier) {
		return false
	}
	if h.past[len(h.past)-1].branch == h.branch {
		h.fork()
	}
	return true
}

// rememberRun adds the run that is shown to the undo history, before another run is opened.
func (p *Page) rememberRun() {
	if p.isUndoable() {
		p.history.add(p.keepTip())
	}
	p.history.branch = branchID{}
}

// isUndoable reports whether Undo can return to the run that is shown. It cannot return to the run of a room, or to a
// trace from a file.
func (p *Page) isUndoable() bool { return !p.Player.Sides[0].Traced && p.Traits().Own }

// shownVersion returns the runs that are open, at the moment that is shown.
func (p *Page) shownVersion() version {
	if p.history.branch.tips == nil {
		p.history.branch.tips = &[]version{{}}
	}
	lastAct := p.Player.Sides[0].Run.LastAct(p.Player.Frontier)
	return version{p.scripts(), p.Replay.beforeSwitches, p.Player.CurrentGoal(false), p.Share.Origin, p.history.branch, lastAct}
}

// scripts returns the recording of each side.
func (p *Page) scripts() (all []string) {
	for _, s := range p.Player.Sides {
		all = append(all, s.Script)
	}
	return all
}

// CanUndo reports whether there is an act to undo.
func (p *Page) CanUndo() bool { return len(p.history.past) > 0 && p.Player.Phase == player.Running }

// CanRedo reports whether there is an act that was undone.
func (p *Page) CanRedo() bool { return len(p.history.undone) > 0 && p.Player.Phase == player.Running }

// Undo goes back to the run as it was before the last act, at the moment it was done.
func (p *Page) Undo() {
	if p.CanUndo() {
		p.openLast(&p.history.past, &p.history.undone)
	}
}

// Redo goes to the run as it was before the last Undo.
func (p *Page) Redo() {
	if p.CanRedo() {
		p.openLast(&p.history.undone, &p.history.past)
	}
}

// openLast takes the last version out of one list and opens it. The one that was open goes into the other list.
func (p *Page) openLast(from, to *[]version) {
	v, shown := (*from)[len(*from)-1], p.keepTip()
	*from = (*from)[:len(*from)-1]
	if !p.Player.Sides[0].Traced {
		*to = append(*to, shown)
	}
	p.openVersion(v)
}

// openVersion opens the runs of a version at its moment.
func (p *Page) openVersion(v version) {
	p.Player.Drop(player.NoticeFork, player.NoticeNote) // these notices are about the previous run
	p.Player.Goal, p.Share.Origin, p.history.branch = v.at, v.origin, v.branch
	p.openAll(v.scripts)
	p.Replay.beforeSwitches = v.beforeSwitches
}

// Branch is a branch of the run that is open.
type Branch struct {
	LastAct string         // its last action, with the time
	Until   consensus.Time // the latest moment that the visitor has seen
	Shown   bool
}

// HasBranches reports whether the run that is open has more than one branch.
func (p *Page) HasBranches() bool {
	tips := p.history.branch.tips
	return tips != nil && len(*tips) > 1 && p.isUndoable()
}

// Branches returns the branches of the run in the order in which they began; none if it has only one.
func (p *Page) Branches() (list []Branch) {
	if !p.HasBranches() {
		return nil
	}
	h := &p.history
	for i, v := range *h.branch.tips {
		if i == h.branch.number {
			v = h.tip(p.shownVersion())
		}
		list = append(list, Branch{v.lastAct, v.at.Frontier, i == h.branch.number})
	}
	return list
}

// OpenBranch shows the end of one of Branches. Undo leads back.
func (p *Page) OpenBranch(number int) {
	h := &p.history
	if p.Player.Phase != player.Running || number >= len(p.Branches()) {
		return
	}
	h.add(p.keepTip())
	v := (*h.branch.tips)[number]
	v.at = &player.Goal{Cursor: v.at.Frontier, Frontier: v.at.Frontier}
	p.openVersion(v)
}

// offerUndo shows a notice with a button that returns to the previous run.
func (p *Page) offerUndo(text string) {
	p.Player.Notify(player.Notice{Kind: player.NoticeFork, Text: text, Label: texts.Get("notice.back-to-run"), Do: p.Undo})
}
