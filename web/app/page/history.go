package page

import (
	"slices"
	"strconv"
	"strings"

	"parley/web/app/classroom"
	"parley/web/app/course"
	"parley/web/app/workspace"
)

// The page learns of Back and Forward only after the browser has left an entry of its history, when that entry can no
// longer be changed. So an entry holds just a number, and the tab's storage holds the run that it showed last.
const (
	storageKeyLastEntry = "run.entries" // the highest number that an entry has
	storageKeyEntry     = "run.entry."  // followed by a slot: the entry's number, a space, and an encoded version

	// A browser stores about 5 MB for a tab.
	entrySlots    = 32
	entryBytesMax = 64 << 10
)

func entryKey(number int) string { return storageKeyEntry + strconv.Itoa(number%entrySlots) }

// SwitchHistoryEntry stores the open run for the history entry that the browser is leaving, and makes another entry the
// current one. number is 0 for an entry that is new to the page. The browser must keep the result in that entry.
func (p *Page) SwitchHistoryEntry(number int) int {
	if p.historyEntry != 0 {
		var saved string
		if v, ok := p.UnaddressedVersion(); ok {
			saved = v.Encode()
		}
		if len(saved) > entryBytesMax {
			saved = "" // Undo still leads back to it
		}
		p.Storage.Store(entryKey(p.historyEntry), strconv.Itoa(p.historyEntry)+" "+saved)
	}
	if number == 0 {
		last, _ := strconv.Atoi(p.Storage.Load(storageKeyLastEntry))
		number = last + 1
		p.Storage.Store(storageKeyLastEntry, strconv.Itoa(number))
	}
	p.historyEntry = number
	return number
}

// ShowHistoryEntry shows the current history entry after the visitor has pressed Back or Forward, or edited the address
// bar. from and to are the addresses before and after that.
func (p *Page) ShowHistoryEntry(from, to string) {
	line := strings.TrimPrefix(p.Storage.Load(entryKey(p.historyEntry)), strconv.Itoa(p.historyEntry)+" ")
	saved, ok := workspace.DecodeVersion(line) // fails if a later entry has taken the slot
	switch {
	case from == to && (!ok || slices.Equal(saved.Scripts, p.Scripts())): // only an anchor has changed
	case ok:
		p.RestoreHistoryEntry(to, &saved)
	default:
		p.RestoreHistoryEntry(to, nil)
	}
}

// RestoreHistoryEntry opens the address of a history entry, or the run that was saved for it. saved is nil unless the
// entry showed a run that no address holds.
func (p *Page) RestoreHistoryEntry(address string, saved *workspace.Version) {
	room, nextRoomID := p.Classroom.Room(), classroom.RoomIDOf(address)
	inRoom := room != nil
	if inRoom && room.ID != nextRoomID {
		offerReturn := p.Classroom.StepOut()
		defer offerReturn() // opening a run clears the notices
	}
	if inRoom && course.IsAddress(address) { // it may fail, and the run of the room cannot go on
		p.OpenVersion(workspace.DefaultVersion())
	}
	switch {
	case nextRoomID != "":
		p.Classroom.EnterRoom(nextRoomID)
	case course.IsAddress(address):
		p.Course.Enter(address)
	case saved != nil:
		if p.ShowsRun() && !inRoom {
			p.History.RememberRun()
		}
		p.OpenVersion(*saved)
	case address != "":
		p.OpenAddress(address)
	case inRoom:
		p.OpenVersion(workspace.DefaultVersion())
	}
}
