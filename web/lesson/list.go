package lesson

import "strings"

// ListName is the name under which a page fetches the list of the site's lessons, as if it were a lesson.
const ListName = "list"

// Listed is a line of that list. Part is one of Parts.
type Listed struct{ Name, Part, Title string }

// ParseList returns the lessons of a list, or nil if it has none.
func ParseList(text string) (list []Listed) {
	for line := range strings.Lines(text) {
		if words := strings.SplitN(strings.TrimSpace(line), " ", 3); len(words) == 3 {
			list = append(list, Listed{Name: words[0], Part: words[1], Title: words[2]})
		}
	}
	return list
}
