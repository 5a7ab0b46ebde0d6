package player

import (
	"slices"

	"parley/consensus"
)

// NoticeKind is what a notice is about.
type NoticeKind uint8

// The kinds of notices.
const (
	NoticeInfo  NoticeKind = iota // information
	NoticeFork                    // the run was changed in the past, or replaced
	NoticeError                   // something could not be done
)

// Notice is a message that is shown over the scene for a few seconds, or until it is dismissed or no longer true. If it
// has a button, Label is its text and OnClick is its action.
type Notice struct {
	Kind      NoticeKind
	Text      string
	Label     string
	OnClick   func()
	IsHovered bool // the pointer is on it, so it does not age
	Stays     bool // it never expires

	age consensus.Duration // how long it has been shown, in real time
}

// How long a notice is shown, in real time. Errors and notices with a button have the long lifetime.
const (
	NoticeLifetime     = 6 * consensus.Second
	NoticeLifetimeLong = 12 * consensus.Second
)

// Notices are the notices that are shown, and the latest announcement for a screen reader.
type Notices struct {
	List         []Notice
	Unsaved      Unsaved
	Announcement string
	OnFail       func(text string) // is called with the text of each NoticeError; may be nil
}

// Notify shows a notice in place of the one of the same kind.
func (ns *Notices) Notify(n Notice) {
	ns.DropNotices(n.Kind)
	ns.List = append(ns.List, n)
	ns.Announcement = n.Text
	if n.Kind == NoticeError && ns.OnFail != nil {
		ns.OnFail(n.Text)
	}
}

// Fail shows a notice that explains why something could not be done.
func (ns *Notices) Fail(text string) { ns.Notify(Notice{Kind: NoticeError, Text: text}) }

// ClearNotices removes all notices.
func (ns *Notices) ClearNotices() { ns.List = nil }

// DropNotices removes the notices of some kinds.
func (ns *Notices) DropNotices(kinds ...NoticeKind) {
	ns.List = slices.DeleteFunc(ns.List, func(n Notice) bool { return slices.Contains(kinds, n.Kind) })
}

// AgeNotices adds elapsed real time to the age of the notices, and removes those that were shown long enough.
func (p *Player) AgeNotices(elapsed consensus.Duration) {
	p.List = slices.DeleteFunc(p.List, func(n Notice) bool { return n.age >= n.lifetime() })
	for i := range p.List {
		if n := &p.List[i]; n.isAging() {
			n.age += elapsed
		}
	}
}

func (n *Notice) isAging() bool { return !n.IsHovered && !n.Stays }

// lifetime returns how long the notice is shown, in real time.
func (n *Notice) lifetime() consensus.Duration {
	if n.Kind == NoticeError || n.Label != "" {
		return NoticeLifetimeLong
	}
	return NoticeLifetime
}

// HasExpiringNotice reports whether a notice will disappear by itself.
func (ns *Notices) HasExpiringNotice() bool {
	return slices.ContainsFunc(ns.List, func(n Notice) bool { return n.isAging() })
}

// SetHovered sets whether the pointer is on notice i.
func (ns *Notices) SetHovered(i int, hovered bool) {
	if i < len(ns.List) {
		ns.List[i].IsHovered = hovered
	}
}

// Dismiss removes notice i.
func (ns *Notices) Dismiss(i int) {
	if i >= 0 && i < len(ns.List) {
		ns.List = slices.Delete(ns.List, i, i+1)
	}
}
