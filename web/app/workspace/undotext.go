package workspace

import (
	"slices"
	"strconv"
	"strings"
)

// An encoded History has a line for each version: its role, the number of its branch, its last action, and the version
// itself, separated by tabs. The newest come first. Requests that wait for a client are left out.
const (
	roleUndo    = "undo"
	roleRedo    = "redo"
	roleTip     = "tip"
	roleOpenRun = "open" // its line has only a branch
)

// historyBytesMax bounds an encoded History. A browser stores about 5 MB for a tab.
const historyBytesMax = 1 << 20

// Encode returns the newest versions of Undo, Redo and the branches that fit into historyBytesMax.
func (h *History) Encode() string {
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
	write := func(role string, versions []Version, age int) {
		if isFull || age >= len(versions) || versions[len(versions)-1-age].Goal == nil {
			return
		}
		v := versions[len(versions)-1-age]
		line := role + "\t" + numberOf(v.branch) + "\t" + strconv.Quote(v.lastAction) + "\t" + v.Encode() + "\n"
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

// numberedTips returns the latest version of each branch of a run, with that branch. A new branch begins as a copy of another.
func (b branchID) numberedTips() []Version {
	tips := slices.Clone(*b.tips)
	for i := range tips {
		tips[i].branch = branchID{b.tips, i}
	}
	return tips
}

// Decode replaces the history with one that Encode returned. It skips malformed lines.
func (h *History) Decode(text string) {
	type entry struct {
		role    string
		branch  int
		version Version
	}
	var entries []entry
	var numbers []int
	tipOf := map[int]Version{}

	for line := range strings.SplitSeq(text, "\n") {
		fields := append(strings.SplitN(line, "\t", 4), "", "", "")
		number, err := strconv.Atoi(fields[1])
		v, ok := DecodeVersion(fields[3])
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
