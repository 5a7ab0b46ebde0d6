package player

import (
	"slices"

	"parley/consensus"
)

// NoticeKind says what a notice is about.
type NoticeKind uint8

// The kinds of notices.
const (
	NoticeNote  NoticeKind = iota // information
	NoticeFork                    // the past was changed
	NoticeWrong                   // something could not be done
)

// Notice is a message that is shown over the scene for a few seconds, or until it is dismissed or no longer true. If it
// has a button, Label is its text and Do is its action.
type Notice struct {
	Kind  NoticeKind
	Text  string
	Label string
	Do    func()
	Held  bool // the pointer is on it, so it stays

	age consensus.Duration // how long it has been shown, in real time
}

// How long a notice is shown, in real time. Errors and notices with a button stay for NoticeLong.
const (
	NoticeTime = 6 * consensus.Second
	NoticeLong = 12 * consensus.Second
)

// Notices are the notices that are shown, and the latest announcement for a screen reader.
type Notices struct {
	List   []Notice
	Spoken string
	OnFail func(text string) // is called with the text of each NoticeWrong; may be nil
}

// Notify shows a notice in place of the one of the same kind.
func (l *Notices) Notify(n Notice) {
	l.Drop(n.Kind)
	l.List = append(l.List, n)
	l.Spoken = n.Text
	if n.Kind == NoticeWrong && l.OnFail != nil {
		l.OnFail(n.Text)
	}
}

// Fail shows a notice that says why something could not be done.
func (l *Notices) Fail(text string) { l.Notify(Notice{Kind: NoticeWrong, Text: text}) }

// Drop removes the notices of some kinds.
func (l *Notices) Drop(kinds ...NoticeKind) {
	l.List = slices.DeleteFunc(l.List, func(n Notice) bool { return slices.Contains(kinds, n.Kind) })
}

// Fade lets real time pass for the notices, and removes those that were shown long enough.
func (p *Player) Fade(real consensus.Duration) {
	all := len(p.List)
	p.List = slices.DeleteFunc(p.List, func(n Notice) bool { return n.age >= n.lifetime() })
	for i := range p.List {
		if n := &p.List[i]; !n.Held {
			n.age += real
		}
	}
	p.Changed = p.Changed || len(p.List) < all
}

// lifetime returns how long the notice is shown, in real time.
func (n *Notice) lifetime() consensus.Duration {
	if n.Kind == NoticeWrong || n.Label != "" {
		return NoticeLong
	}
	return NoticeTime
}

// Fades reports whether a notice will disappear by itself.
func (l *Notices) Fades() bool {
	return slices.ContainsFunc(l.List, func(n Notice) bool { return !n.Held })
}

// Hold keeps notice i open while the pointer is on it.
func (l *Notices) Hold(i int, on bool) {
	if i < len(l.List) {
		l.List[i].Held = on
	}
}

// Dismiss removes notice i.
func (l *Notices) Dismiss(i int) {
	if i >= 0 && i < len(l.List) {
		l.List = slices.Delete(l.List, i, i+1)
	}
}
