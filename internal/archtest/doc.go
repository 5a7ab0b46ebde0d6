// Package archtest holds the tests that look at the source of the whole module: which package may import which, what
// deterministic code must not use, and whether the names in comments and in the glossary exist. Each rule is a row in a
// table, with its reason; a failing test prints the reason.
package archtest
