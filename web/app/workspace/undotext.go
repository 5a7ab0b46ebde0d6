package workspace

import (
	"slices"
	"strconv"
	"strings"
)

// An encoded History has a line for each version: its role, the number of its branch, its last action, and the version
// itself, separated by tabs. The newest come first. Requests that wait for a client are left out. Each recording is written
// as its difference from that of the same side in the line before, because the history is stored after every action.
// The first line refers to a base: recordings that are stored with the history, if any.
const (
	roleUndo    = "undo"
	roleRedo    = "redo"
	roleTip     = "tip"
	roleOpenRun = "open" // its line has only a branch
)

// historyBytesMax bounds an encoded History. A browser stores about 5 MB for a tab.
const historyBytesMax = 1 << 20

// Encode returns the newest versions of Undo, Redo and the branches that fit into historyBytesMax.
func (h *History) Encode(base ...string) string {
	// The number of a branch is its index, plus branchesMax for each run before its own. A version without one has -1.
	var runs []*[]Version
	numberOf := func(b branchID) string {
		if b.tips == nil {
			return "-1"
		}
		if !slices.Contains(runs, b.tips) {
			runs = append(runs, b.tips)
		}
		return strconv.Itoa(slices.Index(runs, b.tips)*branchesMax + b.index)
	}

	var text strings.Builder
	text.WriteString(roleOpenRun + "\t" + numberOf(h.branch) + "\n")
	isFull := false
	var previous [2]string
	copy(previous[:], base)
	write := func(role string, versions []Version, age int) {
		if isFull || age >= len(versions) || versions[len(versions)-1-age].Goal == nil {
			return
		}
		v := versions[len(versions)-1-age]
		changedLink := v.changedLink()
		v.Scripts = slices.Clone(v.Scripts)
		for side, script := range v.Scripts {
			v.Scripts[side], previous[side] = difference(previous[side], script), script
		}
		line := role + "\t" + numberOf(v.branch) + "\t" + strconv.Quote(v.lastAction) + "\t" + v.encode(changedLink) + "\n"
		if isFull = text.Len()+len(line) > historyBytesMax; !isFull {
			text.WriteString(line)
		}
	}

	for age := range max(len(h.undoStack), len(h.redoStack), branchesMax) {
		write(roleUndo, h.undoStack, age)
		write(roleRedo, h.redoStack, age)
		if h.branch.tips != nil {
			write(roleTip, h.branch.numberedTips(), age)
		}
	}
	for _, tips := range slices.Clone(runs) {
		for age := 0; tips != h.branch.tips && age < len(*tips); age++ {
			write(roleTip, branchID{tips: tips}.numberedTips(), age)
		}
	}
	return text.String()
}

// difference returns the numbers of bytes at the start and at the end that a text shares with an earlier one, and the rest.
func difference(earlier, text string) string {
	limit := min(len(earlier), len(text))
	start, end := 0, 0

	// Comparing blocks is many times faster than comparing bytes, which only find the exact places.
	for _, step := range [...]int{512, 16, 1} {
		for start+step <= limit && earlier[start:start+step] == text[start:start+step] {
			start += step
		}
	}
	for _, step := range [...]int{512, 16, 1} {
		for start+end+step <= limit && earlier[len(earlier)-end-step:][:step] == text[len(text)-end-step:][:step] {
			end += step
		}
	}
	return strconv.Itoa(start) + " " + strconv.Itoa(end) + " " + text[start:len(text)-end]
}

// applyDifference is the inverse of difference. It reports whether the difference is well formed.
func applyDifference(earlier, difference string) (text string, ok bool) {
	fields := append(strings.SplitN(difference, " ", 3), "", "")
	start, startErr := strconv.ParseUint(fields[0], 10, 30)
	end, endErr := strconv.ParseUint(fields[1], 10, 30)
	if startErr != nil || endErr != nil || int(start+end) > len(earlier) {
		return "", false
	}
	return earlier[:start] + fields[2] + earlier[len(earlier)-int(end):], true
}

// numberedTips returns the latest version of each branch of a run, with that branch. A new branch begins as a copy of another.
func (b branchID) numberedTips() []Version {
	tips := slices.Clone(*b.tips)
	for i := range tips {
		tips[i].branch = branchID{b.tips, i}
	}
	return tips
}

// Decode replaces the history with one that Encode returned for the same base. It skips malformed lines.
func (h *History) Decode(text string, base ...string) {
	type entry struct {
		role    string
		branch  int
		version Version
	}
	var entries []entry
	var numbers []int
	tipOf := map[int]Version{}
	var previous [2]string
	copy(previous[:], base)

	for line := range strings.SplitSeq(text, "\n") {
		fields := append(strings.SplitN(line, "\t", 4), "", "", "")
		number, err := strconv.Atoi(fields[1])
		v, ok := DecodeVersion(fields[3])
		for side := 0; ok && side < len(v.Scripts); side++ {
			v.Scripts[side], ok = applyDifference(previous[side], v.Scripts[side])
			previous[side] = v.Scripts[side]
		}
		if err != nil || !ok && fields[0] != roleOpenRun {
			continue
		}
		v.lastAction, _ = strconv.Unquote(fields[2])
		entries = append(entries, entry{fields[0], number, v})

		// If the tip of a branch did not fit, the branch ends at its newest version that did.
		if tip, isKnown := tipOf[number]; number >= 0 && (tip.Goal == nil || fields[0] == roleTip) {
			tipOf[number] = v
			if !isKnown {
				numbers = append(numbers, number)
			}
		}
	}

	slices.Sort(numbers)
	branches := map[int]branchID{}
	var tips *[]Version
	for i, number := range numbers {
		if i == 0 || number/branchesMax != numbers[i-1]/branchesMax {
			tips = new([]Version)
		}
		tip := tipOf[number]
		tip.branch = branchID{tips, len(*tips)}
		branches[number], *tips = tip.branch, append(*tips, tip)
	}

	h.Clear()
	for _, e := range slices.Backward(entries) {
		switch e.version.branch = branches[e.branch]; e.role {
		case roleUndo:
			h.undoStack = append(h.undoStack, e.version)
		case roleRedo:
			h.redoStack = append(h.redoStack, e.version)
		case roleOpenRun:
			h.branch = e.version.branch
		}
	}
}
