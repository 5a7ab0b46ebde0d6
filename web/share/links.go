package share

import "parley/web/snippet"

// Item is a text that the dialog offers to copy. Its name is "link", "short", or for a lesson one of snippet.Forms.
type Item struct{ Name, Text string }

// Items returns the texts that can be copied. best is the short link if there is one, else the full link, else "".
func (s *Share) Items() (all []Item, best string) {
	if s.Lesson != nil && s.Outside != nil {
		f := s.Lesson.figure(s.Site())
		all = []Item{{"link", f.Address}}
		for _, form := range snippet.Forms {
			all = append(all, Item{form, f.Snippet(form)})
		}
		return all, f.Address
	}
	if !s.HasLink || s.Outside == nil {
		return nil, ""
	}
	if s.Link.Fits {
		best = s.Site() + "/" + s.address()
		all = append(all, Item{"link", best})
	}
	if s.Short != "" {
		best = s.Short
		all = append(all, Item{"short", best})
	}
	return all, best
}
