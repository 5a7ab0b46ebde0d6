package bot

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"strings"

	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/server/roomhttp"
)

// Create creates a room at the site with the address url. A nil client means http.DefaultClient.
func Create(client *http.Client, url, script string) (roomhttp.Created, error) {
	if client == nil {
		client = http.DefaultClient
	}
	r, err := client.Post(url+"/rooms", "text/plain; charset=utf-8", strings.NewReader(script))
	if err != nil {
		return roomhttp.Created{}, err
	}
	defer func() { _ = r.Body.Close() }()
	var a struct{ ID, Token, Error string }
	if err := json.NewDecoder(r.Body).Decode(&a); err != nil {
		return roomhttp.Created{}, fmt.Errorf("POST /rooms: %s: %w", r.Status, err)
	}
	if r.StatusCode != http.StatusCreated {
		return roomhttp.Created{}, fmt.Errorf("POST /rooms: %s: %s", r.Status, a.Error)
	}
	return roomhttp.Created{ID: a.ID, Token: a.Token}, nil
}

// World replays the recording that the bot has received, up to the last Head.
func (v *View) World() (*sim.World, error) {
	s, err := v.Script()
	if err != nil {
		return nil, err
	}
	c, err := registry.Config(s.Setup)
	if err != nil {
		return nil, err
	}
	w, err := sim.New(c)
	if err != nil {
		return nil, err
	}
	if err := w.Schedule(s.Actions); err != nil {
		return nil, err
	}
	w.RunUntil(v.Head.Time, 0)
	return w, nil
}

// Solo returns an error if replaying the recording gives other events than the room has sent.
func (v *View) Solo() error {
	w, err := v.World()
	if err != nil {
		return err
	}
	_, events := w.Drain()
	n := int(v.Head.Events)
	if n > len(events) {
		return fmt.Errorf("the recording has %d events up to %s, but the room has sent %d", len(events), scenario.FormatSpan(v.Head.Time), n)
	}
	if got := trace.Digest(0).AddAll(events[:n]); uint64(got) != v.Head.Digest {
		return fmt.Errorf("the recording replays as another run: after %d events its digest is %s, and that of the room %s", n, got, trace.Digest(v.Head.Digest))
	}
	return nil
}

// Script returns the recording that the bot has received.
func (v *View) Script() (scenario.Script, error) {
	s, err := scenario.ParseFor(v.Opened.Script, registry.Known())
	if err != nil {
		return s, err
	}
	for _, d := range v.Dids {
		present := s.Setup
		present.Grow(s.Actions)
		a, err := scenario.ParseAction(d.Line, &present)
		if err != nil {
			return s, fmt.Errorf("%q: %w", d.Line, err)
		}
		i := sort.Search(len(s.Actions), func(i int) bool { return s.Actions[i].At > a.At })
		s.Actions = slices.Insert(s.Actions, i, a)
	}
	return s, nil
}
