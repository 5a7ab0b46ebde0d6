package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"net/http"
	"os/exec"
	"runtime"

	"github.com/spf13/pflag"

	"parley/server"
	"parley/server/site"
	"parley/server/site/dist"
)

// viewer serves the site to show one run.
type viewer struct {
	addr      string
	noBrowser bool
}

func (v *viewer) addFlags(f *pflag.FlagSet) {
	v.addr = "localhost:0"
	textFlag(f, &v.addr, "addr", checkAddress, "`HOST:PORT` to serve the page on; port 0 picks a free port")
	f.BoolVar(&v.noBrowser, "no-browser", false, "print the page's URL instead of opening a browser")
}

// showRun shows the run at an address like "#...", until ctx ends. engine is the file of the run's plugin, if it has one.
// The page fetches it from an address that other users and other sites cannot guess.
func (v *viewer) showRun(ctx context.Context, inv *invocation, address string, engine []byte) error {
	secretName := rand.Text()
	serveEngine := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Cache-Control", "no-store")
		_, _ = w.Write(engine)
	}
	o := server.DefaultConfig()
	o.Addr = v.addr
	o.LocalOnly = true
	o.RequestRate = 1 << 20 // the bytes of a large plugin count as many requests
	o.ExtraParts = []site.Part{site.Route{Pattern: "GET /engines/" + secretName + ".wasm", Handler: http.HandlerFunc(serveEngine)}}
	o.PrintURL = func(url string) {
		url += "/?engine=" + secretName + address
		fmt.Fprintf(inv.stderr, "The run is at %s (press Ctrl-C to stop)\n", url)
		if !v.noBrowser {
			openBrowser(url)
		}
	}
	pages, err := dist.Site()
	if err != nil {
		return err
	}

	flush := inv.queueTerminalOutput("text")
	defer flush()
	return o.Serve(ctx, pages, server.NewLog(inv.stderr, "text", slog.LevelError), inv.stdout)
}

// openBrowser asks the system to open an address. If that fails, the user still has the printed address.
func openBrowser(url string) {
	cmd := exec.Command("xdg-open", url)
	switch runtime.GOOS {
	case "darwin":
		cmd = exec.Command("open", url)
	case "windows":
		cmd = exec.Command("rundll32", "url.dll,FileProtocolHandler", url)
	}
	go cmd.Run()
}
