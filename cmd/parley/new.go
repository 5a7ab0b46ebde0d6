package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"

	"parley/cmd/parley/templates"
)

const newUsage = `usage: parley new engine [-lang go|rust] DIR

Writes the skeleton of a Raft into the folder DIR. It elects a leader, and you write the rest. Its README.md
says how to build it, how to watch and judge it, and what to write next. It needs only the ordinary tools of
its language. No file is overwritten.

"parley help engines" describes the interface, which any language that compiles to WebAssembly can use.
`

// newOptions are the flags of parley new.
type newOptions struct{ language string }

func newNewFlags(o *newOptions) *flag.FlagSet {
	f := newFlags("new")
	f.StringVar(&o.language, "lang", "go", "`LANGUAGE` of the skeleton: go or rust")
	return f
}

func (o *newOptions) run(_ context.Context, c *invocation) error {
	if c.flags.Arg(0) != "engine" {
		return wrongUsage(errors.New("say what to make: parley new engine DIR"))
	}
	if err := c.flags.Parse(c.flags.Args()[1:]); err != nil { // The flags follow the word "engine".
		return wrongUsage(err)
	}
	if c.flags.NArg() != 1 {
		return wrongUsage(errors.New("name one folder, after the flags"))
	}
	folder := c.flags.Arg(0)
	switch err := templates.Write(o.language, folder); {
	case errors.Is(err, templates.ErrLanguage):
		return wrongUsage(err)
	case errors.Is(err, templates.ErrExists):
		return wrongInput(err)
	case err != nil:
		return err
	}
	_, err := fmt.Fprintf(c.stdout, "The skeleton is written. Begin with %s\n", filepath.Join(folder, "README.md"))
	return err
}
