package main

import (
	"errors"
	"flag"
	"fmt"
	"net"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

// checkedFlag is a flag whose value is checked when it is set.
type checkedFlag struct {
	text string
	set  func(text string) error
}

func (f *checkedFlag) String() string { return f.text }

func (f *checkedFlag) Set(text string) error {
	f.text = text
	return f.set(text)
}

// numberFlag defines a flag for *p, which holds the default. The flag takes a number from 1 to most, and *p gets that
// number times unit.
func numberFlag(flags *flag.FlagSet, p *int, name string, unit, most int, usage string) {
	flags.Var(&checkedFlag{strconv.Itoa(*p / unit), func(text string) error {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > most {
			return fmt.Errorf("it is a number from 1 to %d", most)
		}
		*p = n * unit
		return nil
	}}, name, usage)
}

// durationFlag defines a flag for *p, which holds the default in nanoseconds. The flag takes a time from least to most.
func durationFlag[T ~int64](flags *flag.FlagSet, p *T, name string, least, most time.Duration, usage string) {
	flags.Var(&checkedFlag{time.Duration(*p).String(), func(text string) error {
		d, err := time.ParseDuration(text)
		if err != nil || d < least || d > most {
			return fmt.Errorf("it is a time from %s to %s", least, most)
		}
		*p = T(d)
		return nil
	}}, name, usage)
}

// textFlag defines a flag for *p, which holds the default. The flag takes a text that check accepts.
func textFlag(flags *flag.FlagSet, p *string, name string, check func(string) error, usage string) {
	flags.Var(&checkedFlag{*p, func(text string) error {
		*p = text
		return check(text)
	}}, name, usage)
}

// checkOrigin accepts an origin as browsers write it, and the empty text.
func checkOrigin(s string) error {
	u, err := url.Parse(s)
	isWeb := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	isOrigin := isWeb && u.Scheme+"://"+u.Host == s
	if s != "" && !isOrigin {
		return fmt.Errorf("%q is not the beginning of an address, for example https://parley.example", s)
	}
	return nil
}

// checkAddress accepts HOST:PORT.
func checkAddress(s string) error {
	_, port, err := net.SplitHostPort(s)
	if err != nil {
		return errors.New("it is not HOST:PORT, for example localhost:8080")
	}
	if _, err := strconv.ParseUint(port, 10, 16); err != nil {
		return errors.New("the port is a number from 0 to 65535")
	}
	return nil
}

// variableName returns the name of the environment variable that sets a flag: PARLEY_ROOM_IDLE for room-idle.
func variableName(flag string) string {
	return "PARLEY_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// addEnvironment sets the flags that the command line did not set from the environment. An empty variable
// counts as not set.
func addEnvironment(flags *flag.FlagSet) (err error) {
	given := map[string]bool{}
	flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	flags.VisitAll(func(f *flag.Flag) {
		if value := os.Getenv(variableName(f.Name)); value != "" && !given[f.Name] && err == nil {
			if err = f.Value.Set(value); err != nil {
				err = fmt.Errorf("invalid value %q for %s: %w", value, variableName(f.Name), err)
			}
		}
	})
	return err
}
