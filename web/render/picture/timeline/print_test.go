package timeline

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// repeated returns a line of a script for several seconds, which replace its "%d".
func repeated(line string, seconds ...int) (script string) {
	for _, s := range seconds {
		script += strings.ReplaceAll(line, "%d", fmt.Sprint(s)) + "\n"
	}
	return script
}

func TestWhatCountsAsOneFault(t *testing.T) {
	const zones = "at 0s latency n1 > n2 30ms\nat 0s latency n2 > n1 30ms\n"
	for script, want := range map[string][]string{
		"at 1s cut n1 > c1": {"N1 → C1 cut"},
		"at 1s cut c1 > n1": {"C1 → N1 cut"},
		"at 1s cut n1 > n2\nat 1s cut n2 > n1\nat 2s heal all\nat 3s cut n2 > n1\nat 3s cut n1 > n2": {"N1 ↔ N2 cut, 2 times"},
		"at 1s cut n1 > n2\nat 1s cut n2 > n1\nat 2s heal all\nat 3s cut n1 > n2":                    {"N1 ↔ N2 cut", "N1 → N2 cut"},

		"at 1s partition n1 | n2 | n3\nat 2s partition n1 | n2 n3\nat 3s partition n1 | n2 | n3": {
			"partition N1 | N2 | N3, 2 times", "partition N1 | N2 N3",
		},
		repeated("at %ds disk n2 9ms\nat %d.5s disk n2 8ms", 1, 2, 3): {"N2: Disk write = 9 ms, 3 times", "N2: Disk write = 8 ms, 3 times"},
		"at 10ms timeout n1\n" + repeated("at %ds operator: transfer n2\nat %d.5s operator: transfer n1", 1, 2): {
			"operator: Transfer leadership (N2), 2 times", "operator: Transfer leadership (N1), 2 times",
		},

		zones: nil,
		zones + "at 1s latency n1 > n2 90ms\nat 2s latency n1 > n2 30ms": {"N1 → N2: Latency = 90 ms"},
		"at 0s cut n1 > n2": {"N1 → N2 cut"},
	} {
		s := overviewScene(scenetest.Simulate(t, "nodes 3\n"+script, 4*second), 4*second, 4*second)
		var x EventIndex
		x.CatchUp(s.Run)

		var got []string
		for _, n := range x.notesOf(&s, 0, s.Cursor) {
			got = append(got, n.text)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q, for\n%s", got, want, script)
		}
	}
}

func TestAFileExplainsItself(t *testing.T) {
	const load = "nodes 3\nclients 2\npace 10/s\n"
	var flapping string // four outages, of which the first is the shortest
	for i, from := range []int{2, 6, 11, 17} {
		flapping += fmt.Sprintf("at %ds partition n1 | n2 | n3\nat %ds heal all\n", from, from+2+i)
	}

	for script, want := range map[string]string{
		"at 0s latency n1 > n2 30ms\nat 0s latency n2 > n1 30ms\nat 0s disk 7ms": "Disk write = 7 ms, Request rate = 10 per second, N1 ↔ N2: Latency = 30 ms.",
		"at 5s latency 60ms\nat 6.5s latency 10ms":                               "Purple in the clients’ lane: slow responses.",
		flapping: "The longest outages: 3",
	} {
		got := printedTexts(t, overviewScene(scenetest.Simulate(t, load+script, 24*second), 24*second, 24*second), 390)
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
}

func TestLongWordsWrapAndKeepTheirSize(t *testing.T) {
	title, address := strings.Repeat("a", 100), "https://example.com/"+strings.Repeat("b1/", 45)
	s := overviewScene(scenetest.Simulate(t, "nodes 3", 4*second), 4*second, 4*second)
	s.TimelineMarkers = &[]scenario.Marker{{At: second, Caption: address}}

	h := PrepareForPrint(&s, title, 390, 0)
	shapes := scenetest.Shapes(t, newTimeline(), 390, h, s)
	scenetest.Check(t, "the overview", shapes, 390, h)

	var readable string
	for _, shape := range shapes {
		if shape.Op == display.OpLabel && shape.Style.FontSize >= 11 {
			readable += shape.Text
		}
	}
	if !strings.Contains(readable, title) || !strings.Contains(readable, address) {
		t.Errorf("got %s", readable)
	}
}

func TestANumberStaysWithItsUnit(t *testing.T) {
	for _, phrase := range []string{"Latency = 1 ms", "3 min 20 s", "5 per second", "200 µs"} {
		for width := 150.; width < 400; width += 5 {
			lines := wrap("It has the setting of "+phrase+" all day", width, textFontSize)
			if !strings.Contains(strings.Join(lines, "\n"), phrase) {
				t.Fatalf("at %v px: %q", width, lines)
			}
		}
	}
}

func TestLanesHaveTheirHostsAndTheAxisItsClock(t *testing.T) {
	const long = "config-store-2.payments-production.internal"
	run := scenetest.Simulate(t, "nodes 3", 4*second)
	run.Setup.Hosts = []string{"etcd-a1", long}
	run.Setup.Starts, run.Setup.HasStart = 14*3600*consensus.Second, true

	got := printedTexts(t, overviewScene(run, 4*second, 4*second), 390)
	for _, want := range []string{"N1 etcd-a1 ", "N2 = " + long, "14:00:02"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in %s", want, got)
		}
	}
}

func TestNoLineBeginsWithAClosingSign(t *testing.T) {
	for width := 100.0; width < 300; width += 5 {
		for _, line := range wrap("节点未同步。客户端一行的橙色：某个客户端（C2），得不到响应。红色：服务中断。", width, textFontSize) {
			if strings.TrimLeft(line, "。：，）") != line {
				t.Fatalf("at a width of %v, a line is %q", width, line)
			}
		}
	}
}
