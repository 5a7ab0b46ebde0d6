// Package pagetest tests the page against real runs, without a browser: the code of the worker
// answers the page's commands in the same process. The tests have their own folder because Vugu's
// generator mistakes a folder with an external test package for a main package.
package pagetest
