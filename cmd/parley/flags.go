package main

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"parley/consensus/sim/scenario"
)

func newFlags(name string) *pflag.FlagSet { return pflag.NewFlagSet(name, pflag.ContinueOnError) }

// checkNotNegative returns an error for the first flag that was given a negative number.
func checkNotNegative(flags *pflag.FlagSet) (err error) {
	flags.Visit(func(f *pflag.Flag) {
		if err == nil && f.Value.Type() != "string" && strings.HasPrefix(f.Value.String(), "-") {
			err = fmt.Errorf("-%s must not be negative, got %s", f.Name, f.Value)
		}
	})
	return err
}

// checkedFlag is a flag whose value is checked when it is set.
type checkedFlag struct {
	text string
	set  func(text string) error
}

func (f *checkedFlag) String() string { return f.text }
func (f *checkedFlag) Type() string   { return "value" }

func (f *checkedFlag) Set(text string) error {
	f.text = text
	return f.set(text)
}

// numberFlag defines a flag for *p, which holds the default. The flag takes a number from lowest to highest, and *p
// gets that number times unit.
func numberFlag(flags *pflag.FlagSet, p *int, name string, unit, lowest, highest int, usage string) {
	flags.Var(&checkedFlag{strconv.Itoa(*p / unit), func(text string) error {
		n, err := strconv.Atoi(text)
		if err != nil || n < lowest || n > highest {
			return fmt.Errorf("must be a number from %d to %d", lowest, highest)
		}
		*p = n * unit
		return nil
	}}, name, usage)
}

// durationFlag defines a flag for *p, which holds the default in nanoseconds. The flag takes a time from
// shortest to longest.
func durationFlag[T ~int64](flags *pflag.FlagSet, p *T, name string, shortest, longest time.Duration, usage string) {
	flags.Var(&checkedFlag{time.Duration(*p).String(), func(text string) error {
		d, err := time.ParseDuration(text)
		if span, spanErr := scenario.ParseSpan(text); spanErr == nil { // "2min" and "3 s"
			d, err = time.Duration(span), nil
		}
		if err != nil || d < shortest || d > longest {
			return fmt.Errorf("must be a duration from %s to %s", shortest, longest)
		}
		*p = T(d)
		return nil
	}}, name, usage)
}

// textFlag defines a flag for *p, which holds the default. The flag takes a text that check accepts.
func textFlag(flags *pflag.FlagSet, p *string, name string, check func(string) error, usage string) {
	flags.Var(&checkedFlag{*p, func(text string) error {
		*p = text
		return check(text)
	}}, name, usage)
}

// checkOrigin accepts an origin without a path, such as https://parley.example, and the empty string.
func checkOrigin(s string) error {
	u, err := url.Parse(s)
	isWeb := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	isOrigin := isWeb && u.Scheme+"://"+u.Host == s
	if s != "" && !isOrigin {
		return fmt.Errorf("%q is not an origin such as https://parley.example", s)
	}
	return nil
}

// siteURLPattern matches the URL of a site. It allows no character that would have to be escaped in a page.
var siteURLPattern = regexp.MustCompile(`^https?://[\w.:\[\]-]+(/[\w.~-]+)*/?$`)

// siteURLFlag defines a flag for the URL of a site, which it stores without a trailing slash.
func siteURLFlag(f *pflag.FlagSet, value *string, name, usage string) {
	f.Func(name, usage, func(s string) error {
		if s != "" && !siteURLPattern.MatchString(s) {
			return fmt.Errorf("%q is not the URL of a site, such as https://example.edu/parley", s)
		}
		*value = strings.TrimSuffix(s, "/")
		return nil
	})
}

// checkAddress accepts HOST:PORT.
func checkAddress(s string) error {
	_, port, err := net.SplitHostPort(s)
	if err != nil {
		return errors.New("must be HOST:PORT, such as localhost:8080")
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return errors.New("the port must be a number from 0 to 65535")
	}
	return nil
}

// envName returns the name of the environment variable that sets a flag: PARLEY_ROOM_IDLE for room-idle.
func envName(flag string) string {
	return "PARLEY_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// givenFlags returns the names of the flags that are on the command line.
func givenFlags(flags *pflag.FlagSet) map[string]bool {
	given := map[string]bool{}
	flags.Visit(func(f *pflag.Flag) { given[f.Name] = true })
	return given
}

// setFromEnvironment gives each flag that is not on the command line the value of its environment variable. An empty
// variable counts as not set.
func setFromEnvironment(flags *pflag.FlagSet) (err error) {
	flags.VisitAll(func(f *pflag.Flag) {
		if value := os.Getenv(envName(f.Name)); value != "" && !f.Changed && f.Name != "help" && err == nil {
			if err = f.Value.Set(value); err != nil {
				err = fmt.Errorf("invalid value %q for %s: %w", value, envName(f.Name), err)
			}
		}
	})
	return err
}
