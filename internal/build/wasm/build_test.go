package wasm

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/tier"
)

// busy is a program that needs all that the rewrites touch: goroutines resume in the middle of
// functions that jump in every direction, deep stacks with pointers grow while garbage is
// collected, deferred functions recover, and a panic prints the stack.
const busy = `package main

import (
	"runtime"
)

type tree struct {
	left, right *tree
	key         int
}

func (t *tree) add(key int) *tree {
	for at := &t; ; {
		switch {
		case *at == nil:
			*at = &tree{key: key}
			return t
		case key < (*at).key:
			at = &(*at).left
		case key > (*at).key:
			at = &(*at).right
		default:
			return t
		}
	}
}

func (t *tree) walk(to chan<- int) {
	if t == nil {
		return
	}
	t.left.walk(to)
	if t.key%3 == 0 {
		runtime.Gosched()
	} else if t.key%5 == 0 {
		runtime.GC()
	}
	to <- t.key
	t.right.walk(to)
}

func risky(n int, left []int) (sum int) {
	defer func() {
		if recover() != nil {
			sum = -n
		}
	}()
outer:
	for i := 0; ; i++ {
		for j := i; ; j++ {
			if j > n {
				continue outer
			}
			if i*j > 50 {
				break outer
			}
			sum += left[i] * left[j]
		}
	}
	return sum
}

type list struct {
	next *list
	n    int
}

//go:noinline
func deep(n int, before *list) int {
	l := &list{before, n}
	if n == 0 {
		runtime.GC()
		sum := 0
		for ; l != nil; l = l.next {
			sum += l.n
		}
		return sum
	}
	defer func() { _ = recover() }()
	return deep(n-1, l) + l.n - n
}

//go:noinline
func crash(m map[string]int) { m["x"] = 1 }

type guard struct{ n int }

func (guard) direct()   { recover() }
func (guard) indirect() { stop() } // inlined into its wrappers

type embedding struct{ guard }

type guarding interface {
	direct()
	indirect()
}

var (
	guards   = []guarding{guard{}, &guard{}, &embedding{}}
	nilGuard guarding = (*guard)(nil)
	nilList  *list
)

func stop()               { recover() }
func stopWith[T any](T)   { recover() }
func stopIndirectly(int)  { stop() }
func (l *list) head() int { return l.n }
func second(l *list) int  { return l.next.head() }

//go:noinline
func try(name string, f func()) {
	defer func() {
		if err, ok := recover().(error); ok {
			println(name, "panics:", err.Error())
		} else {
			println(name, "recovers")
		}
	}()
	f()
}

// recoveries tries recover where it must stop a panic, and where it must not.
func recoveries() {
	try("inlined", func() { println(second(&list{})) })
	try("nil receiver", func() { nilGuard.direct() })
	try("function", func() { defer stop(); println(second(nilList)) })
	try("generic", func() { defer stopWith(nilList); crash(nil) })
	try("nested", func() { defer func() { stopIndirectly(1) }(); crash(nil) })
	try("wrapped", func() { defer stopIndirectly(1); crash(nil) })
	for _, g := range guards {
		try("method", func() { defer g.direct(); crash(nil) })
		try("method value", func() { f := g.direct; defer f(); crash(nil) })
		try("indirect method", func() { defer g.indirect(); crash(nil) })
	}
}

//go:noinline
func fill(l *list, n int) { l.next = &list{n: n} }

// held keeps objects alive only through variables on the stack whose addresses are taken.
func held(n int, outer *list) int {
	if n == 0 {
		runtime.GC()
		return 0
	}
	var l list
	fill(&l, n)
	return held(n-1, &l) + outer.next.n
}

func main() {
	recoveries()
	println("held", held(1000, &list{next: &list{}}))
	var t *tree
	for i, seed := 0, uint32(7); i < 300; i++ {
		seed = seed*1664525 + 1013904223
		t = t.add(int(seed >> 22))
	}
	keys, done := make(chan int), make(chan string)
	go func() { t.walk(keys); close(keys) }()
	go func() {
		sum, order, seen := 0, true, map[int]bool{}
		for last := -1; ; {
			select {
			case k, ok := <-keys:
				if !ok {
					println("sum", sum, "of", len(seen), "ascending", order)
					done <- "walked"
					return
				}
				order, last = order && k > last, k
				sum += k
				seen[k] = true
			}
		}
	}()
	println(<-done, risky(8, []int{1, 2, 3, 4, 5, 6, 7, 8, 9}), risky(8, []int{1, 2}), deep(5000, nil))
	crash(nil)
}
`

// TestExtendedRewrites runs a program before and after each rewrite. It does the same and is smaller.
func TestExtendedRewrites(t *testing.T) {
	tier.Extended.Require(t)
	node, err := exec.LookPath("node")
	if err != nil {
		t.Fatal("node is missing: it runs js/wasm")
	}
	dir := t.TempDir()
	source, program := filepath.Join(dir, "busy.go"), filepath.Join(dir, "busy.wasm")
	if err := os.WriteFile(source, []byte(busy), 0o644); err != nil {
		t.Fatal(err)
	}
	build := exec.Command("go", "build", "-trimpath", "-ldflags=-s -w", "-o", program, source)
	build.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	whole, err := os.ReadFile(program)
	if err != nil {
		t.Fatal(err)
	}
	root, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	loader := filepath.Join(strings.TrimSpace(string(root)), "lib", "wasm", "wasm_exec_node.js")
	run := func(module []byte) string {
		if err := os.WriteFile(program, module, 0o644); err != nil {
			t.Fatal(err)
		}
		cmd := exec.Command(node, "--stack-size=8192", loader, program)
		cmd.Env = []string{"GODEBUG=clobberfree=1"} // overwrite what is freed; the loader refuses more than 8 kB
		out, err := cmd.CombinedOutput()
		if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) || exit.ExitCode() != 2 {
			t.Fatalf("it ended with %v, not with status 2\n%s", err, out)
		}
		return string(out)
	}
	before := run(whole)
	for _, want := range []string{
		"inlined panics: runtime error: invalid memory address", "main.guard.direct called using nil", "function recovers",
		"generic recovers", "method value recovers", "nested panics", "wrapped panics", "indirect method panics", "held 500499",
		"ascending true", "walked 1002 -8 12502500", "assignment to entry in nil map", "main.crash(", "main.main()", "busy.go:",
	} {
		if !strings.Contains(before, want) {
			t.Errorf("no %q in\n%s", want, before)
		}
	}
	for name, r := range map[string]struct {
		rewrite func([]byte) ([]byte, error)
		check   func(after string) bool
	}{
		"Jumps":   {withBothJumpRewrites, func(after string) bool { return after == before }},
		"Uniform": {withBothCallRewrites, func(after string) bool { return after == before }},
		"Tables":  {withTrimmedTables, func(after string) bool { return sameButLines(before, after) }},
	} {
		module, err := r.rewrite(whole)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if after := run(module); !r.check(after) {
			t.Errorf("the program prints\n%s\nand after %s\n%s", before, name, after)
		}
		if a, b := packed(t, whole), packed(t, module); b > a-a/50 {
			t.Errorf("%s: %d bytes of gzip became %d", name, a, b)
		}
		if again, err := r.rewrite(module); err != nil || !bytes.Equal(again, module) {
			t.Errorf("%s changes what it has rewritten: %v", name, err)
		}
		for _, size := range []int{0, 3, 8 + 1, len(whole) / 2} {
			if _, err := r.rewrite(whole[:size]); !errors.Is(err, ErrModule) {
				t.Errorf("%s of the first %d bytes: %v", name, size, err)
			}
		}
	}
	refusesOtherTables(t, whole)
}

// sameButLines reports whether a program without lines printed what it printed before, except
// for the lines in the stack of its crash.
func sameButLines(before, after string) bool {
	said, _, _ := strings.Cut(before, "goroutine ")
	return strings.HasPrefix(after, said) && strings.Contains(after, "main.crash(") && strings.Contains(after, "main.main()") &&
		!strings.Contains(after, ".go:") && strings.Contains(after, "?:0 +0x")
}

func packed(t *testing.T, module []byte) int {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	if _, err := w.Write(module); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Len()
}

// refusesOtherTables damages the tables of a program; trimTables refuses each of them.
func refusesOtherTables(t *testing.T, whole []byte) {
	image, err := imageOf(whole)
	if err != nil {
		t.Fatal(err)
	}
	at := bytes.Index(image, headerMagic)
	for name, damage := range map[string]func(header []byte){
		"another magic":      func(h []byte) { h[0]-- },
		"no functions":       func(h []byte) { binary.LittleEndian.PutUint64(h[headerFuncCountOffset:], 0) },
		"too many functions": func(h []byte) { binary.LittleEndian.PutUint64(h[headerFuncCountOffset:], 1<<40) },
		"tables in disorder": func(h []byte) { binary.LittleEndian.PutUint64(h[headerFilesOffset:], 1<<40) },
		"two headers":        func(h []byte) { copy(h[len(h)-100:], headerMagic) },
		"names elsewhere":    func(h []byte) { h[headerNamesOffset]++ },
		"tables elsewhere":   func(h []byte) { h[headerEntriesOffset+1] ^= 1 },
	} {
		b := bytes.Clone(image)
		damage(b[at:])
		if err := trimTables(b); !errors.Is(err, errUnknownTables) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOnlyTestedReleasesAreTrimmed(t *testing.T) {
	for _, test := range []struct {
		goVersion, trim string
		isSkipped       bool
	}{
		{"go1.27.0", "", false},
		{"go1.27.11", "", false},
		{"go1.270.1", "", true},
		{"go1.99rc1", "", true},
		{"devel +abcdef", "", true},
		{"go1.99.0", "1", false},
	} {
		t.Setenv("TRIM", test.trim)
		_, err := trimmingFor(test.goVersion)(nil) // the real step refuses an empty module in other words
		if isSkipped := err != nil && strings.Contains(err.Error(), "untested with "+test.goVersion); isSkipped != test.isSkipped {
			t.Errorf("%s with TRIM=%s: %v", test.goVersion, test.trim, err)
		}
	}
}
