package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/player"
	"parley/web/share"
	"parley/web/texts"
)

// roomAddress returns the address of a room on this site.
func roomAddress(id string) string { return "r/" + id }

// ownerKeyMark separates the address of a room from the owner's key.
const ownerKeyMark = "#owner="

// wallMark follows the address of a room in the tab that shows the wall.
const wallMark = "#wall"

// RoomOf returns the ID of the room in an address, or "" if the address is not that of a room.
func RoomOf(address string) string {
	id, ok := strings.CutPrefix(address, "r/")
	if !ok {
		return ""
	}
	id, _, _ = strings.Cut(id, "#")
	return id
}

// TakeOwnerKey stores the owner's key from the address of a room. It returns the address without the key, because the
// address bar may be visible in a lecture hall. It also notes whether the address is that of the room's wall.
func (p *Page) TakeOwnerKey(address string) string {
	p.opensAsWall = strings.HasSuffix(address, wallMark)
	room, key, ok := strings.Cut(address, ownerKeyMark)
	if id := RoomOf(room); ok && id != "" && key != "" && len(key) <= frame.TokenMax && !strings.ContainsAny(key, " \t\n") {
		live.KeepKey(p.storage, id, key)
		return room
	}
	return address
}

// StartWith notes the address with which the page was opened: the part of a link after #, or "". It is called before
// there is a worker. Without an address, the page continues the run that was kept for this tab (see HasNoAddress).
func (p *Page) StartWith(address string) {
	if id := RoomOf(address); id != "" {
		p.EnterRoom(id)
		return
	}
	if IsLesson(address) {
		p.EnterLesson(address)
		return
	}
	if IsTrace(address) {
		p.readTrace(address[len(traceAddress):])
		return
	}
	kept, changed := p.storage.Kept(share.KeptAddress), p.storage.Kept(share.KeptChanged) != ""
	if address == "" {
		if changed && kept != "" {
			p.Share.Origin = &share.Origin{Address: kept, Changed: true}
		}
		return
	}
	p.pendingOrigin = &share.Origin{Address: address}
	if address == kept && !changed && p.storage.Kept(keptScript) != "" { // a reload
		p.Player.Goal = p.keptGoal()
	}
}

// HasNoAddress reports whether the visitor's run has no address, because it is new or has been changed. The address bar
// must then be cleared.
func (p *Page) HasNoAddress() bool {
	showsServersTrace := p.Reading.address != "" && (p.Reading.Waiting || p.Side().Traced)
	if showsServersTrace || !p.showsOwnRun() || p.pendingOrigin != nil {
		return false
	}
	return p.Share.Origin == nil || p.Share.Origin.File || p.Share.Changed()
}

// OpenAddress opens the run of an address, in place of the one that is shown.
func (p *Page) OpenAddress(address string) { p.openOrigin(&share.Origin{Address: address}) }

// OpenText opens a recording, or a script, as text.
func (p *Page) OpenText(text string) {
	switch {
	case len(text) > frame.RecordingMax:
		p.RefuseTrace(texts.Get("link.file.large"))
	case !p.loadInRoom(text) && p.mayReplace():
		p.openOrigin(&share.Origin{Address: strings.TrimRight(text, "\n") + "\n", File: true})
	}
}

// OpenExample opens a scenario that comes with Parley, at its own address.
func (p *Page) OpenExample(name string) {
	if name == "" || p.Player.Phase != player.Running || p.loadInRoom("s="+name) || !p.mayReplace() {
		return
	}
	if p.outside != nil {
		p.outside.Show("#s="+name, false)
	}
	p.OpenAddress("s=" + name)
}

// BackToOrigin opens the link or file again, without the visitor's changes.
func (p *Page) BackToOrigin() {
	if o := p.Share.Origin; p.Share.Changed() && p.Player.Phase == player.Running {
		p.openOrigin(&share.Origin{Address: o.Address, File: o.File})
	}
}

// RestoreHistoryEntry restores an entry of the browser's history. If the entry has a script, it opens the script: that is a run
// which the visitor had changed, or which had no address. Otherwise it opens the address.
func (p *Page) RestoreHistoryEntry(address, script string, cursor, frontier consensus.Time) {
	inRoom := p.Room() != nil
	if id := RoomOf(address); id != "" {
		p.EnterRoom(id)
		return
	}
	if inRoom {
		p.releaseRoom()
	}
	switch {
	case IsLesson(address):
		p.EnterLesson(address)
		return
	case IsTrace(address):
		p.readTrace(address[len(traceAddress):])
		return
	case script == "" && address == "" && p.Side().Traced:
		p.CloseTrace()
		return
	case script == "" && address != "":
		p.OpenAddress(address)
		return
	case script == "" && !inRoom, p.Player.Phase == player.Lost:
		return // the visitor must press "Start again" first
	}
	if p.Player.Phase == player.Running && !inRoom {
		p.rememberRun()
	}
	p.leaveRun()
	p.pendingOrigin, p.Share.Origin = nil, nil // a link that was still loading is abandoned
	p.Player.Goal = &player.Goal{Cursor: cursor, Frontier: frontier}
	if script == "" {
		script, p.Player.Goal = defaultScript(), nil
	}
	if address != "" {
		p.Share.Origin = &share.Origin{Address: address, Changed: true}
	}
	p.open(p.Player.Sides[0], script)
}

// HistoryEntry returns the arguments with which RestoreHistoryEntry restores the run. The script is "" if the run is
// that of its address.
func (p *Page) HistoryEntry() (origin, script string, cursor, frontier consensus.Time) {
	if o := p.Share.Origin; (o == nil || p.Share.Changed()) && !p.Side().Traced {
		script = p.Player.Sides[0].Script
		if o != nil && !o.File {
			origin = o.Address
		}
	}
	return origin, script, p.Player.T(), p.Player.Frontier
}

// ToggleShare opens the dialog that offers the run to others, or closes it.
func (p *Page) ToggleShare() {
	if l := p.Lesson(); l != nil && !p.Share.Open && l.Plan != nil && l.Name != "" {
		p.Share.OfferLesson(share.Lesson{Address: l.address(), Title: l.Plan.Text.Title})
		return
	}
	if p.Share.Open || p.Player.Phase != player.Running || !p.Traits().Share {
		p.Share.Open = false
		return
	}
	p.Pause()
	p.Player.RoundCursor() // the link contains the current moment
	p.Popover, p.Rooms.Open = Popover{}, false
	p.closeOwn()
	p.Share.Offer(p.End(), p.Traits().Own)
}

// SetRunTitle sets the title that was typed, and makes the link again.
func (p *Page) SetRunTitle(text string) { p.Share.SetTitle(text, p.End(), p.Traits().Own) }

// Pause stops the run where it is, if it is the visitor's own.
func (p *Page) Pause() {
	if p.Player.Playing && p.Traits().Own {
		p.TogglePlay()
	}
}
