package pagetest

import (
	"cmp"
	"context"
	"maps"
	"sync"

	"parley/content"
	"parley/server/site/sitegen"
	"parley/web/app/classroom"
	"parley/web/app/share"
	"parley/web/lesson"
)

// Platform records the page's requests to the browser.
type Platform struct {
	EngineFiles
	Address, Saved string
	SavedName      string
	Time           string // see LocalTime
	Copied         []string
	Short          func(url, why string)
	Script         string                      // of the room that was asked for
	Made, Hosted   func(classroom.CreatedRoom) // finish CreateRoom and HostRoom
	Opened         []string                    // in other tabs
	Blocked        bool                        // the browser opens none
	NoClipboard    bool                        // the browser copies nothing
	NoShortLinks   bool                        // the server creates none
	FullScreen     bool
	Reloads        int
	Order          share.ExportRequest // of the file that was made last
	Awake          bool
	Draft          share.EditorRequest // with which the editor of figures was opened
	Sites          []string            // at which other devices reach the server; nil: that of the page
	Slow           bool                // a lesson arrives only when the test calls its entry in fetches
	Fetches        []func()
	Offline        bool // neither a lesson nor Sites can be fetched
}

// LocalTime returns Time, or else a fixed time.
func (o *Platform) LocalTime() string { return cmp.Or(o.Time, "2027-01-05 10:15") }

func (o *Platform) ChooseFile() {}
func (o *Platform) CreateRoom(script, _ string, done func(classroom.CreatedRoom)) {
	o.Script, o.Made = script, done
}

func (o *Platform) HostRoom(script string, done func(classroom.CreatedRoom)) {
	o.Script, o.Hosted = script, done
}

func (o *Platform) OpenFigureEditor(request share.EditorRequest) { o.Draft = request }

func (o *Platform) FetchSites(done func(sites []string, ok bool)) {
	if o.Offline {
		done(nil, false)
		return
	}
	if o.Sites == nil {
		o.Sites = []string{o.Site()}
	}
	done(o.Sites, true)
}

func (o *Platform) FetchLesson(name string, done func(files, why string)) {
	if o.Slow {
		o.Fetches = append(o.Fetches, func() { new(Platform).FetchLesson(name, done) })
		return
	}
	if o.Offline {
		done("", "the network is down")
		return
	}
	if name == "list" {
		done("leader-crash raft The leader crashes\n\nstop challenges Stop it\n", "")
		return
	}
	all, err := AllLessons()
	if err != nil || all[name] == nil {
		done("", "")
		return
	}
	files := maps.Clone(all[name])
	delete(files, "zh.txt")
	files[lesson.NextFile] = "paxos-duel\nDueling proposers"
	if plan, _ := lesson.Parse(name, files, "en"); plan != nil {
		files[lesson.MomentsFile], _ = sitegen.Moments(context.Background(), plan, files)
	}
	done(lesson.Bundle(files), "")
}

// AllLessons returns the files of the lessons, by name.
var AllLessons = sync.OnceValues(func() (map[string]lesson.Files, error) {
	published, err := sitegen.Published(content.Files)
	if err != nil {
		return nil, err
	}
	return published.Lessons, nil
})

func (o *Platform) OpenTab(address string) bool {
	if !o.Blocked {
		o.Opened = append(o.Opened, address)
	}
	return !o.Blocked
}

func (o *Platform) ReserveTab(string) func(string) {
	if o.Blocked {
		return nil
	}
	o.Opened = append(o.Opened, "about:blank")
	return func(address string) { o.Opened[len(o.Opened)-1] = address }
}

func (o *Platform) ExplainInReservedTab(string) {}

func (o *Platform) Reload()           { o.Reloads++ }
func (o *Platform) ToggleFullScreen() { o.FullScreen = !o.FullScreen }

func (o *Platform) SetKeepAwake(on bool) { o.Awake = on }

func (o *Platform) Site() string                             { return "https://parley.example" }
func (o *Platform) Server() string                           { return o.Site() }
func (o *Platform) ShowAddress(address string)               { o.Address = address }
func (o *Platform) AddEntry(address string)                  { o.Address = address }
func (o *Platform) SaveFile(name, _, text string)            { o.SavedName, o.Saved = name, text }
func (o *Platform) AskShortLinks(done func(bool))            { done(o.NoShortLinks) }
func (o *Platform) Shorten(_ string, done func(_, _ string)) { o.Short = done }
func (o *Platform) Copy(text string, done func(ok bool)) {
	o.Copied = append(o.Copied, text)
	done(!o.NoClipboard)
}
func (o *Platform) CopyQRCode(text string, done func(ok bool)) { o.Copy("code of "+text, done) }
func (o *Platform) ExportFile(_ [][]byte, order share.ExportRequest, done func(why string)) {
	o.Order = order
	done("")
}

// Rows are the things that the dialog offers to copy.
func (p *Visitor) Rows() map[string]string {
	rows := Storage{}
	for _, r := range p.Screen().Sharing.Rows {
		rows[r.Name] = r.Text
	}
	return rows
}
