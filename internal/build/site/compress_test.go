package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/andybalholm/brotli"
)

var sample = []byte(strings.Repeat("a page says the same thing again and again. ", 200))

// TestCompressed checks that what is compressed comes out as it went in, and smaller.
func TestCompressed(t *testing.T) {
	site := map[string][]byte{"index.html": sample, "small.js": []byte("1"), "noise.wasm": noise(4000), "photo.png": sample}
	files, err := compressAll(site, t.TempDir(), bestForAll)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]builtFile{}
	for _, f := range files {
		got[f.Path] = f
	}
	page := got["index.html"]
	if b, err := io.ReadAll(brotli.NewReader(bytes.NewReader(page.Brotli))); err != nil || !bytes.Equal(b, sample) {
		t.Errorf("brotli gives other bytes back (%v)", err)
	}
	if len(page.Brotli) >= len(sample)/10 {
		t.Errorf("%d bytes became %d", len(sample), len(page.Brotli))
	}
	for _, name := range []string{"small.js", "noise.wasm", "photo.png"} {
		if f := got[name]; f.Brotli != nil {
			t.Errorf("%s was compressed, which is not worth it", name)
		}
	}
}

func TestFilesOfSeveralBlocksComeBackWhole(t *testing.T) {
	for _, size := range []int{brotliBlockBytes, brotliBlockBytes + 1} {
		file := make([]byte, size)
		copy(file, "first")
		copy(file[size-len("last"):], "last")
		compressed, err := brotliCache{dir: t.TempDir(), quick: true}.compress(file)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(brotli.NewReader(bytes.NewReader(compressed))); err != nil || !bytes.Equal(got, file) {
			t.Errorf("%d bytes come back as %d others; %v", size, len(got), err)
		}
	}
}

func TestEffortSelectsTheQuality(t *testing.T) {
	best, err := brotliCache{dir: t.TempDir()}.compress(sample)
	if err != nil {
		t.Fatal(err)
	}
	for path, least := range map[string]effort{"assets/app.0123456789ab.wasm": bestForBudgeted, "index.html": bestForAll} {
		for e := range bestForAll + 1 {
			files, err := compressAll(map[string][]byte{path: sample}, t.TempDir(), e)
			if err != nil {
				t.Fatal(err)
			}
			if got, want := bytes.Equal(files[0].Brotli, best), e >= least; got != want {
				t.Errorf("%s at effort %d: best quality = %t, want %t", path, e, got, want)
			}
		}
	}
}

// noise returns bytes that cannot be compressed.
func noise(n int) []byte {
	b := make([]byte, n)
	x := uint64(1)
	for i := range b {
		x = x*6364136223846793005 + 1442695040888963407
		b[i] = byte(x >> 56)
	}
	return b
}

// Nothing is compressed twice. A quick build reuses the best compression, but a full build never reuses the quick one.
func TestCache(t *testing.T) {
	dir := t.TempDir()
	best, quick := brotliCache{dir: dir}, brotliCache{dir: dir, quick: true}
	first, err := quick.compress(sample)
	if err != nil {
		t.Fatal(err)
	}
	second, err := best.compress(sample)
	if err != nil {
		t.Fatal(err)
	}
	if len(second) >= len(first) {
		t.Errorf("the best quality gives %d bytes, the quick one %d: was it taken from the cache?", len(second), len(first))
	}
	if third, _ := quick.compress(sample); !bytes.Equal(third, second) {
		t.Error("the quick build did not take the best that is there")
	}
	cached, _ := filepath.Glob(filepath.Join(dir, "*"))
	if len(cached) != 1 || os.WriteFile(cached[0], []byte("from the cache"), 0o644) != nil {
		t.Fatalf("the cache has %q", cached)
	}
	if b, _ := best.compress(sample); string(b) != "from the cache" {
		t.Error("it was compressed twice")
	}
}

// TestBudgets shows that a download that is too large fails the build, and says why.
func TestBudgets(t *testing.T) {
	file := func(name string, brotli int) builtFile {
		return builtFile{Path: "assets/" + strings.Replace(name, ".wasm", ".0123456789ab.wasm", 1), Content: make([]byte, 2_000_000), Brotli: make([]byte, brotli)}
	}
	var files []builtFile
	for name, budget := range sizeBudgets {
		files = append(files, file(name, budget))
	}
	table, err := sizeTable(files)
	if err != nil {
		t.Errorf("within the budgets: %v", err)
	}
	if !strings.Contains(table, "app.wasm") || !strings.Contains(table, strconv.Itoa(sizeBudgets["tools.wasm"])) {
		t.Errorf("the table does not tell the sizes:\n%s", table)
	}
	for size, fits := range map[int]bool{26_214_400: true, 26_214_401: false} {
		large := builtFile{Path: "film.gif", Content: make([]byte, size), Brotli: []byte{0}}
		if _, err := sizeTable(append(files, large)); (err == nil) != fits {
			t.Errorf("a file of %d bytes: %v", size, err)
		}
	}
	files[0].Brotli = append(files[0].Brotli, 0)
	if _, err = sizeTable(files); err == nil || !strings.Contains(err.Error(), "1 above its budget of "+strconv.Itoa(sizeBudgets[assetName(files[0].Path)])) {
		t.Errorf("above the budget: %v", err)
	}
	if _, err = sizeTable([]builtFile{file("app.wasm", 1)}); err == nil || !strings.Contains(err.Error(), "tools.wasm has a budget, but was not built") {
		t.Errorf("not built: %v", err)
	}
}
