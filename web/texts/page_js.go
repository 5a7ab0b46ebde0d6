package texts

import "sync"

var setPage sync.Once

// SetPage sets the language of the [Page] when a program starts. Only the first call has an effect: to switch languages,
// the page reloads. file is what File returns for the language.
func SetPage(code, file string) { setPage.Do(func() { page = New(code, file) }) }
