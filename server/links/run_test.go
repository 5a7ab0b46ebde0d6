package links

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"net/url"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/server/picture/offline"
	"parley/server/picture/poster"
	"parley/web/render/export/snippet"
	"parley/web/texts"
)

// recorded runs a script and returns its recording.
func recorded(t *testing.T, text string) replay.Recording {
	t.Helper()
	s, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	rec := replay.Recording{
		Epochs: replay.Epochs{Engine: c.Algorithm.Protocol.Epoch, World: replay.WorldEpochs},
		Script: s, End: s.Duration, Checks: []trace.Digest{}, KnownDigits: replay.DigestDigits,
	}
	for _, a := range s.Actions {
		w.RunUntil(a.At, 0)
		rec.Checks = append(rec.Checks, w.Digest())
	}
	w.RunUntil(s.Duration, 0)
	rec.Digest = w.Digest()
	if err := rec.Validate(); err != nil {
		t.Fatal(err)
	}
	return rec
}

const sampleScript = `title A leader <falls>
nodes 3
seed 7
for 1s
at 400ms crash n1
at 500ms mark N1 & its log are gone
`

func TestRead(t *testing.T) {
	rec := recorded(t, sampleScript)
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	fromText, err := Read(rec.Text())
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"a link's code": code, "with its #": "#" + code, "an address": "https://parley.example/#" + code + "&t=1s&view=ring", "with blanks round it": "  " + code + "\n",
	} {
		run, err := Read(text)
		if err != nil || run.Link != fromText.Link || run.Title != fromText.Title {
			t.Errorf("%s: %q %q, %v; want %q as from the text", name, run.Title, run.Link, err, fromText.Link)
		}
	}
	if fromText.Title != "A leader <falls>" || !strings.HasPrefix(phrase.English(fromText.Description), "A run of Raft, 1\u202fs long. Nodes: 3.") {
		t.Errorf("it is called %q and says %q", fromText.Title, fromText.Description)
	}
	var doc struct {
		Format, Nodes, Actions           int
		Engine, Seed, Digest, Link, Text string
		End                              int64
		Markers                          []struct {
			Time    int64
			Caption string
		}
	}
	if err := json.Unmarshal(fromText.JSON(), &doc); err != nil {
		t.Fatal(err)
	}
	if doc.Format != 1 || doc.Nodes != 3 || doc.Actions != 1 || doc.Engine != "raft" || doc.Seed != "7" || doc.End != 1e9 || doc.Digest != rec.Digest.String() || doc.Link != code ||
		len(doc.Markers) != 1 || doc.Markers[0].Time != 5e8 || doc.Markers[0].Caption != "N1 & its log are gone" {
		t.Errorf("the JSON is %s", fromText.JSON())
	}
	if again, err := Read(doc.Text); err != nil || again.Link != code {
		t.Errorf("the text of the JSON gives %q, %v", again.Link, err)
	}
	other := rec
	other.Epochs.Engine++
	if fromText.HasOtherEpoch {
		t.Error("a run of the present is said to be of another epoch")
	}
	if run, err := Read(other.Text()); err != nil || !run.HasOtherEpoch {
		t.Errorf("a run of another epoch: %t, %v", run.HasOtherEpoch, err)
	}
	if strings.Contains(string(fromText.JSON()), "<falls>") {
		t.Error("the JSON has a < in it that a careless page could take for markup")
	}
	untitled, err := Read(strings.Replace(rec.Text(), "title A leader <falls>\n", "", 1))
	if err != nil || phrase.English(untitled.Title) != "Raft, seed 7" {
		t.Errorf("without a title it is called %q, %v", untitled.Title, err)
	}
}

// A link that another program has compressed is kept as it is. Compressing it again could take seconds, because 1,500
// characters can hold 200 kB.
func TestReadKeepsTheLink(t *testing.T) {
	rec := recorded(t, sampleScript)
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	b, err := base64.RawURLEncoding.DecodeString(code[1:])
	if err != nil {
		t.Fatal(err)
	}
	const armour = 7                                         // length and check, see package replay
	body := bytes.Index(b, []byte("raft")) + len("raft") + 2 // behind both epochs
	rest := bytes.NewReader(b[body:])                        // a flate reader takes no byte too many from it
	plain, err := io.ReadAll(flate.NewReader(rest))
	if err != nil {
		t.Fatal(err)
	}
	packed := bytes.NewBuffer(bytes.Clone(b[armour:body]))
	w, _ := flate.NewWriter(packed, flate.HuffmanOnly)
	_, _ = w.Write(plain)
	_ = w.Close()
	_, _ = rest.WriteTo(packed)
	n := packed.Len()
	other := binary.LittleEndian.AppendUint32([]byte{byte(n), byte(n >> 8), byte(n >> 16)}, crc32.ChecksumIEEE(packed.Bytes()))
	link := code[:1] + base64.RawURLEncoding.EncodeToString(append(other, packed.Bytes()...))
	run, err := Read(link)
	if err != nil || link == code || run.Link != link {
		t.Errorf("%s is read as %s, %v", link, run.Link, err)
	}
}

// Each kind of invalid recording has its own message.
func TestReadRefuses(t *testing.T) {
	rec := recorded(t, sampleScript)
	code, _ := rec.Link()
	altered := []byte(code)
	altered[len(altered)/2] ^= 1
	seen := map[string]bool{}
	for text, says := range map[string]string{
		sampleScript:       "it is a script, not a recording",
		code[:len(code)-9]: "the link is truncated",
		string(altered):    "the link is corrupt",
		"9" + code[1:]:     `starts with "9"`,
		"s=first-election": "built-in scenario",
		"#":                "has no recording",
		"hello world":      "line 1",
		strings.Replace(rec.Text(), "nodes 3", "nodes 3\nengine telepathy", 1): "telepathy",
		strings.Replace(rec.Text(), "world 1", "world 99", 1):                  "needs a later version of Parley",
	} {
		_, err := Read(text)
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%.60q: %v, want %q", text, err, says)
			continue
		}
		if strings.HasSuffix(err.Error(), ".") || seen[err.Error()] {
			t.Errorf("%.60q: %q ends with a full stop, or was said before", text, err)
		}
		seen[err.Error()] = true
	}
}

// Each scenario that comes with Parley has an address and a moment for its picture.
func TestNamed(t *testing.T) {
	for _, e := range library.All() {
		run, ok := FindScenario(e.Name)
		if !ok || run.Title != e.Title || run.Description != e.Summary || run.Engine != e.Engine || run.Link != "s="+e.Name || !json.Valid(run.JSON()) {
			t.Errorf("%s: %+v, %t", e.Name, run, ok)
		}
	}
	if _, ok := FindScenario("raft-telepathy"); ok {
		t.Error("there is a scenario raft-telepathy")
	}
}

func TestALookIsCompletedByItsLink(t *testing.T) {
	for _, c := range []struct {
		look snippet.Look
		link string
		want snippet.Look
	}{
		{snippet.Look{}, "#s=a&t=m3&until=2s&view=ring,logs", snippet.Look{T: "m3", Until: "2s", View: "ring,logs"}},
		{snippet.Look{}, "#s=a&t=0s", snippet.Look{T: "0s"}},
		{snippet.Look{T: "e1", Until: "e2", View: "feed"}, "#s=a&t=1s&until=2s&view=logs", snippet.Look{T: "e1", Until: "e2", View: "feed"}},
	} {
		a, err := replay.ParseAddress(c.link)
		if got := (Look{Look: c.look}).WithLinkDefaults(a).Look; err != nil || got != c.want {
			t.Errorf("%+v and %s give %+v, %v", c.look, c.link, got, err)
		}
	}
}

func TestEachParameterReachesItsField(t *testing.T) {
	query, _ := url.ParseQuery("t=m1&until=m2&view=logs&mode=play&theme=dark&lang=zh&speed=2&loop=1&width=320")
	look, err := ParseLook(query)
	if want := (Look{Look: snippet.Look{T: "m1", Until: "m2", View: "logs", Mode: "play", Theme: "dark", Lang: "zh", Speed: "2", Loop: "1"}, Width: "320"}); err != nil || look != want {
		t.Errorf("the look is %+v, %v", look, err)
	}
	if got := look.Query().Encode(); got != query.Encode() {
		t.Errorf("the look is written as %s", got)
	}
	if got := look.PosterOptions(5); got != (poster.Options{RunEnd: 5, Moment: "m1", View: "logs", Theme: "dark", Lang: "zh", Width: 320, Interactive: true, Until: "m2", Speed: 2}) {
		t.Errorf("the picture shows %+v", got)
	}
}

// A title that Parley makes is a phrase, which has invisible marks until it is translated.
func TestTitlesOfFilesAreTranslated(t *testing.T) {
	rec := recorded(t, "nodes 3\nseed 7\nfor 1s\n")
	run, err := Read(rec.Text())
	if err != nil || !strings.Contains(string(run.JSON()), `"title":"Raft, seed 7"`) {
		t.Fatalf("the JSON is %s, %v", run.JSON(), err)
	}
	site := func(string) ([]byte, error) { return []byte(testEmbed), nil }
	for _, lang := range texts.Codes() {
		f, err := Figure(t.Context(), site, run, Look{Look: snippet.Look{Lang: lang}}, "", poster.ServerBudget)
		if want, _ := texts.Translate(lang, run.Title); err != nil || f.Title != want || !strings.Contains(string(f.Page), "<title>"+want+" – ") {
			t.Errorf("the page in %s is %s, %v", lang, f.Page, err)
		}
		for width, picture := range map[int]offline.Picture{320: f.Narrow, 640: f.Wide} {
			if size := fmt.Sprintf(` width="%d" height="%d" `, width, picture.Height); !strings.Contains(string(picture.SVG), size) {
				t.Errorf("a picture does not have%s", size)
			}
		}
	}
}

func TestAnExportedFigureHasThePreviewsOfItsLook(t *testing.T) {
	run, _ := FindScenario("raft-leader-crash")
	site := func(string) ([]byte, error) { return []byte(testEmbed), nil }
	for look, want := range map[snippet.Look]int{{Poster: "m4"}: 8, {Theme: "dark", Lang: "en"}: 2, {View: "logs"}: 0} {
		f, err := Figure(t.Context(), site, run, Look{Look: look}, "", poster.ServerBudget)
		if err != nil || len(f.OwnFiles) != want {
			t.Errorf("%+v: got %d previews, want %d (error: %v)", look, len(f.OwnFiles), want, err)
		}
		if svg := string(f.OwnFiles["/preview.figure-dark-en.svg"]); want > 0 && !strings.Contains(svg, run.Script.Markers[0].Caption[:10]) {
			t.Errorf("%+v: the preview lacks the first caption: %.300s", look, svg)
		}
	}
}

func TestARunThatIsTooLargeGetsAPictureOfItsTitle(t *testing.T) {
	rec := recorded(t, "title Seventeen\nnodes 17\nfor 1ms\n")
	run, _ := Read(rec.Text())
	if svg, err := drawPoster(t.Context(), run, Look{}); err != nil || !strings.Contains(string(svg), ">Seventeen<") || strings.Contains(string(svg), "<circle") {
		t.Errorf("the picture is %s, %v", svg, err)
	}
}
