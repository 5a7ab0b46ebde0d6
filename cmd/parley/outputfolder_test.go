package main

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(content), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
}

func symlink(t *testing.T, target, name string) {
	t.Helper()
	if err := os.Symlink(target, name); err != nil {
		t.Skip(err) // Windows requires a privilege
	}
}

// mustHold compares the regular files below a folder, except the marker of a site, with want.
func mustHold(t *testing.T, dir string, want map[string]string) {
	t.Helper()
	got := map[string]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || d.Name() == siteMarker {
			return err
		}
		content, err := os.ReadFile(filepath.Join(dir, name))
		got[name] = string(content)
		return err
	})
	if err != nil || !maps.Equal(got, want) {
		t.Fatalf("the folder holds %q, want %q (%v)", got, want, err)
	}
}

// publish writes a site whose files all have the same content.
func publish(ctx context.Context, dir, content string, names ...string) error {
	files := map[string][]byte{}
	for _, name := range names {
		files[name] = []byte(content)
	}
	folder, err := new(siteOptions).readFolder(dir)
	if err != nil {
		return err
	}
	return folder.mirror(ctx, files)
}

func mustPublish(t *testing.T, dir, content string, names ...string) {
	t.Helper()
	if err := publish(t.Context(), dir, content, names...); err != nil {
		t.Fatal(err)
	}
}

func TestAnUpdateTouchesOnlyItsOwnFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	mustPublish(t, dir, "1", "index.html", "a/old", "b/c/old")
	writeFiles(t, dir, map[string]string{"README": "mine", "a/notes": "mine", "same": "2"})
	mustPublish(t, dir, "2", "index.html", "same")
	if _, err := os.Stat(filepath.Join(dir, "b")); err == nil {
		t.Error("an empty folder is left")
	}

	// A name that the site no longer uses is free for the user.
	writeFiles(t, dir, map[string]string{"a/old": "mine"})
	mustPublish(t, dir, "3", "index.html")
	want := map[string]string{"index.html": "3", "README": "mine", "a/notes": "mine", "a/old": "mine", "same": "2"}
	mustHold(t, dir, want)

	for _, name := range []string{"README", "README/x", "a", "a/old"} {
		if err := publish(t.Context(), dir, "4", "A", "index.html", name); err == nil || !strings.Contains(err.Error(), "in the way") {
			t.Errorf("writing %s: %v", name, err)
		}
		mustHold(t, dir, want)
	}
}

func TestAnUpdateKeepsEditedFiles(t *testing.T) {
	for _, edited := range []string{"index.html", "stale/page.html"} {
		dir := t.TempDir()
		mustPublish(t, dir, "1\n", "a", "index.html", "stale/page.html")
		files := map[string]string{"a": "1\r\n", "index.html": "1\n", "stale/page.html": "1\n"} // a checkout on Windows is no edit
		files[edited] += "mine"
		writeFiles(t, dir, files)

		err := publish(t.Context(), dir, "2", "a", "index.html")
		if err == nil || !strings.Contains(err.Error(), filepath.FromSlash(edited)+" has been edited") || !strings.Contains(err.Error(), "-replace") {
			t.Errorf("with an edit of %s: %v", edited, err)
		}
		mustHold(t, dir, files)

		folder, err := (&siteOptions{replace: true}).readFolder(dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := folder.mirror(t.Context(), map[string][]byte{"index.html": []byte("2")}); err != nil {
			t.Fatal(err)
		}
		mustHold(t, dir, map[string]string{"index.html": "2"})
	}
}

// Going back to what an earlier run wrote is an edit too.
func TestOnlyTheLatestContentCountsAsUnedited(t *testing.T) {
	dir := t.TempDir()
	mustPublish(t, dir, "1", "a")
	mustPublish(t, dir, "2", "a")
	writeFiles(t, dir, map[string]string{"a": "1"})
	if publish(t.Context(), dir, "3", "a") == nil {
		t.Error("the file was replaced")
	}
}

func TestAMarkerWithoutHashesGetsThem(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{exportMarker: `["a", "b", "gone"]`, "a": "1", "b": "1"})
	write := func(name string) error {
		folder, err := readOutputFolder(dir, exportMarker, false)
		if err == nil {
			_, err = folder.write(t.Context(), map[string][]byte{name: []byte("2")})
		}
		return err
	}

	if err := write("a"); err != nil {
		t.Fatal(err)
	}
	writeFiles(t, dir, map[string]string{"b": "edited", "gone": "mine"})
	for _, name := range []string{"b", "gone"} {
		if write(name) == nil {
			t.Errorf("%s was replaced", name)
		}
	}
}

func TestAnInterruptedUpdateCanBeRepeated(t *testing.T) {
	dir := t.TempDir()
	mustPublish(t, dir, "1", "old", "a", "c")
	if err := publish(canceled(t), dir, "2", "a", "b", "c"); !errors.Is(err, errInterrupted) {
		t.Fatal(err)
	}
	writeFiles(t, dir, map[string]string{"a": "2", "b": "2"})

	mustPublish(t, dir, "3", "a")
	mustHold(t, dir, map[string]string{"a": "3"})
}

func TestMarkersAndLinksLeadNowhere(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "site")
	mine := map[string]string{"home/file": "mine", "site/.git/HEAD": "mine", "site/course/file": "mine"}
	writeFiles(t, root, mine)
	symlink(t, "../home", filepath.Join(dir, "outside"))
	symlink(t, "../home/file", filepath.Join(dir, "link"))

	absolute := filepath.ToSlash(filepath.Join(root, "home/file"))
	for _, name := range []string{"../home/file", absolute, "", ".", "course", ".git/HEAD", "outside/file", "link"} {
		writeFiles(t, dir, map[string]string{siteMarker: `["` + name + `"]`})
		_ = publish(t.Context(), dir, "") // it may refuse the marker, or ignore the name
		mustHold(t, root, mine)
	}
	for _, name := range []string{"outside/file", "outside/new", "link"} {
		writeFiles(t, dir, map[string]string{siteMarker: `["` + name + `"]`})
		if err := publish(t.Context(), dir, "site", name); err == nil {
			t.Errorf("%s was written", name)
		}
		mustHold(t, root, mine)
	}
}

func TestExportReplacesOnlyItsOwnFiles(t *testing.T) {
	needSite(t)
	dir := t.TempDir()
	export := func(stdin string, args ...string) result {
		return parley(stdin, append([]string{"export", "-format", "html", "-dir", dir, "-path", "/figures"}, args...)...)
	}

	mine := map[string]string{"index.html": "mine"}
	writeFiles(t, dir, mine)
	r := export("title Index\nnodes 1\nfor 1s\n", "-")
	if r.status != statusUsage || r.stdout != "" || !strings.Contains(r.stderr, "index.html is in the way") {
		t.Errorf("a figure named Index: %+v", r)
	}
	mustHold(t, dir, mine)

	if r := export("", "/embed?s=raft-figure-8&t=m1"); r.status != statusOK || r.stderr != "" {
		t.Errorf("the first export: %+v", r)
	}
	r = export("", "-replace", "/embed?s=raft-figure-8&t=m3")
	figure := filepath.Join(dir, "raft-figure-8")
	if r.status != statusOK || r.stderr != "Replaced "+figure+".html\nReplaced "+figure+".phone.svg\nReplaced "+figure+".svg\n" {
		t.Errorf("the second export: %+v", r)
	}
}

func TestASiteKeepsAnEditWhileThereIsNothingNew(t *testing.T) {
	dir := t.TempDir()
	mustPublish(t, dir, "1", "index.html")
	writeFiles(t, dir, map[string]string{"index.html": "mine"})
	mustPublish(t, dir, "1", "index.html", "new")
	mustHold(t, dir, map[string]string{"index.html": "mine", "new": "1"})

	// After an interruption, it is unknown which content was edited.
	writeFiles(t, dir, map[string]string{"index.html": "1"})
	if err := publish(canceled(t), dir, "2", "index.html", "new"); !errors.Is(err, errInterrupted) {
		t.Fatal(err)
	}
	writeFiles(t, dir, map[string]string{"index.html": "mine"})
	if publish(t.Context(), dir, "2", "index.html", "new") == nil {
		t.Error("the edit was taken for one of the new content")
	}
}
