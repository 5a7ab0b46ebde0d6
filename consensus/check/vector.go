package check

// vector is a growing list that is cheap to copy. Copies share their memory; a write to shared
// memory first copies a few hundred bytes. It is a tree of branches and leaves. From high to low, the
// bits of an index select the branch, the leaf in that branch, and the cell in that leaf. Values start as zero.
type vector[K ~uint32, T comparable] struct {
	owner *owner // of the root
	root  []*branch[T]
}

const (
	leafBits   = 6
	leafLen    = 1 << leafBits
	leafMask   = leafLen - 1
	branchBits = 2 * leafBits // A branch has leafLen leaves of leafLen cells.
)

// owner identifies the checker that may write to a root, a branch or a leaf. All others must copy it first. So after
// a checker is cloned, both get new owners. The type has a size so that each owner has its own address.
type owner struct{ _ byte }

type branch[T comparable] struct {
	owner  *owner
	leaves [leafLen]*leaf[T]
}

type leaf[T comparable] struct {
	owner *owner
	cells [leafLen]T
}

// get returns the value at i.
func (v *vector[K, T]) get(i K) (cell T) {
	if branchIndex := i >> branchBits; int(branchIndex) < len(v.root) {
		if b := v.root[branchIndex]; b != nil {
			if l := b.leaves[i>>leafBits&leafMask]; l != nil {
				return l.cells[i&leafMask]
			}
		}
	}
	return cell
}

// writable returns the address of the value at i, in memory that only the writer uses.
func (v *vector[K, T]) writable(writer *owner, i K) *T {
	if branchIndex := i >> branchBits; int(branchIndex) < len(v.root) {
		if b := v.root[branchIndex]; b != nil && b.owner == writer {
			if l := b.leaves[i>>leafBits&leafMask]; l != nil && l.owner == writer {
				return &l.cells[i&leafMask]
			}
		}
	}
	return v.copyOnWrite(writer, i)
}

// copyOnWrite is the slow path of writable. It allocates or copies the memory for an index.
func (v *vector[K, T]) copyOnWrite(writer *owner, i K) *T {
	branchIndex := int(i >> branchBits)
	if v.owner != writer || branchIndex >= len(v.root) {
		root := make([]*branch[T], max(len(v.root), branchIndex+1))
		copy(root, v.root)
		v.root, v.owner = root, writer
	}
	b := v.root[branchIndex]
	if b == nil || b.owner != writer {
		fresh := &branch[T]{owner: writer}
		if b != nil {
			fresh.leaves = b.leaves
		}
		b, v.root[branchIndex] = fresh, fresh
	}
	leafRef := &b.leaves[i>>leafBits&leafMask]
	if l := *leafRef; l == nil || l.owner != writer {
		fresh := &leaf[T]{owner: writer}
		if l != nil {
			fresh.cells = l.cells
		}
		*leafRef = fresh
	}
	return &(*leafRef).cells[i&leafMask]
}

// each calls f for all values that are not zero, in the order of their indexes.
func (v *vector[K, T]) each(f func(i K, cell T)) {
	var zero T
	for branchIndex, b := range v.root {
		if b == nil {
			continue
		}
		for leafIndex, leaf := range b.leaves {
			if leaf == nil {
				continue
			}
			for i, cell := range leaf.cells {
				if cell != zero {
					f(K(branchIndex<<branchBits|leafIndex<<leafBits|i), cell)
				}
			}
		}
	}
}
