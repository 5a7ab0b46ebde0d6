package page_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

// restingFlow returns the texts of the message flow, without the heads, at the sizes that it has in windows of
// 390 × 664 and 1366 × 650. It folds, as it does wherever no story stands beside it.
func restingFlow(p *pagetest.Visitor) (screens []string) {
	s := p.Scene(p.Side())
	s.Motionless = true
	s.IsBesideStory = false
	for _, size := range []display.Point{{X: 390, Y: 377}, {X: 941, Y: 431}} {
		var labels []string
		for _, shape := range scene.Draw("flow", s, size.X, size.Y).Shapes {
			if shape.Op == display.OpUnclip {
				break
			}
			if shape.Op == display.OpLabel {
				labels = append(labels, shape.Text)
			}
		}
		screens = append(screens, viewtest.Plain(strings.Join(labels, " ")))
	}
	return screens
}

func TestActionAndResultShareTheRestingFlow(t *testing.T) {
	const history = "\nat 300ms request c1: set a 7\nat 500ms request c1: set b 8"
	const elected = `.*(wins|now leader|promise)`
	withLeader := map[string]string{
		"request": `(commits a=3|a=3.*(committed|hosen))`, "crash": "crashes" + elected, "split": "partitioned" + elected,
		"crash restart": `starts.*(ack|commit|hosen|rejoins: +follows N)`, "split heal": `heals.*steps down`,
	}
	for algorithm, cases := range map[string]map[string]string{
		"raft" + history: withLeader, "multipaxos" + history: withLeader,
		"synod\nclients 2": {
			"request": `prepare.*red.*hosen`, "split request": `partitioned.*prepare`,
			"split heal": `partitioned.*heals`, "request crash": `crashes.*red.*hosen`,
		},
	} {
		for buttons, want := range cases {
			p := pagetest.PausedAt(t, "engine "+algorithm+"\n", second)
			p.TogglePlay()
			for name := range strings.FieldsSeq(buttons) {
				for _, button := range mainButtons {
					if button.name == name && !button.press(p) {
						t.Fatalf("%s: %s is disabled", algorithm, name)
					}
				}
				if buttons == "request crash" && name == "request" { // there is a proposer only during a request
					watch(p, func(*player.Side) bool { return p.Leads() })
					continue
				}
				rest := p.Player.T() + second
				watch(p, func(s *player.Side) bool { return isSettled(s) && (s.Cursor.T >= rest || !p.Player.IsPlaying()) })
			}
			for _, got := range restingFlow(p) {
				if !regexp.MustCompile(want).MatchString(got) {
					t.Errorf("%s, %s: want %s in %s", algorithm, buttons, want, got)
				}
			}
		}
	}
}

func TestRestingDuelShowsBothValues(t *testing.T) {
	want := regexp.MustCompile(`(\bred\b.*blue|blue.*\bred\b).*chosen`)
	for seed := range 8 {
		p := pagetest.PausedAt(t, fmt.Sprintf("engine synod\nclients 2\nseed %d\n", seed+1), second)
		p.TogglePlay()
		p.Acted(p.Requests.StartDuel)
		watch(p, func(s *player.Side) bool { return isSettled(s) && !p.Player.IsPlaying() })
		for _, got := range restingFlow(p) {
			if !want.MatchString(got) {
				t.Errorf("seed %d: %s", seed+1, got)
			}
		}
	}
}
