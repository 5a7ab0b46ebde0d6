package live

import (
	"slices"
	"strconv"
	"strings"

	"parley/web/app/player"
)

// The storage keys for results. Each room has a key of its own, so no class takes the place of another.
const (
	classPrefix = "results." // followed by the ID of a room: see Class.encode
	classList   = "classes"  // the IDs of those rooms, separated by spaces
	undatedKey  = "results"  // the only class that the first release kept: the ID of its room, and a line for each question
)

// Class is what a browser knows about the answers in one room.
type Class struct {
	RoomID    string
	Date      string // the local time of the first result, as "2006-01-02 15:04"; "" if it is not known
	Results   Results
	IsUnsaved bool // the browser could not store the latest Results, so they last only as long as the page

	totals []int // by run, from 1: how many questions the room is known to have closed
}

// Lacking returns how many of the room's closed questions are not among the results.
func (c *Class) Lacking() (count int) {
	recorded := map[int]int{}
	for _, result := range c.Results {
		recorded[int(result.Run)]++
	}
	for i, total := range c.totals {
		count += max(0, total-recorded[i+1])
	}
	return count
}

// raiseTotal notes that a run has at least this many closed questions, and reports whether that is news.
func (c *Class) raiseTotal(run, total int) bool {
	for len(c.totals) < run {
		c.totals = append(c.totals, 0)
	}
	if run < 1 || total <= c.totals[run-1] {
		return false
	}
	c.totals[run-1] = total
	return true
}

// encode writes a line with the date and the totals, and a line for each question. Tabs separate the fields.
func (c *Class) encode() string {
	var b strings.Builder
	writeLine := func(fields []string) {
		for i, field := range fields {
			fields[i] = strings.ReplaceAll(strings.ReplaceAll(field, "\t", " "), "\n", " ")
		}
		b.WriteString(strings.Join(fields, "\t") + "\n")
	}

	head := []string{c.Date}
	for _, total := range c.totals {
		head = append(head, strconv.Itoa(total))
	}
	writeLine(head)

	for _, result := range c.Results {
		fields := []string{strconv.Itoa(int(result.Run)), strconv.Itoa(int(result.Number)), result.Question, result.RightAnswer}
		for _, a := range result.Answers {
			fields = append(fields, strconv.Itoa(int(a.Member)), a.Name, a.Text)
		}
		writeLine(fields)
	}
	return b.String()
}

// decodeResults reads the lines that Class.encode writes for the questions.
func decodeResults(lines string) (all Results) {
	const fieldsPerQuestion, fieldsPerAnswer = 4, 3
	parseNumber := func(s string) uint32 {
		n, _ := strconv.Atoi(s)
		return uint32(n)
	}

	for line := range strings.SplitSeq(lines, "\n") {
		fields := strings.Split(line, "\t")
		if len(fields) < fieldsPerQuestion {
			continue
		}
		result := Result{Run: parseNumber(fields[0]), Number: parseNumber(fields[1]), Question: fields[2], RightAnswer: fields[3]}
		for rest := fields[fieldsPerQuestion:]; len(rest) >= fieldsPerAnswer; rest = rest[fieldsPerAnswer:] {
			result.Answers = append(result.Answers, Answer{Member: parseNumber(rest[0]), Name: rest[1], Text: rest[2]})
		}
		all = append(all, result)
	}
	return all
}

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

	fields := strings.Split(head, "\t")
	class := &Class{RoomID: roomID, Date: fields[0], Results: decodeResults(lines)}
	for _, field := range fields[1:] {
		total, _ := strconv.Atoi(field)
		class.totals = append(class.totals, total)
	}
	return class
}

func (a *Archive) loadUndated() (roomID, lines string) {
	roomID, lines, _ = strings.Cut(a.Storage.Load(undatedKey), "\n")
	return roomID, lines
}

// reload adds to a class what other tabs have stored.
func (a *Archive) reload(class *Class) {
	stored := a.load(class.RoomID)
	if stored.Date != "" {
		class.Date = stored.Date
	}
	for i, total := range stored.totals {
		class.raiseTotal(i+1, total)
	}
	for _, result := range stored.Results {
		if !class.IsUnsaved || class.Results.Find(result.Run, result.Number) == nil {
			class.Results.put(result)
		}
	}
}

// List reads all classes again, and returns them with the latest first. It forgets those that another tab has deleted,
// except that of the room with the ID current.
func (a *Archive) List(current string) (list []*Class) {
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
		if len(class.Results) > 0 {
			list = append(list, class)
		}
	}
	slices.SortFunc(list, func(x, y *Class) int { return strings.Compare(y.Date+" "+y.RoomID, x.Date+" "+x.RoomID) })
	return list
}

// Record adds results of a run to the class of a room, and stores it if that changes it. total is how many questions the
// room has closed in that run. now returns the date for a new class.
func (a *Archive) Record(roomID string, run uint32, total int, results []Result, now func() string) {
	class := a.Class(roomID)
	apply := func() bool {
		hasChanged := class.raiseTotal(int(run), total)
		for _, result := range results {
			hasChanged = class.Results.put(result) || hasChanged
		}
		return hasChanged
	}
	if !apply() {
		return
	}

	// The storage may have older copies of these results, so they are applied again.
	a.reload(class)
	apply()
	if class.Date == "" {
		class.Date = now()
	}

	ids := strings.Fields(a.Storage.Load(classList))
	isListed := slices.Contains(ids, roomID) || a.Storage.Store(classList, strings.Join(append(ids, roomID), " "))
	class.IsUnsaved = !isListed || !a.Storage.Store(classPrefix+roomID, class.encode())
	if !class.IsUnsaved {
		a.deleteUndated(roomID)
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
