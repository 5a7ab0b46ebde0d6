package e2e

import (
	"context"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/performance"
	"github.com/chromedp/chromedp"
)

// crowd is a run with some 560 messages in flight from its sixth second on.
const crowd = "nodes 9\nclients 4\nseed 3\nlatency 300ms jitter 50ms\npace 10/s\n" +
	"option election-timeout-min 3000ms\noption election-timeout-max 5000ms\noption heartbeat 10ms\n"

// crowdAt is the moment at which it is looked at.
const crowdAt = 8 * consensus.Second

// frames returns the times between the next frames of the page, in ms.
func (p *Page) frames() []float64 {
	p.t.Helper()
	return Eval[[]float64](p, `new Promise(resolve => {
		const all = [];
		let last = 0;
		const frame = (now) => {
			if (last) all.push(now - last);
			last = now;
			if (all.length < 300) requestAnimationFrame(frame); else resolve(all);
		};
		requestAnimationFrame(frame);
	})`)
}

// busy returns how long tasks of the main thread have run so far, including their waits for a core.
func (p *Page) busy() (d time.Duration) {
	p.t.Helper()
	p.do("read the metrics", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		if _, err := cdp.Call(ctx, tab, performance.Enable, performance.EnableParams{}); err != nil {
			return err
		}
		m, err := cdp.Call(ctx, tab, performance.GetMetrics, cdp.Empty{})
		if err != nil {
			return err
		}
		for _, x := range m.Metrics {
			if x.Name == "TaskDuration" {
				d = time.Duration(x.Value * float64(time.Second))
			}
		}
		return nil
	}))
	return d
}

// crowded returns how many messages are in flight in the crowd when it is looked at, and how
// many events there are in the time before.
func crowded(b *testing.B, before consensus.Time) (messages, events int) {
	s, err := scenario.ParseFor(crowd, catalog.Known())
	if err != nil {
		b.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		b.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		b.Fatal(err)
	}
	for done := false; !done; {
		done = w.RunUntil(crowdAt, 4096) || w.LimitReached()
		_, all := w.Drain()
		for _, e := range all {
			switch e.Kind {
			case trace.Send, trace.Duplicate:
				messages++
			case trace.Deliver, trace.Loss:
				messages--
			}
			if e.T >= crowdAt-before {
				events++
			}
		}
	}
	return messages, events
}

// BenchmarkFrames plays nine nodes with more than 500 messages in flight and a timeline of more than 5,000 events. It
// measures 300 frames twice. The first pass, without tracing, reports the time between frames and how much of it the
// main thread was busy. The second pass uses a trace, which slows the page a little. It reports the processor time of
// each thread by purpose, the late frames and their cause, and the time between pictures on the screen. For comparison,
// it also measures an empty page with a moving square.
func BenchmarkFrames(b *testing.B) {
	for b.Loop() {
		p := openKept(b, crowd, "7000000000", "8000000000", "yes")
		p.Wait(ready)
		p.Click("#fold-timeline")
		p.WaitFor("#timeline .scene")
		p.Click(".timelinebox .bar button:nth-of-type(2)") // from 720 ms to 1.4 s across the timeline
		p.setSpeed(4)
		// To the end of what was seen: three quarters of the timeline are full.
		p.do("go to the end", chromedp.Evaluate[chromedp.Void](`document.querySelector('[data-testid="scrubber"]')
			.dispatchEvent(new KeyboardEvent("keydown", {key: "End", bubbles: true}))`))
		p.Wait(`document.querySelector('[data-testid="scrubber"]')?.getAttribute("aria-valuenow") >= 8000`)
		messages, events := crowded(b, 1280*consensus.Millisecond*3/4)
		b.ReportMetric(float64(messages), "messages")
		b.ReportMetric(float64(events), "events")
		time.Sleep(time.Second) // what a jump costs is not what playing costs
		before, start := p.busy(), time.Now()
		frames := p.frames()
		b.ReportMetric(100*float64(p.busy()-before)/float64(time.Since(start)), "%-main-thread")
		b.ReportMetric(quantile(frames, .5), "ms/frame-p50")
		b.ReportMetric(quantile(frames, .95), "ms/frame-p95")
		p.reportTrace(b, "")

		p.pause() // so that nothing else is drawn
		empty := New(b, p.Server)
		empty.do("draw a square", chromedp.Evaluate[chromedp.Void](`{
			document.body.innerHTML = '<canvas width="980" height="560"></canvas>';
			const pen = document.querySelector("canvas").getContext("2d");
			const draw = (now) => {
				pen.clearRect(0, 0, 980, 560);
				pen.fillRect(now / 5 % 900, 200, 80, 80);
				requestAnimationFrame(draw);
			};
			requestAnimationFrame(draw);
		}`))
		frames = empty.frames()
		b.ReportMetric(quantile(frames, .95), "ms/empty-p95")
		empty.reportTrace(b, "empty-")
		b.ReportMetric(0, "ns/op")
	}
}

// reportTrace traces the page while it draws, and reports what the browser was busy with.
func (p *Page) reportTrace(b *testing.B, prefix string) {
	events := p.traced(func() { p.frames() },
		"devtools.timeline", "disabled-by-default-devtools.timeline", "toplevel", "cc", "benchmark", "viz", "__metadata")
	var page spent // of the main threads that there are, this page's draws
	for _, id := range threads(events, "CrRendererMain") {
		if s := spentOf(events, id[0], id[1]); s.frames > page.frames {
			page = s
		}
	}
	if page.frames == 0 {
		b.Fatal("the trace has no frames of the page")
	}
	each := func(name string, us float64) {
		b.ReportMetric(us/1000/float64(page.frames), prefix+name+"-ms/frame")
	}
	each("main", page.all)
	b.ReportMetric(quantile(distances(events, "Display::DrawAndSwap"), .95), "ms/"+prefix+"screen-p95")
	b.ReportMetric(float64(page.late), prefix+"late-frames")
	b.ReportMetric(float64(page.mine), prefix+"late-for-work")
	if prefix != "" {
		return
	}
	for _, name := range []string{"programs", "styles", "layout", "paint", "commit", "canvases", "rest"} {
		each(name, page.by[name])
	}
	for metric, name := range map[string]string{"worker": "DedicatedWorker thread", "compositor": "Compositor", "raster": "ThreadPoolForegroundWorker", "screen": "VizCompositorThread"} {
		all := 0.
		for _, id := range threads(events, name) {
			all += spentOf(events, id[0], id[1]).all
		}
		each(metric, all)
	}
}
