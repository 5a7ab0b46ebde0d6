package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
)

// TestEnvironment sets the variable of each flag of serve to a wrong value. The error names the variable. A flag on the
// command line has priority.
func TestEnvironment(t *testing.T) {
	newServeFlags(&serveOptions{}).VisitAll(func(f *pflag.Flag) {
		if f.Name == "data" || f.Name == "content" || f.Name == "create-key" { // any text is valid
			return
		}
		t.Run(f.Name, func(t *testing.T) {
			name := "PARLEY_" + strings.ToUpper(strings.ReplaceAll(f.Name, "-", "_"))
			t.Setenv(name, "-1")
			if r := parley(""); r.status != statusUsage || !strings.Contains(r.stderr, name) || strings.Contains(r.stderr, "-"+f.Name) {
				t.Errorf("%s=-1: %d, %q", name, r.status, r.stderr)
			}
			if r := parley("", "-"+f.Name+"=?"); r.status != statusUsage || !strings.Contains(r.stderr, "-"+f.Name) || strings.Contains(r.stderr, name) {
				t.Errorf("%s=-1 and the flag: %d, %q", name, r.status, r.stderr)
			}
		})
	})
	t.Setenv("PARLEY_ADDR", "127.0.0.1:1")
	t.Setenv("PARLEY_ROOMS", "7")
	t.Setenv("PARLEY_ROOM_MEMBERS", "")
	var o serveOptions
	flags := newServeFlags(&o)
	if err := flags.Parse([]string{"--rooms", "8"}); err != nil {
		t.Fatal(err)
	}
	if err := setFromEnvironment(flags); err != nil || o.Addr != "127.0.0.1:1" || o.RelayLimits.Rooms != 8 || o.RelayLimits.Room.Members != 100 {
		t.Errorf("%v, %+v", err, &o)
	}
}

// Each flag sets its own limit, in the right unit.
func TestEachFlagSetsItsOwnLimit(t *testing.T) {
	var o serveOptions
	flags := newServeFlags(&o)
	all, room := &o.RelayLimits, &o.RelayLimits.Room
	for name, c := range map[string]struct {
		field *int
		unit  int
	}{
		"request-rate": {&o.RequestRate, 1}, "link-space": {&o.LinkSpaceBytes, 1 << 20}, "room-members": {&room.Members, 1},
		"rooms": {&all.Rooms, 1}, "client-rooms": {&all.RoomsPerClient, 1}, "client-events": {&all.EffortPerSecond, 1},
		"connections": {&all.Connections, 1}, "client-connections": {&all.ConnsPerClient, 1},
	} {
		if err := flags.Set(name, "7"); err != nil || *c.field != 7*c.unit {
			t.Errorf("-%s 7 sets %d, %v", name, *c.field, err)
		}
		*c.field = 0
	}
	err := flags.Parse(strings.Fields("--room-idle 1m --origins http://a/,http://b"))
	if got := fmt.Sprint(time.Duration(room.EmptyRetention), o.Origins); err != nil || got != "1m0s [http://a http://b]" {
		t.Errorf("the flags set %s, %v", got, err)
	}
}

func TestHelpOfServeFitsOnTwoScreens(t *testing.T) {
	const linesMax, columnsMax = 48, 100
	lines := strings.Split(strings.TrimSuffix(parley("", "help", "serve").stdout, "\n"), "\n")
	if len(lines) < 10 || len(lines) > linesMax {
		t.Errorf("the help has %d lines", len(lines))
	}
	for _, line := range lines {
		if len(line) > columnsMax {
			t.Errorf("this line is too long: %s", line)
		}
	}
}

// TestVariables checks that each variable in the files of server/deploy and in the manual stands for a flag.
func TestVariables(t *testing.T) {
	known := map[string]bool{}
	newServeFlags(&serveOptions{}).VisitAll(func(f *pflag.Flag) { known[envName(f.Name)] = true })
	for _, file := range []string{"../../server/deploy/parley.service", "../../server/deploy/Dockerfile", "../../docs/hosting.md"} {
		b, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		found := regexp.MustCompile(`PARLEY_[A-Z_]+`).FindAllString(string(b), -1)
		if len(found) == 0 {
			t.Errorf("%s has no variable", file)
		}
		for _, name := range found {
			if !known[name] {
				t.Errorf("%s: %s stands for no flag of parley serve", file, name)
			}
		}
	}
}
