package texts

import "strings"

// page is English unless a program in a browser sets it at startup.
var page = newLazy(English, func() string { return File(English) })

// Page returns the language of the page that runs this program. Outside a browser, it is always English.
func Page() *Language { return page }

// Get is [Language.Get] in the language of the page.
func Get(key string, args ...string) string { return page.Get(key, args...) }

// Or is [Language.Or] in the language of the page.
func Or(key, fallback string, args ...string) string { return page.Or(key, fallback, args...) }

// Count is [Language.Count] in the language of the page.
func Count(key string, n int, args ...string) string { return page.Count(key, n, args...) }

// Plain removes the ** around bold words, for places that cannot show them.
func Plain(text string) string { return strings.ReplaceAll(text, "**", "") }

// Join is [Language.Join] in the language of the page.
func Join(before, next string) string { return page.Join(before, next) }

// Clauses is [Language.Clauses] in the language of the page.
func Clauses(first string, others ...string) string { return page.Clauses(first, others...) }

// Enumerate is [Language.Enumerate] in the language of the page.
func Enumerate(items []string) string { return page.Enumerate(items) }

// Say is [Language.Say] in the language of the page.
func Say(english string) string { return page.Say(english) }

// Sentence is [Language.Sentence] in the language of the page.
func Sentence(encodedPhrase string) string { return page.Sentence(encodedPhrase) }

// Error is [Language.Error] in the language of the page.
func Error(err error) string { return page.Error(err) }
