// Package surface connects a picture to an element of the page. It sends display lists to the browser, and turns
// pointer events into gestures, selections and tooltips.
//
// # What a repaint costs
//
// Without a graphics processor, a browser paints a canvas on the thread whose script draws on it. A repaint of nine
// nodes and 500 messages took 22 ms on the main thread, and painting lines took 12 ms of that. Therefore:
//
//   - Canvases belong to a worker (canvas.js). The page sends it one slice of bytes for each
//     painter and repaint. When several lists wait there, only the last is drawn. In figures,
//     and in browsers without canvases for workers, the same script draws on the page.
//   - Everything that changes with every repaint is on a canvas, even the arcs of timers. SVG elements
//     change only when something happens, so the browser rarely has to compute a layout.
//   - A list that equals the last one is not sent at all. The timeline is drawn when it has
//     moved by a pixel of the screen, and at least ten times a second; the logs are drawn
//     when an event has happened. During playback, package browser may ask for both less often.
//
// "make bench" measures what a repaint takes from each thread.
package surface
