package links

import (
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"testing"
)

// The Cloudflare Worker initializes all packages for each request.
func TestInitializationIsCheap(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^$")
	cmd.Env = append(os.Environ(), "GODEBUG=inittrace=1")
	output, err := cmd.CombinedOutput()
	packages := regexp.MustCompile(`init (parley/\S+) .* (\d+) bytes`).FindAllStringSubmatch(string(output), -1)
	if err != nil || len(packages) == 0 {
		t.Fatalf("%v: %s", err, output)
	}
	for _, match := range packages {
		if size, _ := strconv.Atoi(match[2]); size > 256<<10 {
			t.Errorf("initializing %s allocates %d bytes: defer the work with sync.OnceValue", match[1], size)
		}
	}
}

// The Cloudflare Worker calls New for each request.
func TestNewIsCheap(t *testing.T) {
	allocations := testing.AllocsPerRun(10, func() {
		if _, err := New(Config{PlaygroundHTML: []byte(testPage), EmbedHTML: []byte(testEmbed)}); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 150 {
		t.Errorf("New allocates %v times", allocations)
	}
}
