//go:build texts_apart

package texts

// File returns "". With the build tag texts_apart the program contains no texts, and the page downloads those of its
// language (web/static/boot/texts.js).
func File(string) string { return "" }
