// Package server is the native server: it serves the site, short links, pictures of runs and live rooms from one
// listener. Its subpackages do the work, and package cloudflare runs the same handlers on Cloudflare Workers.
// serve.go connects them, and public.go has the limits that apply to every request.
package server

import (
	"net/http"
	"runtime/debug"

	"parley/server/internal/client"
	"parley/server/relay"
	"parley/server/site"
)

// Config configures a server. Start from [DefaultConfig]. "parley help serve" describes the fields that are flags.
type Config struct {
	Addr        string   // HOST:PORT
	SiteURL     string   // the public URL without a trailing slash, or "" to take it from each request
	MetricsAddr string   // HOST:PORT, a path, or "" for no metrics
	DataDir     string   // "" keeps rooms in memory, and stores no links
	Origins     []string // other sites whose pages may use rooms and make short links
	CreateKey   string   // "" lets anyone create rooms
	BehindProxy bool

	MemoryBytes    int64 // GOMEMLIMIT
	RequestRate    int   // per client and second
	LinkSpaceBytes int   // 0 refuses new links
	RelayLimits    relay.Limits

	// These are for commands that show something of their own in the site.
	WrapSite     func(*site.Site) (http.Handler, error) // serves the site's files; it gets them before Site.At; may be nil
	ReadSiteFile func(name string) ([]byte, error)      // reads them for downloads, if they can change; may be nil
	ExtraParts   []site.Part                            // handlers for further URLs
	LocalOnly    bool                                   // answer only requests for this machine, see refuseOtherHosts
	PrintURL     func(url string)                       // prints the site's URL instead of the default message; may be nil
}

// DefaultConfig returns the configuration of a server on localhost:8080, with limits that fit GOMEMLIMIT.
func DefaultConfig() Config {
	memory := debug.SetMemoryLimit(-1) // a negative argument only reads the limit
	return Config{
		Addr: "localhost:8080", MemoryBytes: memory, RequestRate: 200, LinkSpaceBytes: 1 << 30,
		RelayLimits: relay.DefaultLimits().FitToMemory(memory),
	}
}

func (c *Config) siteAddress() client.Address {
	return client.Address{Origin: c.SiteURL, TrustsProxy: c.BehindProxy}
}

// clientOf returns the address of the client that sent a request.
func (c *Config) clientOf(r *http.Request) string {
	if c.BehindProxy {
		return client.ByForwardedFor(r)
	}
	return client.ByConnection(r)
}
