package e2e

import (
	"slices"
	"testing"

	"parley/internal/tier"
)

// steadyFrames makes each animation frame last 1/60 s for the page, however slow the computer is. countPaints returns how
// often each picture is painted in the next 60 frames.
const steadyFrames = `{
	const request = requestAnimationFrame, post = Worker.prototype.postMessage;
	let frame = 0, frameTime, paints = {};
	window.requestAnimationFrame = callback => request(time => {
		if (time !== frameTime) frame++;
		frameTime = time;
		callback(frame * 1000 / 60);
	});
	Worker.prototype.postMessage = function (message, transfer) {
		if (message?.list) paints[message.surface] = (paints[message.surface] ?? 0) + 1;
		post.call(this, message, transfer);
	};
	window.countPaints = async () => {
		paints = {};
		for (const end = frame + 60; frame < end; ) await new Promise(requestAnimationFrame);
		return Object.values(paints);
	};
}`

// During playback, the cluster is painted in every other frame on a phone or at rest, and the strips in every sixth.
func TestExtendedPlaybackSkipsPaints(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const stripPaints, slack = 10, 5 // a change of layout causes an extra paint
	const idle, busy = "at 0s timeout n1\n", "at 0s timeout n1\nat 0s pace 200/s\n"
	for _, c := range []struct {
		script               string
		width, clusterPaints int
	}{{busy, 1440, 60}, {idle, 1440, 30}, {busy, 390, 30}} {
		p := New(t, Serve(t))
		p.before(steadyFrames)
		p.keep(c.script, "500000000", "500000000", "yes")
		p.Size(c.width, 800)
		p.Go("/")
		p.Wait(ready)
		p.WaitFor(leads)
		paints := Eval[[]int](p, `countPaints()`)
		slices.Sort(paints)
		slices.Reverse(paints)
		isNear := func(got, want int) bool { return want-slack <= got && got <= want+slack }
		if len(paints) < 2 || !isNear(paints[0], c.clusterPaints) || !isNear(paints[1], stripPaints) {
			t.Errorf("%q, %d wide: 60 frames had %v paints; want about %d and %d", c.script, c.width, paints, c.clusterPaints, stripPaints)
		}
		p.Leave()
	}
}
