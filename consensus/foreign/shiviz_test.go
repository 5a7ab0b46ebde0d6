package foreign

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/consensus/trace"
)

// loggedEvent is an event of a made-up execution.
type loggedEvent struct{ host, clock, text string }

// randomExecution returns events in the order in which they happened, and the messages between them. A message that
// tells its receiver nothing new leaves no trace in the clocks, so it is not in the list.
func randomExecution(seed uint64, count int) (events []loggedEvent, messages []string) {
	type flight struct {
		from, to, text string
		clock          map[string]int
	}
	random, hosts := rand.New(rand.NewPCG(seed, 0)), []string{"a", "b", "c", "d"}
	clocks := map[string]map[string]int{"a": {}, "b": {}, "c": {}, "d": {}}
	var flying []flight
	for i := range count {
		host, text := hosts[random.IntN(4)], fmt.Sprint("event ", i)
		if k := random.IntN(len(flying) + 2); k < len(flying) {
			f := flying[k]
			host, flying = f.to, slices.Delete(flying, k, k+1)
			if f.clock[f.from] > clocks[host][f.from] {
				messages = append(messages, f.text+" -> "+text)
			}
			for other, n := range f.clock {
				clocks[host][other] = max(clocks[host][other], n)
			}
		}
		clocks[host][host]++
		for _, to := range hosts {
			if to != host && random.IntN(4) == 0 {
				flying = append(flying, flight{host, to, text, maps.Clone(clocks[host])})
			}
		}
		clock, _ := json.Marshal(clocks[host])
		events = append(events, loggedEvent{host, string(clock), text})
	}
	return events, messages
}

func printEvents(header, layout string, events []loggedEvent) string {
	var log strings.Builder
	log.WriteString(header)
	for _, e := range events {
		fmt.Fprintf(&log, layout, e.host, e.clock, e.text)
	}
	return log.String()
}

const goVectorHeader = `(?<host>\S*) (?<clock>{.*})\n(?<event>.*)` + "\n\n"

func TestShiVizKeepsEventsBeforeAnError(t *testing.T) {
	file := "a {\"a\":1}\nfirst\n" + strings.Repeat("x", LineMax+1)
	if source, err := Read(strings.NewReader(file), Options{}, nil); err == nil || !source.Done || len(source.Nodes) != 1 {
		t.Errorf("got the nodes %q and the error %v", source.Nodes, err)
	}
}

// TestShiVizFindsMessages compares the messages that follow from the clocks with those that were sent.
func TestShiVizFindsMessages(t *testing.T) {
	for name, c := range map[string]struct{ header, layout, footer string }{
		"GoVector":                    {goVectorHeader, "%s %s\n%s\n", ""},
		"GoVector without expression": {"", "%s %s\n%s\n", ""},
		"lines of Windows":            {strings.ReplaceAll(goVectorHeader, "\n", "\r\n"), "%s %s\r\n%s\r\n", ""},
		"text first":                  {"\n\n", "%[3]s\n%[1]s %[2]s\n", ""},
		"one line":                    {"", "%s %s %s\n", ""},
		"all but a line break":        {`(?<host>\S*) (?<clock>{[^\n]*})\n(?<event>[^\r\n]*)` + "\n\n", "%s %s\n%s\n", ""},
		"among other lines":           {`\[(?<host>\w+)\] (?<event>.*) at (?<clock>{.*})` + "\n\n", "noise\nINFO [%[1]s] %[3]s at %[2]s\n", ""},
		"quoted clocks":               {`host=(?<host>.*)\nclock="(?<clock>.*)"\n(?<event>.*)` + "\n\n", "host=%s\nclock=%q\n%s\n\n", ""},
		"two executions": {strings.TrimSpace(goVectorHeader) + "\n^== (?<trace>.*)\n== first\n", "%s %s\n%s\n",
			"== second\na {\"a\":1}\nagain\n"},
	} {
		t.Run(name, func(t *testing.T) {
			events, want := randomExecution(uint64(len(name)), 300)
			slices.SortStableFunc(events, func(a, b loggedEvent) int { return cmp.Compare(b.host, a.host) })

			var got, received []string
			sent, notes := map[string]Record{}, 0
			for _, r := range recordsOf(t, "ShiViz", printEvents(c.header, c.layout, events)+c.footer) {
				switch {
				case r.Sent != nil:
					sent[r.Node+r.Sent.To+r.Sent.ID] = r
				case r.Received != nil:
					s, ok := sent[r.Received.From+r.Node+r.Received.ID]
					if !ok || !s.Time.Before(r.Time) {
						t.Fatalf("%+v is received before it is sent", r.Received)
					}
					received = append(received, s.Sent.Fields["event"].(string))
				case r.Note != "":
					for _, text := range received {
						got = append(got, text+" -> "+r.Note)
					}
					received, notes = nil, notes+1
				}
			}
			slices.Sort(got)
			slices.Sort(want)
			if notes != len(events) || len(sent) != len(want) || !slices.Equal(got, want) {
				t.Errorf("%d events with the messages\n%q, want %d with\n%q", notes, got, len(events), want)
			}
		})
	}
}

func TestShiVizTakesTimestamps(t *testing.T) {
	records := recordsOf(t, "ShiViz", "1700000000123456789 a {\"a\":1}\n\n1700000001000000000 a {\"a\":2}\nafter an empty text\n")
	if first, last := records[0].Time, records[len(records)-1]; first.Nanosecond() != 123456789 || last.Note != "after an empty text" {
		t.Errorf("got %+v", records)
	}
}

// TestShiVizHasNoTimes has a message that arrives after many events of its receiver.
func TestShiVizHasNoTimes(t *testing.T) {
	events := []loggedEvent{{"a", `{"a":1}`, "send"}, {"b", `{"a":1,"b":2001}`, "receive"}}
	for i := range 2000 {
		events = append(events, loggedEvent{"b", fmt.Sprintf(`{"b":%d}`, i+1), "work"})
	}
	s := read(t, Options{}, printEvents("", "%s %s\n%s\n", events))
	if !strings.Contains(strings.Join(s.source.Missing, " "), "has no times") || s.count(trace.Send) != 1 || s.count(trace.Deliver) != 1 {
		t.Errorf("%d messages are sent and %d arrive; it says %q", s.count(trace.Send), s.count(trace.Deliver), s.source.Missing)
	}
}

func TestShiVizRefusesCostlyExpressions(t *testing.T) {
	for _, rest := range []string{`(?=lookahead)`, `(a{30}){30}b{900}`, strings.Repeat(`\n`, eventLinesMax)} {
		err := readShiViz(strings.NewReader(`(?<host>.) (?<clock>.*)`+rest+"\n\n"), func(Record) error { return nil })
		if err == nil || !strings.Contains(err.Error(), errExpression.Error()) {
			t.Errorf("%s: got %v", rest, err)
		}
	}
}
