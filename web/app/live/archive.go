package live

import (
	"slices"
	"strings"

	"parley/internal/sorting"
	"parley/web/app/player"
)

// The storage keys for results. Each room has a key of its own, so no class takes the place of another.
const (
	classPrefix = "results." // followed by the ID of a room: see Class.encode
	classList   = "classes"  // the IDs of those rooms, separated by spaces
	undatedKey  = "results"  // version 1, which has only one class: the ID of its room, and a line for each question
)

// Archive keeps the results of all classes in the browser, until the visitor deletes them. Other tabs use the same
// storage, so it reads a class again before each change.
type Archive struct {
	Storage player.Storage

	classes map[string]*Class // by the ID of the room
}

// Class returns the class of a room, as it was last read or changed. It has no results if this browser knows of none.
func (a *Archive) Class(roomID string) *Class {
	if a.classes == nil {
		a.classes = map[string]*Class{}
	}
	if a.classes[roomID] == nil {
		a.classes[roomID] = a.load(roomID)
	}
	return a.classes[roomID]
}

// load reads a class from the storage.
func (a *Archive) load(roomID string) *Class {
	head, lines, isStored := strings.Cut(a.Storage.Load(classPrefix+roomID), "\n")
	if !isStored {
		if id, undated := a.loadUndated(); id == roomID {
			lines = undated
		}
	}
	return decodeClass(roomID, head, lines)
}

func (a *Archive) loadUndated() (roomID, lines string) {
	roomID, lines, _ = strings.Cut(a.Storage.Load(undatedKey), "\n")
	return roomID, lines
}

// reload adds to a class what other tabs have stored, and returns that.
func (a *Archive) reload(class *Class) (stored *Class) {
	stored = a.load(class.RoomID)
	if stored.Date != "" {
		class.Date = stored.Date
	}
	class.IsOver = class.IsOver || stored.IsOver
	for i, run := range stored.runs {
		class.note(uint32(i+1), run)
	}
	for _, result := range stored.Results {
		if !class.IsUnsaved || class.Results.Find(result.Run, result.Number) == nil {
			class.Results.put(result)
		}
	}
	return stored
}

// List reads all classes again, and returns them with the latest first. It forgets those that another tab has deleted,
// except that of the room with the ID current.
func (a *Archive) List(current string) (list []*Class) {
	a.SaveUnsaved()
	for id, class := range a.classes {
		if class.IsUnsaved || id == current {
			a.reload(class)
		} else {
			delete(a.classes, id)
		}
	}

	undatedID, _ := a.loadUndated()
	for _, id := range append(strings.Fields(a.Storage.Load(classList)), undatedID) {
		a.Class(id)
	}

	for _, class := range a.classes {
		if len(class.Results) > 0 || class.Date != "" {
			list = append(list, class)
		}
	}
	sorting.Func(list, func(x, y *Class) int { return strings.Compare(y.Date+" "+y.RoomID, x.Date+" "+x.RoomID) })
	return list
}

// RunNews is what a tab has learned about a run.
type RunNews struct {
	Number     uint32
	Results    []Result
	Total      int  // how many questions the room has closed
	IsEndKnown bool // it will close no more
}

// Record adds news to the class of a room, and stores it if that changes it. now returns the date for a new class.
func (a *Archive) Record(roomID string, news RunNews, now func() string) {
	class := a.Class(roomID)
	hadResults := len(class.Results) > 0
	apply := func() bool {
		hasChanged := class.note(news.Number, classRun{news.Total, news.IsEndKnown})
		for _, result := range news.Results {
			hasChanged = class.Results.put(result) || hasChanged
		}
		return hasChanged
	}
	if !apply() {
		return
	}

	// The storage may have older copies of these results, so they are applied again.
	hadResults = len(a.reload(class).Results) > 0 || hadResults
	apply()
	if hasFirstResult := !hadResults && len(class.Results) > 0; class.Date == "" || hasFirstResult {
		class.Date = now()
	}
	a.save(class)
}

// RecordEnd notes that a room has ended. A class that is known to have no results is deleted.
func (a *Archive) RecordEnd(roomID string) {
	class := a.Class(roomID)
	a.reload(class)
	class.IsOver = true
	if len(class.Results) > 0 || class.Date != "" && class.HasUnknownEnd(0) {
		a.save(class)
	} else if class.Date != "" {
		a.Delete(roomID)
	}
}

// SaveUnsaved tries again to store the classes that the storage has refused.
func (a *Archive) SaveUnsaved() {
	for _, class := range a.classes {
		if class.IsUnsaved {
			a.reload(class)
			a.save(class)
		}
	}
}

func (a *Archive) save(class *Class) {
	ids := strings.Fields(a.Storage.Load(classList))
	isListed := slices.Contains(ids, class.RoomID) || a.Storage.Store(classList, strings.Join(append(ids, class.RoomID), " "))
	class.IsUnsaved = !isListed || !a.Storage.Store(classPrefix+class.RoomID, class.encode())
	if !class.IsUnsaved {
		a.deleteUndated(class.RoomID)
	}
}

// Delete deletes the class of a room.
func (a *Archive) Delete(roomID string) {
	delete(a.classes, roomID)
	a.Storage.Store(classPrefix+roomID, "")
	a.deleteUndated(roomID)

	ids := slices.DeleteFunc(strings.Fields(a.Storage.Load(classList)), func(id string) bool { return id == roomID })
	a.Storage.Store(classList, strings.Join(ids, " "))
}

func (a *Archive) deleteUndated(roomID string) {
	if id, _ := a.loadUndated(); id == roomID {
		a.Storage.Store(undatedKey, "")
	}
}
