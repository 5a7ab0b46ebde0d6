package main

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/felixge/httpsnoop"

	"parley/server/answer"
	"parley/server/limit"
	"parley/server/visitor"
)

// httpConnectionBytes is roughly how much memory a connection takes while its request is incomplete.
const httpConnectionBytes = 128 << 10

// httpConnectionsMax is how many connections all visitors may have together, if there is enough memory.
const httpConnectionsMax = 5000

// newPublicServer returns an HTTP server with the limits for each visitor.
func (o *serveOptions) newPublicServer(h http.Handler, log *slog.Logger) *http.Server {
	affordable := int(min(o.memoryBytes/8/httpConnectionBytes, httpConnectionsMax)) // within an eighth of the memory
	connections := &visitor.Connections{PerVisitorMax: o.httpConnectionsMax, TotalMax: max(affordable, 2*o.httpConnectionsMax)}
	if o.localOnly {
		h = o.refuseOtherHosts(h)
	}
	s := newServer(o.siteAddress().WithHSTS(o.limitRequests(refuseImpossibleHosts(h))), log)
	if o.behindProxy {
		o.limitProxiedConnections(s, connections)
	} else {
		s.ConnState = connections.TrackState
	}
	return s
}

// possibleHost matches a host name or an IP address with a port. A name has at most 253 characters (RFC 1035).
var possibleHost = regexp.MustCompile(`^[\w.:%\[\]-]{0,260}$`)

// refuseImpossibleHosts returns a handler that refuses a request whose host cannot exist. Pages and refusals repeat
// the host, so a long one would make them costly.
func refuseImpossibleHosts(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !possibleHost.MatchString(r.Host) {
			http.Error(w, "The host of this request is no name and no IP address. Check the address.", http.StatusBadRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// refuseOtherHosts returns a handler that answers only requests for an IP address, localhost or the host of -addr. Another
// site can point its own name at this machine, and then the browser lets it use this server (DNS rebinding).
func (o *serveOptions) refuseOtherHosts(next http.Handler) http.Handler {
	ownHost, _, _ := net.SplitHostPort(o.addr)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := (&url.URL{Host: r.Host}).Hostname()
		if net.ParseIP(host) == nil && host != "localhost" && !strings.EqualFold(host, ownHost) {
			http.Error(w, "Open this page by the address that parley has printed.", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// limitProxiedConnections counts a connection of the proxy against the limit of a visitor, for as long as the connection
// carries a request of that visitor.
func (o *serveOptions) limitProxiedConnections(s *http.Server, connections *visitor.Connections) {
	type connKey struct{}
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, conn)
	}
	next := s.Handler
	s.Handler = answer.Handler(func(w http.ResponseWriter, r *http.Request) error {
		conn := r.Context().Value(connKey{}).(net.Conn)
		if !connections.Enter(conn, o.visitorOf(r)) {
			closeAfterAnswer(w)
			return &answer.Refusal{
				Status: http.StatusServiceUnavailable, Reason: visitor.TooManyConnections, RetryAfter: time.Minute,
			}
		}
		defer connections.Leave(conn)
		next.ServeHTTP(w, r)
		return nil
	})
}

const (
	// requestBurstTime sets the burst of the rate limit: a visitor may send the requests of this much time at once. So a
	// lecture hall behind one address can open the site together.
	requestBurstTime = 150 * time.Second
	// responseBytesPerRequest is how many bytes of a response count as one more request.
	responseBytesPerRequest = 128 << 10
	// bodyBytesPerRequest is the same for the body of a request, of which net/http reads at most readBodyBytesMax.
	bodyBytesPerRequest, readBodyBytesMax = 16 << 10, 256 << 10
	// addressBytesPerRequest is the same for the path and the query, which handlers parse.
	addressBytesPerRequest = 512
	// refusalDelay is how long the server waits before it refuses a request. This slows down a flood of requests.
	refusalDelay = time.Second
)

// limitRequests returns a handler that limits how often and how much each visitor fetches.
func (o *serveOptions) limitRequests(next http.Handler) http.Handler {
	rate := &visitor.Limit{
		Burst: o.requestRate * int(requestBurstTime/time.Second),
		Every: time.Second / time.Duration(o.requestRate),
	}
	pace := newRequestPace(o.requestRate)
	return answer.Handler(func(w http.ResponseWriter, r *http.Request) error {
		client := o.visitorOf(r)
		if wait := rate.Take(client); wait > 0 {
			select {
			case <-time.After(refusalDelay):
			case <-r.Context().Done():
			}
			if r.ContentLength != 0 || r.Context().Err() != nil { // after a half-close, no refusal would be delayed
				closeAfterAnswer(w)
			}
			return answer.OverGeneralLimit(wait)
		}
		if waited := pace.wait(r.Context(), client, rate.RefillTimeFunc(client)()); !waited {
			closeAfterAnswer(w) // the client has closed its side, and may have sent more requests before that
			return answer.OverGeneralLimit(refusalDelay)
		}
		if r.ContentLength < 0 { // a body of tiny chunks costs as much as hundreds of requests, and no browser sends one
			closeAfterAnswer(w)
			http.Error(w, "Send the request again with a Content-Length.", http.StatusLengthRequired)
			return nil
		}
		if strings.Contains(r.Header.Get("Range"), ",") {
			r.Header.Del("Range") // thousands of ranges cost as much as hundreds of requests, and no browser asks for two
		}
		sentBytes := httpsnoop.CaptureMetrics(next, w, r).Written
		bodyBytes := min(r.ContentLength, readBodyBytesMax)
		rate.Spend(client, int(sentBytes/responseBytesPerRequest+bodyBytes/bodyBytesPerRequest)+len(r.RequestURI)/addressBytesPerRequest)
		return nil
	})
}

// requestPace spreads bursts of requests over time. Otherwise a few visitors could keep all processors busy for seconds,
// within their limits. The requests of visitors who send fast wait in one queue, and leave it one by one.
type requestPace struct {
	withoutLine visitor.Limit // the requests of a visitor that need not wait
	line        *limit.Queue
	distance    time.Duration
	start       time.Time
}

// newRequestPace returns the pace for a limit of so many requests a second for each visitor.
func newRequestPace(requestRate int) *requestPace {
	interval := time.Second / time.Duration(requestRate)
	return &requestPace{
		withoutLine: visitor.Limit{Burst: requestRate, Every: 2 * interval},
		line:        limit.NewQueue(1),
		distance:    interval / 5,
		start:       time.Now(),
	}
}

// wait returns when a request of a client may be handled, or false if ctx ends before that. usage is how many nanoseconds
// the client's limit needs to recover. A request counts as if it had come that much later. So light clients go first,
// but cannot overtake the others for ever.
func (p *requestPace) wait(ctx context.Context, client string, usage int64) bool {
	if p.withoutLine.Take(client) == 0 {
		return true
	}
	const rank = 0
	arrival := int64(time.Since(p.start)) + usage
	if !p.line.Enter(func() int64 { return arrival }, rank, ctx.Done()) {
		return false
	}
	defer p.line.Leave()
	time.Sleep(p.distance)
	return true
}

// closeAfterAnswer makes the server close the connection after its answer. Otherwise it would read the body of the request.
func closeAfterAnswer(w http.ResponseWriter) {
	w.Header().Set("Connection", "close")
	_ = http.NewResponseController(w).SetReadDeadline(time.Now())
}
