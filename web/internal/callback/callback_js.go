// Package callback lets the page's program handle one call of the browser at a time.
//
// A browser calls the program while the program itself is calling the browser. For example, when the
// program removes a field that has the focus, the browser reports the lost focus at once, in the middle
// of the rendering. Here such a call waits until the program has finished what it is doing. So no handler
// ever sees a half-finished page.
//
// All functions that the page gives to the browser come from this package; a test in internal/archtest
// checks that no other package of the page calls [js.FuncOf].
//
// In the other direction, an exception ends the program. [Try] is for the calls that a browser may refuse.
package callback

import "syscall/js"

var (
	isCallbackRunning bool
	pendingCalls      []func() // the oldest first
)

// Func returns a JavaScript function that calls f with its arguments, now or as soon as the program is free.
// The JavaScript function returns undefined. A call that had to wait can no longer prevent the browser's default
// action. A call waits only if the program itself has caused it.
func Func(f func(args []js.Value)) js.Func {
	return js.FuncOf(func(_ js.Value, args []js.Value) any {
		Do(func() { f(args) })
		return nil
	})
}

// Do calls f now, or after the callback that is running.
func Do(f func()) {
	pendingCalls = append(pendingCalls, f)
	if isCallbackRunning {
		return
	}
	isCallbackRunning = true
	for len(pendingCalls) > 0 {
		next := pendingCalls[0]
		pendingCalls = pendingCalls[1:]
		next()
	}
	isCallbackRunning = false
}

// Try calls f, and reports whether it has finished without an exception from JavaScript. Other panics pass through.
// Only calls turn exceptions into panics: one from a getter or a setter still ends the program.
func Try(f func()) (ok bool) {
	defer func() {
		failure := recover()
		if _, isException := failure.(js.Error); failure != nil && !isException {
			panic(failure)
		}
	}()
	f()
	return true
}

// Yield lets the browser react to the visitor before the running callback continues. Calls from the
// browser still wait until that callback has finished.
func Yield() {
	done := make(chan struct{})
	f := js.FuncOf(func(js.Value, []js.Value) any {
		close(done)
		return nil
	})
	js.Global().Call("setTimeout", f)
	<-done
	f.Release()
}
