package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
	"parley/web/render/export"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/timeline"
)

// brokersUpdate has an outage of ten seconds. Kafka's own min.insync.replicas, 1, would shorten it.
const brokersUpdate = `title Writes fail during an update
engine kafka
option min.insync.replicas 2
hosts kraft-1 kafka-1 kafka-2 kafka-3
clients 4
pace 5/s
starts 14:10:00
for 20s
at 14:10:02 stop kafka-3
at 14:10:05 cut kafka-1 <> kafka-2
at 14:10:15 heal all
at 14:10:15 mark The rule is removed.
`

const inTheOutage = 6 * consensus.Second

// timelineTexts returns the texts of the timeline on the page.
func timelineTexts(t *testing.T, p *pagetest.Visitor) string {
	t.Helper()
	var texts []string
	for _, shape := range scenetest.Shapes(t, &timeline.Timeline{EventIndex: new(timeline.EventIndex)}, 900, 400, p.Scene(p.Side())) {
		if shape.Op == display.OpLabel {
			texts = append(texts, shape.Text)
		}
	}
	return strings.Join(texts, " ")
}

// overviewOf returns what a visitor reads in the timeline and in the notice about an incident.
func overviewOf(t *testing.T, p *pagetest.Visitor) string {
	t.Helper()
	return whatIfNotice(p).Text + "\n" + timelineTexts(t, p)
}

// clickInTimeline clicks where the timeline has a moment and nothing else.
func clickInTimeline(p *pagetest.Visitor, at consensus.Time) {
	p.Acted(func() { p.Selection.Choose(view.Pick{T: at}, 0, 0) })
	pagetest.Expect(p.T, "the cursor", p.Player.T(), at)
}

func TestAClickInTheWholeRunMovesOnlyTheCursor(t *testing.T) {
	p, out := opened(t, brokersUpdate)
	p.PressNotice(wholeRunLabel)
	whole := overviewOf(t, p)
	for _, want := range []string{"for 10.2 s, from 14:10:05", "Only 1 in sync", "no writes for 10.2 s", "The rule is removed."} {
		pagetest.Contains(t, "the overview", whole, want)
	}
	picture := savedPicture(t, p, out)

	for _, at := range []consensus.Time{0, inTheOutage} {
		clickInTimeline(p, at)
		pagetest.Expect(t, "the overview", overviewOf(t, p), whole)
		pagetest.Expect(t, "the picture is the same", savedPicture(t, p, out) == picture, true)
	}

	p.Timeline.Zoom(1.01)
	pagetest.Expect(t, "without the button, the timeline has later captions", strings.Contains(timelineTexts(t, p), "removed"), false)
	pagetest.Contains(t, "without the button, the picture", savedPicture(t, p, out), "the chosen time")
}

func TestTheNoticeOfTheWholeRunHasTheLossWhereverTheCursorIs(t *testing.T) {
	p := atEndOf(t, "kafka-minimum-one")
	p.Acted(p.Timeline.ShowWholeRun)
	notice := whatIfNotice(p)
	pagetest.Contains(t, "the notice", notice.Text, " lost")

	clickInTimeline(p, 0)
	pagetest.Expect(t, "the notice at the start", whatIfNotice(p).Text, notice.Text)
}

func TestTheReceiverOfTheWholeRunSeesAllOfIt(t *testing.T) {
	t.Parallel()
	sender, _ := opened(t, "title A late outage\n"+lateOutage)
	sender.Acted(sender.Timeline.ShowWholeRun)
	clickInTimeline(sender, consensus.Second)
	sender.Acted(sender.ToggleShare)
	_, link, _ := strings.Cut(sender.Rows()["link"], "#")

	p := pagetest.LoadAt(t, link, pagetest.Storage{})
	pagetest.Expect(t, "the moment", p.Moment(), "1000 of 120000, paused")
	pagetest.Expect(t, "the overview", overviewOf(t, p), overviewOf(t, sender))
	pagetest.Contains(t, "the notice", p.Notices(), "No service for 10.1 s")
}

func TestOnAPhoneTheWholeRunHasItsTitle(t *testing.T) {
	p, _ := opened(t, brokersUpdate)
	p.Narrow = true
	p.Acted(p.Timeline.ShowWholeRun)
	pagetest.Contains(t, "the notices", p.Notices(), "Writes fail during an update")
}

func TestShareOffersTheWholeIncident(t *testing.T) {
	p, out := opened(t, brokersUpdate)
	p.Acted(p.ToggleShare)
	pagetest.Expect(t, "it is offered", p.OffersToShareWholeRun(), true)

	p.Acted(p.ShareWholeRun)
	pagetest.Contains(t, "the link", p.Rows()["link"], "&show=overview")
	pagetest.Expect(t, "it is offered again", p.OffersToShareWholeRun(), false)
	p.Acted(p.ToggleShare)
	pagetest.Contains(t, "the picture", savedPicture(t, p, out), "No write was served for 10.2 s")

	p, _ = opened(t, "for 5s\n"+underLoad)
	p.Acted(p.ToggleShare)
	pagetest.Expect(t, "it is offered without an incident", p.OffersToShareWholeRun(), false)
}

func TestTheWholeRunSurvivesAReload(t *testing.T) {
	for name, address := range map[string]string{"a file": "", "a link": recorded(t, brokersUpdate)} {
		b := pagetest.NewBrowser(pagetest.Load(t, pagetest.Storage{}))
		p := b.Visit(t, address)
		if address == "" {
			p.Acted(func() { p.OpenFile(brokersUpdate) })
		} else if l := p.Course.Lesson(); l != nil {
			p.Acted(l.OpenPlayground)
		}

		p.Acted(p.Timeline.ShowWholeRun)
		clickInTimeline(p, inTheOutage)
		whole := overviewOf(t, p)

		p = b.Reload(p)
		pagetest.Expect(t, name+": the overview", overviewOf(t, p), whole)
		pagetest.Expect(t, name+": the cursor", p.Player.T(), inTheOutage)

		p.Acted(p.Timeline.ToggleWholeRun)
		pagetest.Expect(t, name+": a released button is pressed again", b.Reload(p).Timeline.ShowsWholeRun(), false)
	}
}

func TestTheWholeRunSurvivesUndo(t *testing.T) {
	p, _ := opened(t, brokersUpdate)
	p.Acted(p.Timeline.ShowWholeRun)
	clickInTimeline(p, inTheOutage)
	whole := overviewOf(t, p)

	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "after an action", overviewOf(t, p), whole)

	p.Acted(func() { p.OpenFile(lostQuorum) })
	pagetest.Expect(t, "another file opens on its whole run", p.Timeline.ShowsWholeRun(), false)
	p = p.Load()
	p.Acted(p.History.Undo)
	pagetest.Expect(t, "after another file and a reload", overviewOf(t, p), whole)
}

func TestARowNamesItsChangeAndLeadsBackToTheWholeRun(t *testing.T) {
	p, out := opened(t, brokersUpdate)
	p.Acted(p.Timeline.ShowWholeRun)
	whole := overviewOf(t, p)

	for _, row := range askWhatIf(p).Rows {
		if strings.HasSuffix(row.Label, "insync.replicas: 1") {
			p.Acted(row.Play)
		}
	}
	pagetest.Contains(t, "the picture", savedPicture(t, p, out), "What if (min.insync.replicas: 1): Writes fail")
	pagetest.Contains(t, "the name of its file", pagetest.Drafted(p).Name(), "what-if-min-insync-replicas-1-")

	p.PressNotice("Back to the previous run")
	pagetest.Expect(t, "the overview", overviewOf(t, p), whole)
	pagetest.Expect(t, "the title", p.Share.Title, "Writes fail during an update")

	p.Acted(askWhatIf(p).Rows[0].Play)
	pagetest.Expect(t, "the title of the row without a change", p.Share.Title, "Writes fail during an update")
}

func TestWithoutRequestsTheOverviewSaysThatItMeasuresNoOutage(t *testing.T) {
	p, out := opened(t, strings.Replace(brokersUpdate, "pace 5/s\n", "", 1))
	p.Acted(p.Timeline.ShowWholeRun)
	pagetest.Contains(t, "the timeline", timelineTexts(t, p), "without requests, no outage is measured")
	pagetest.Contains(t, "the picture", savedPicture(t, p, out), "No client made a request, so no outage is measured.")
}

func TestLessonsAndFiguresEndAtTheirCursor(t *testing.T) {
	p, _ := opened(t, brokersUpdate)
	p.Acted(p.Timeline.ShowWholeRun)
	p.Acted(func() { p.Course.Enter("learn/leader-crash") })
	pagetest.Expect(t, "a lesson shows its whole run", p.Scene(p.Side()).ShowsWholeRun, false)

	f := pagetest.FrameOf(t, recorded(t, brokersUpdate)+"&show=overview", snippet.Look{View: "timeline"})
	f.Acted(f.Timeline.ShowWholeRun)
	f.Acted(func() { f.Seek(inTheOutage) })
	texts := timelineTexts(t, f.Visitor)
	pagetest.Contains(t, "the figure", texts, "kafka-1")
	pagetest.Expect(t, "the figure has the whole outage", strings.Contains(texts, "for 10"), false)
}

func TestAnExportedRangeOfTheWholeRunEndsWithTheRange(t *testing.T) {
	p, _ := opened(t, brokersUpdate)
	p.Acted(p.Timeline.ShowWholeRun)

	s, size := export.TimelineForPrint(p.Scene(p.Side()), export.Range{Until: 9 * consensus.Second}, export.Annotations{}, export.Size{W: 800})
	picture := string(export.Picture("timeline", s, size, display.Schemes["light"]))
	pagetest.Contains(t, "the picture", picture, "no writes for ")
	pagetest.Expect(t, "it has the whole outage", strings.Contains(picture, "10.2 s"), false)
}

func TestTheWholeRunSurvivesUndoInTabs(t *testing.T) {
	b := pagetest.NewBrowser(pagetest.PausedAt(t, underLoad, 4*consensus.Second))
	p := b.Tabs[0]
	p.Acted(func() { p.Classroom.OpenNode(2) })
	b.Wait(consensus.Second)
	pagetest.Expect(t, "it is in a room", p.Traits().IsInRoom, true)

	p.Acted(p.Timeline.ShowWholeRun)
	p.Acted(func() { p.Actions.CrashOrRestart(3) })
	b.Wait(consensus.Second)
	p.Acted(p.History.Undo)
	b.Wait(consensus.Second)
	pagetest.Expect(t, "the crash is left", strings.Contains(p.Scripts()[0], "crash n3"), false)
	pagetest.Expect(t, "the whole run is shown", p.Timeline.ShowsWholeRun(), true)
}
