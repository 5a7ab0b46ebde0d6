package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus/sim/trace"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/cloudflare"
	"parley/server/relay/bot"
)

// storedFolder has what the two servers of commit 8d7ab05ca stored when a program made five short links, opened three, and
// held two rooms with three bots each. The last link was then removed as docs/hosting.md describes. Never change these files.
//
//   - data is the folder of parley serve -data.
//   - worker.json is a dump of the KV namespace and the Durable Objects of the Worker on workerd.
//   - data-seen.json and worker-seen.json are what the program had received from each server.
const storedFolder = "testdata/stored/8d7ab05ca"

// resultsFolder has a room of commit 100fba355, the first whose record has results. Two namesakes were asked three
// questions. The second one missed a question, and was removed at the end. Never change these files.
const resultsFolder = "testdata/stored/100fba355"

// laterWorkerFolder has what the Worker of commit 60446f9e1 stored for the same links and rooms as in storedFolder. Its
// links have no expiry date, and its rooms have results and the key registeredCode. Never change these files.
const laterWorkerFolder = "testdata/stored/60446f9e1"

func TestStoredDataFolderOpens(t *testing.T) {
	checkStored(t, serveStored(t, storedFolder), storedFolder+"/data-seen.json")
}

func TestStoredResultsOpen(t *testing.T) {
	v := enterStoredResults(t, resultsFolder)
	var steps []string
	for _, q := range v.Results.List {
		steps = append(steps, fmt.Sprint(q.Index, q.Given, q.Missed))
	}
	expectStored(t, "the results", strings.Join(steps, "; "), "1 [{3 4} {2 1}] []; 2 [{2 2}] [3]; 3 [{3 4} {2 3}] []")
	expectStored(t, "the names", fmt.Sprint(v.Results.Names), "[{3 Student (3)} {2 Student}]")
}

// Each folder has a room in the second of two runs of a lesson, in which one of two students missed a question. The other
// then reported that their page lacks the lesson. Commit 49117facd is the first whose record has that, and the end of a
// lesson. Never change these files.
func TestStoredLessonsOpen(t *testing.T) {
	for commit, isLater := range map[string]bool{"0eae4a2de": false, "49117facd": true} {
		t.Run(commit, func(t *testing.T) {
			v := enterStoredResults(t, "testdata/stored/"+commit)
			q := v.Results.List[0]
			expectStored(t, "the results", fmt.Sprint(v.Results.Run, q.Index, q.Given, q.Missed), "3 3 [{2 2}] [3]")
			expectStored(t, "the names", fmt.Sprint(v.Results.Names), "[{2 Student 1} {3 Student 2}]")
			expectStored(t, "the run begins again", v.Room.Restarted, false)
			expectStored(t, "the lesson's step", v.Questions.LessonStep, 3)
			expectStored(t, "the end of the lesson", v.Room.LessonEnded, isLater)
			expectStored(t, "the page that lacks the lesson", v.Room.Members[1].LacksLesson, isLater)
		})
	}
}

// The folder has a room of Redis that was paused after it had lost writes. Commit 48fb80b80 reported only those that no later
// write had replaced, so its record counts fewer events. Never change these files.
func TestStoredLossyRoomOpens(t *testing.T) {
	const folder = "testdata/stored/48fb80b80"
	seen := readSeenRoom(t, folder)
	v := enterStoredRoom(t, serveStored(t, folder), seen.ID, seen.Tokens[0], func(v *bot.View) bool {
		return v.Room.Restarted || trace.Digest(v.Head.Digest).String() == seen.Digest
	})

	expectStored(t, "the run begins again", v.Room.Restarted, false)
	world, err := v.Replay()
	if err != nil {
		t.Fatal(err)
	}
	_, events := world.Drain()
	expectStored(t, "the digest", trace.Digest(0).AddAll(events).String(), seen.Digest)
}

// enterStoredResults enters the only room of a fixture as an owner, and waits for its results.
func enterStoredResults(t *testing.T, folder string) bot.View {
	t.Helper()
	seen := readSeenRoom(t, folder)
	return enterStoredRoom(t, serveStored(t, folder), seen.ID, seen.OwnerKey, func(v *bot.View) bool { return v.Results.Run != 0 })
}

func readSeenRoom(t *testing.T, folder string) (seen seenRoom) {
	t.Helper()
	content, err := os.ReadFile(folder + "/data-seen.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(content, &seen); err != nil {
		t.Fatal(err)
	}
	return seen
}

// serveStored starts the program on a copy of a fixture's data folder, and returns its URL.
func serveStored(t *testing.T, folder string) string {
	t.Helper()
	p := &running{file: program(t), dir: t.TempDir(), address: "127.0.0.1:0"}
	if err := os.CopyFS(p.dir, os.DirFS(folder+"/data")); err != nil {
		t.Fatal(err)
	}
	p.start(t)
	t.Cleanup(func() {
		_ = p.cmd.Process.Kill()
		_ = p.cmd.Wait()
		if t.Failed() {
			t.Logf("the server says:\n%s", &p.stderr)
		}
	})
	return "http://" + p.address
}

func TestExtendedStoredWorkerValuesOpen(t *testing.T) {
	tier.Extended.Require(t)
	for _, folder := range []string{storedFolder, laterWorkerFolder} {
		t.Run(filepath.Base(folder), func(t *testing.T) {
			checkStored(t, startStoredWorker(t, folder), folder+"/worker-seen.json")
		})
	}
}

// startStoredWorker starts the Worker on the values of a fixture's dump, and returns its URL.
func startStoredWorker(t *testing.T, folder string) string {
	t.Helper()
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	options := cloudflare.Options{Folder: "../build/worker", DataFolder: t.TempDir()}
	seed := exec.Command("node", filepath.Join(here, "testdata/stored/seed.mjs"), filepath.Join(here, folder, "worker.json"), options.DataFolder)
	seed.Dir = options.Folder
	if said, err := seed.CombinedOutput(); err != nil {
		t.Fatalf("seed.mjs, which needs `make worker`: %v\n%s", err, said)
	}

	worker, err := cloudflare.Start(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := worker.Stop(); err != nil || t.Failed() {
			t.Errorf("the Worker ended with %v, and says:\n%s", err, worker.Log())
		}
	})
	return worker.URL
}

// seenLink is a short link as its creator has seen it.
type seenLink struct {
	ID, Title, Code string
	Removed         bool
}

// seenRoom is a room as its members saw it last.
type seenRoom struct {
	ID, Code, OwnerKey string
	Tokens             []string // of the members 1, 2 and 3
	Actions            []string
	Events             uint32
	Digest             string
}

// checkStored checks that the server at url has all the links and rooms that a fixture's file lists.
func checkStored(t *testing.T, url, seenFile string) {
	t.Helper()
	content, err := os.ReadFile(seenFile)
	if err != nil {
		t.Fatal(err)
	}
	var seen struct {
		Links              []seenLink
		Lesson, Playground seenRoom
	}
	if err := json.Unmarshal(content, &seen); err != nil || len(seen.Links) == 0 {
		t.Fatalf("%s has %d links: %v", seenFile, len(seen.Links), err)
	}

	for _, link := range seen.Links {
		t.Run("link "+link.Title, func(t *testing.T) { checkStoredLink(t, url, link) })
	}
	t.Run("room with a lesson", func(t *testing.T) { checkStoredLessonRoom(t, url, seen.Lesson) })
	t.Run("room with actions", func(t *testing.T) { checkStoredPlaygroundRoom(t, url, seen.Playground) })
}

func checkStoredLink(t *testing.T, url string, link seenLink) {
	if link.Removed {
		opened, _ := fetch(t, "GET", url+"/s/"+link.ID, "")
		expectStored(t, "the status of opening it", opened.StatusCode, http.StatusGone)
		made, _ := fetch(t, "POST", url+"/s", link.Code)
		expectStored(t, "the status of making it again", made.StatusCode, http.StatusGone)
		return
	}

	for path, want := range map[string]string{link.ID: "<title>" + link.Title + " – ", link.ID + ".json": `"link":"` + link.Code + `"`} {
		if r, body := fetchPatiently(t, "GET", url+"/s/"+path, ""); r.StatusCode != http.StatusOK || !strings.Contains(body, want) {
			t.Errorf("GET /s/%s: %d %.300s, want %s", path, r.StatusCode, body, want)
		}
	}
	if _, body := fetch(t, "POST", url+"/s", link.Code); !strings.Contains(body, "/s/"+link.ID) {
		t.Errorf("sharing the run again gives %s, want the ID %s", body, link.ID)
	}
}

func checkStoredLessonRoom(t *testing.T, url string, seen seenRoom) {
	v := openStoredRoom(t, url, seen, "The leader crashes")
	expectStored(t, "the lesson", v.Room.Lesson, "leader-crash")
	expectStored(t, "the members", membersOf(&v), "1 Teacher (owner, creator); 2 Student 1 (N2); 3 学生 2 ()")
	expectStored(t, "the rights", v.Room.Rights, frame.MayControlNode)
	expectStored(t, "the pace", v.Room.Pace, 500_000_000)
	expectStored(t, "skipping idle times", v.Room.SkipIdle, true)
	expectStored(t, "the run's number", v.Room.RunNumber, 2)
	if runs := v.Room.EarlierRuns; len(runs) != 1 || runs[0].Title != "Warm-up" {
		t.Errorf("the earlier runs are %+v", runs)
	}

	expectStored(t, "the way of asking", v.Questions.Mode, frame.AsksAndWaits)
	expectStored(t, "the lesson's step", v.Questions.LessonStep, 2)
	answers := []frame.MemberAnswer{{Member: 2, Choice: 1}, {Member: 3, Choice: 2}}
	if list := v.Questions.List; len(list) != 1 || list[0].Kind != frame.QuestionFromLesson || list[0].Index != 3 ||
		list[0].Open || !slices.Equal(list[0].Given, answers) {
		t.Errorf("the questions are %+v, want that of step 3, closed, with the answers %v", list, answers)
	}
	if list := v.Results.List; len(list) != 1 || list[0].Index != 3 || !slices.Equal(list[0].Given, answers) {
		t.Errorf("the results are %+v, want that question", list)
	}
	expectStored(t, "the names in the results", fmt.Sprint(v.Results.Names), "[{2 Student 1} {3 学生 2}]")

	newcomer := enterStoredRoom(t, url, seen.ID, "", func(v *bot.View) bool { return v.Connection.State != frame.Connecting })
	expectStored(t, "the state of a newcomer", newcomer.Connection.State, frame.Knocking)
	checkStoredCredentials(t, url, seen)
}

func checkStoredPlaygroundRoom(t *testing.T, url string, seen seenRoom) {
	v := openStoredRoom(t, url, seen, "Paxos 课堂")
	expectStored(t, "the members", membersOf(&v), "1 Teacher (owner, creator); 2 Student 1 (owner); 3 学生 2 (N3)")
	expectStored(t, "the rights", v.Room.Rights, frame.MayAct)
	expectStored(t, "the pace", v.Room.Pace, 1_000_000_000)
	expectStored(t, "skipping idle times", v.Room.SkipIdle, false)
	expectStored(t, "the lock", v.Room.Locked, false)
	checkStoredCredentials(t, url, seen)
}

// openStoredRoom finds a room by its code, returns to it as its creator, and checks that it has all of its run.
func openStoredRoom(t *testing.T, url string, seen seenRoom, title string) bot.View {
	r, page := fetch(t, "GET", url+"/join?code="+seen.Code, "")
	if r.Request.URL.Path != "/r/"+seen.ID || !strings.Contains(page, title) {
		t.Errorf("the code leads to %s with the status %d, want the page of %q", r.Request.URL, r.StatusCode, title)
	}

	v := enterStoredRoom(t, url, seen.ID, seen.Tokens[0], func(v *bot.View) bool {
		hasQuestions := v.Room.Lesson == "" || v.Questions.Mode != frame.AsksNever && v.Results.Run != 0
		return v.Room.Restarted || len(v.Room.Seats) > 0 && v.Head.EventCount >= seen.Events && hasQuestions
	})
	expectStored(t, "the title", v.Room.Title, title)
	expectStored(t, "the code", v.Room.Code, seen.Code)
	expectStored(t, "the state", v.Room.State, frame.Paused)

	// A room may resume a few events later, since a tab gets its work ahead of time.
	world, err := v.Replay()
	if err = errors.Join(err, v.VerifyReplay()); err != nil || v.Room.Restarted {
		t.Fatalf("the run is lost: %v; the room is %+v", err, v.Room)
	}
	_, events := world.Drain()
	expectStored(t, "the digest", fmt.Sprintf("%016x", uint64(trace.Digest(0).AddAll(events[:seen.Events]))), seen.Digest)

	var actions []string
	for _, a := range v.Actions {
		actions = append(actions, fmt.Sprintf("member %d: %s", a.Member, a.Line))
	}
	if !slices.Equal(actions, seen.Actions) {
		t.Errorf("the actions are %q, want %q", actions, seen.Actions)
	}
	return v
}

// checkStoredCredentials checks that the students' tokens and the owner key still work.
func checkStoredCredentials(t *testing.T, url string, seen seenRoom) {
	hasJoined := func(v *bot.View) bool { return v.Joined.Member != 0 && len(v.Room.Members) > 0 }
	for i := 1; i < len(seen.Tokens); i++ {
		v := enterStoredRoom(t, url, seen.ID, seen.Tokens[i], hasJoined)
		expectStored(t, "the member of a token", int(v.Joined.Member), i+1)
	}

	v := enterStoredRoom(t, url, seen.ID, seen.OwnerKey, hasJoined)
	if !slices.ContainsFunc(v.Room.Members, func(m frame.Member) bool { return m.Number == v.Joined.Member && m.Owner }) {
		t.Errorf("the owner key gives member %d of %s", v.Joined.Member, membersOf(&v))
	}
}

// enterStoredRoom connects a bot until the end of the test, and returns its view as soon as that is ready.
func enterStoredRoom(t *testing.T, url, id, token string, isReady func(*bot.View) bool) bot.View {
	t.Helper()
	b := bot.Join(bot.Config{URL: url, Room: id, Token: token})
	t.Cleanup(b.Kill)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	v, err := b.WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Closed || isReady(v) })
	if err != nil || v.Connection.State == frame.Closed {
		t.Fatalf("enter the room: %v; the bot sees %+v", err, b.View())
	}
	return v
}

// membersOf lists the members of a room with their roles and nodes.
func membersOf(v *bot.View) string {
	var members []string
	for _, m := range v.Room.Members {
		var roles []string
		if m.Owner {
			roles = append(roles, "owner")
		}
		if m.Creator {
			roles = append(roles, "creator")
		}
		for i, seat := range v.Room.Seats {
			if seat.Member == m.Number {
				roles = append(roles, fmt.Sprint("N", i+1))
			}
		}
		members = append(members, fmt.Sprintf("%d %s (%s)", m.Number, m.Name, strings.Join(roles, ", ")))
	}
	return strings.Join(members, "; ")
}

func expectStored[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}
