package conformance_test

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/internal/datadir"
	"parley/server/relay"
	"parley/server/relay/bot"
)

// TestSoak has many rooms of five bots play at once, whose connections break now and then:
// no room diverges, and the relay holds no more memory at the end than after a third of
// the time, but for what the rooms themselves have to keep.
func TestSoak(t *testing.T) {
	tier.Soak.Require(t)
	const rooms = 100
	length := tier.Scaled(t, 10*time.Second, 2*time.Minute)
	store, err := datadir.OpenPairs(t.TempDir(), slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	_, url := start(t, relay.Config{Store: store, Limits: limits(func(l *relay.Limits) {
		l.ConnsPerClient, l.RoomsPerClient, l.RoomsMemoryBytes = 10*rooms, rooms, 16<<30
		l.EffortPerSecond *= rooms
	})})
	ctx, cancel := context.WithTimeout(context.Background(), length+10*time.Minute)
	defer cancel()
	all := make([]soaked, rooms)
	var ready, done sync.WaitGroup
	ready.Add(rooms)
	measured := make(chan bool) // closed when the second measurement is over
	for n := range all {
		done.Go(func() {
			all[n].play(ctx, url, n, length, ready.Done, measured)
		})
	}
	ready.Wait()
	begun := time.Now()
	wait := func(part time.Duration) {
		select {
		case <-time.After(time.Until(begun.Add(part))):
		case <-ctx.Done():
		}
	}
	wait(length / 3)
	early := memory()
	wait(length)
	late := memory()
	close(measured)
	done.Wait()
	events := 0
	for n := range all {
		if all[n].err != nil {
			t.Errorf("room %d: %v", n, all[n].err)
		}
		events += all[n].events
	}
	t.Logf("%d rooms of five bots: %d events, %d goroutines; memory %d MiB after a third of the time, %d MiB at its end", rooms, events, runtime.NumGoroutine(), early>>20, late>>20)
	// A room keeps its trace: an event has 40 bytes, and its share of texts and slack as much
	// again. The bots keep nothing of it.
	if grown := int64(late) - int64(early); grown > int64(events)*160+int64(16+rooms/8)<<20 {
		t.Errorf("memory grew by %d MiB while %d events happened", grown>>20, events)
	}
}

// memory is what the program holds when all rubbish is gone, in bytes.
func memory() uint64 {
	debug.FreeOSMemory()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapInuse + m.StackInuse
}

// soaked is one room of the soak, and what became of it.
type soaked struct {
	events int
	err    error
}

// play has five bots play for a while, the connection of one of them breaking after the
// other.
func (s *soaked) play(ctx context.Context, url string, n int, length time.Duration, ready func(), measured <-chan bool) {
	once := sync.OnceFunc(ready)
	defer once()
	made, err := bot.CreateRoom(nil, url, "nodes 5\nclients 1\nseed "+strconv.Itoa(n)+"\n")
	if err != nil {
		s.err = err
		return
	}
	var bots [5]*bot.Bot
	for i := range bots {
		c := bot.Config{URL: url, Room: made.ID, Name: fmt.Sprint("Bot ", n, ".", i)}
		if i == 0 {
			c.Token = made.Token
		}
		bots[i] = bot.Join(c)
		defer bots[i].Leave()
		if _, s.err = bots[i].WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Connected }); s.err != nil {
			return
		}
		if s.err = do(ctx, bots[i], frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)}); s.err != nil {
			return
		}
	}
	for _, f := range []frame.Frame{
		frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)}, frame.Conduct{Verb: frame.Play},
	} {
		if s.err = do(ctx, bots[0], f); s.err != nil {
			return
		}
	}
	once()
	for i := 1; ; i++ {
		select {
		case <-measured:
			s.err = s.compare(ctx, bots[:])
			return
		case <-ctx.Done():
			s.err = ctx.Err()
			return
		case <-time.After(length / 10):
			bots[i%5].BreakConnection()
		}
	}
}

// do has a bot do something, again if its connection breaks on the way.
func do(ctx context.Context, b *bot.Bot, f frame.Frame) error {
	for {
		why, err := b.Do(ctx, f)
		switch {
		case err != nil:
			return err
		case why == "":
			return nil
		case !strings.Contains(why, "connection"):
			return fmt.Errorf("%+v: %s", f, why)
		}
		if _, err := b.WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Connected }); err != nil {
			return err
		}
	}
}

// compare pauses the room, and runs what each bot knows alone.
func (s *soaked) compare(ctx context.Context, bots []*bot.Bot) error {
	for _, b := range bots {
		if _, err := b.WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Connected }); err != nil {
			return err
		}
	}
	if err := do(ctx, bots[0], frame.Conduct{Verb: frame.Pause}); err != nil {
		return err
	}
	v, err := bots[0].WaitUntil(ctx, func(v *bot.View) bool { return v.Room.State == frame.Paused })
	if err != nil {
		return err
	}
	s.events = int(v.Head.EventCount)
	for _, b := range bots {
		w, err := b.WaitUntil(ctx, func(w *bot.View) bool { return w.Head.EventCount >= v.Head.EventCount })
		if err != nil {
			return err
		}
		if err := w.VerifyReplay(); err != nil {
			return err
		}
		if len(w.Actions) > 0 || len(w.Errors) > 0 {
			return fmt.Errorf("a connection that broke was an action, or worse: %+v %q", w.Actions, w.Errors)
		}
	}
	return nil
}
