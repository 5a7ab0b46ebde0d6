package server

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// TestExtendedClasses runs many classes at once on the real program, which must serve them all within its default limits. Each
// room holds one election after another: five bots answer for their nodes, and the others vote on who wins.
//
// Latency is only logged. Its tail says little about the relay, because most slow votes are waiting for the garbage
// collector in the bots' own process.
func TestExtendedClasses(t *testing.T) {
	tier.Extended.Require(t)
	rooms, bots, length, think := 2, 8, time.Second, 100*time.Millisecond
	if tier.Soak.Enabled() {
		rooms, bots, length, think = 40, 30, tier.Scaled(t, length, time.Minute), 3*time.Second
	}
	url := "http://" + startProgram(t, "-behind-proxy").address
	ctx, cancel := context.WithTimeout(t.Context(), length+10*time.Minute)
	defer cancel()
	var ready, done sync.WaitGroup
	ready.Add(rooms)
	begin := make(chan bool) // closed when all are there
	votes := make([][]time.Duration, rooms)
	for n := range votes {
		done.Go(func() {
			var err error
			if votes[n], err = meet(ctx, url, n, bots, length, think, ready.Done, begin); err != nil {
				t.Errorf("room %d: %v", n, err)
			}
		})
	}
	ready.Wait()
	close(begin)
	done.Wait()
	all := slices.Concat(votes...)
	slices.Sort(all)
	if len(all) < rooms*(bots-5) {
		t.Fatalf("%d bots in %d rooms voted %d times", bots, rooms, len(all))
	}
	p99 := all[len(all)*99/100]
	t.Logf("%d rooms of %d bots on %d processors: %d votes, answered within %v (median) and %v (p99)",
		rooms, bots, runtime.GOMAXPROCS(0), len(all), all[len(all)/2].Round(time.Microsecond), p99.Round(time.Microsecond))
}

// meet plays one class, and returns how long each vote took.
func meet(ctx context.Context, url string, n, bots int, length, think time.Duration, ready func(), begin <-chan bool) (votes []time.Duration, err error) {
	there := sync.OnceFunc(ready)
	defer there()
	client := from("198.51.100." + strconv.Itoa(n+1))
	made, err := bot.CreateRoom(client, url, "nodes 5\nclients 1\nseed "+strconv.Itoa(n)+"\n")
	if err != nil {
		return nil, err
	}
	all := make([]*bot.Bot, bots)
	for i := range all {
		c := bot.Config{URL: url, Client: client, Room: made.ID, Name: fmt.Sprint("Bot ", n, ".", i)}
		if i == 0 {
			c.Token = made.Token
		}
		all[i] = bot.Join(c)
		defer all[i].Leave()
		if _, err := all[i].WaitUntil(ctx, func(v *bot.View) bool { return len(v.Room.Seats) > 0 }); err != nil {
			return nil, err
		}
		if i < 5 {
			if err := command(ctx, all[i], frame.Conduct{Verb: frame.Claim, Node: consensus.NodeID(i + 1)}); err != nil {
				return nil, err
			}
		}
	}
	for _, f := range []frame.Frame{frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)}, frame.Conduct{Verb: frame.Play}} {
		if err := command(ctx, all[0], f); err != nil {
			return nil, err
		}
	}
	there()
	<-begin
	lesson, cancel := context.WithCancel(ctx)
	defer cancel()
	var group sync.WaitGroup
	var mu sync.Mutex
	begun := time.Now()
	for i, b := range all {
		group.Go(func() {
			for {
				q, node := frame.Question{}, consensus.NodeID(i+1)
				if _, err := b.WaitUntil(lesson, func(v *bot.View) bool {
					for _, q = range v.Questions.List {
						if q.Open && (q.Kind == frame.QuestionWillAccept) == (i < 5) && (i >= 5 || q.Node == node) &&
							!slices.ContainsFunc(q.Given, func(g frame.MemberAnswer) bool { return g.Member == v.Joined.Member }) {
							return true
						}
					}
					return false
				}); err != nil {
					return // the lesson is over
				}
				time.Sleep(think * time.Duration(i) / time.Duration(bots))
				choice := frame.Yes
				if q.Kind == frame.QuestionWhoLeads {
					choice = frame.Choice(1 + i%5)
				}
				asked := time.Now()
				_, wrong := b.Ask(ctx, frame.Choose{QuestionNumber: q.Number, Choice: choice})
				took := time.Since(asked)
				mu.Lock()
				votes = append(votes, took)
				err = errors.Join(err, wrong)
				if len(votes) >= bots && time.Since(begun) > length { // a slow machine takes longer
					cancel()
				}
				mu.Unlock()
			}
		})
	}
	for n := 2; lesson.Err() == nil; n = 2 + (n+1)%4 { // the next election
		_, _ = all[0].WaitUntil(lesson, func(v *bot.View) bool { return len(v.Questions.List) > 0 && v.Questions.MillisLeft == 0 })
		_, _ = all[0].Do(lesson, frame.ActLine{Text: "timeout n" + strconv.Itoa(n)})
		time.Sleep(think / 3)
	}
	group.Wait()
	for i, b := range all {
		if v := b.View(); v.DisconnectCount > 0 || len(v.Errors) > 0 {
			err = errors.Join(err, fmt.Errorf("bot %d lost its connection %d times, and reported %q", i, v.DisconnectCount, v.Errors))
		}
	}
	return votes, errors.Join(err, ctx.Err()) // a room that stalls runs into the deadline
}

// command sends a command to a bot's room, and returns a refusal as an error.
func command(ctx context.Context, b *bot.Bot, f frame.Frame) error {
	refusal, err := b.Do(ctx, f)
	if refusal != "" {
		return fmt.Errorf("%+v: %s", f, refusal)
	}
	return err
}
