package check

// vector is a growing list that is cheap to copy. Copies share their memory; a write to shared
// memory first copies a few hundred bytes. It is a tree with two levels below its root: index
// i is in leaf i>>leafBits, at position i&leafMask. Values start as zero.
type vector[T comparable] struct {
	root   []*branch[T]
	shared bool // a copy also uses the root
}

const (
	leafBits = 6
	leafLen  = 1 << leafBits
	leafMask = leafLen - 1
)

// owner identifies the checker that may write to a branch or leaf. All others must copy it first. The type has a size
// so that each owner has its own address.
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
func (v *vector[T]) get(i uint32) (cell T) {
	if top := i >> (2 * leafBits); int(top) < len(v.root) {
		if b := v.root[top]; b != nil {
			if l := b.leaves[i>>leafBits&leafMask]; l != nil {
				return l.cells[i&leafMask]
			}
		}
	}
	return cell
}

// at returns the address of the value at i for a write. me is the owner that writes.
func (v *vector[T]) at(me *owner, i uint32) *T {
	if top := i >> (2 * leafBits); int(top) < len(v.root) {
		if b := v.root[top]; b != nil && b.owner == me {
			if l := b.leaves[i>>leafBits&leafMask]; l != nil && l.owner == me {
				return &l.cells[i&leafMask]
			}
		}
	}
	return v.copyOnWrite(me, i)
}

// copyOnWrite is the slow path of at. It allocates or copies the memory for an index.
func (v *vector[T]) copyOnWrite(me *owner, i uint32) *T {
	top := int(i >> (2 * leafBits))
	if v.shared || top >= len(v.root) {
		root := make([]*branch[T], max(len(v.root), top+1))
		copy(root, v.root)
		v.root, v.shared = root, false
	}
	b := v.root[top]
	if b == nil || b.owner != me {
		c := &branch[T]{owner: me}
		if b != nil {
			c.leaves = b.leaves
		}
		b, v.root[top] = c, c
	}
	at := &b.leaves[i>>leafBits&leafMask]
	if l := *at; l == nil || l.owner != me {
		c := &leaf[T]{owner: me}
		if l != nil {
			c.cells = l.cells
		}
		*at = c
	}
	return &(*at).cells[i&leafMask]
}

// each calls f for all values that are not zero, in the order of their indexes.
func (v *vector[T]) each(f func(i uint32, cell T)) {
	var zero T
	for top, b := range v.root {
		if b == nil {
			continue
		}
		for l, leaf := range b.leaves {
			if leaf == nil {
				continue
			}
			for i, cell := range leaf.cells {
				if cell != zero {
					f(uint32(top<<(2*leafBits)|l<<leafBits|i), cell)
				}
			}
		}
	}
}
