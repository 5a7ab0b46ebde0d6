package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// deployed returns a file of folder deploy with other words in it, in a folder of its own.
func deployed(t *testing.T, name string, replace ...string) string {
	t.Helper()
	b, err := os.ReadFile("deploy/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(replace); i += 2 {
		if !strings.Contains(string(b), replace[i]) {
			t.Fatalf("%s has no %q", name, replace[i])
		}
	}
	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(strings.NewReplacer(replace...).Replace(string(b))), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

// installed returns a program, and skips the test without it.
func installed(t *testing.T, name string) string {
	t.Helper()
	file, err := exec.LookPath(name)
	if err != nil {
		t.Skipf("%s is not installed", name)
	}
	return file
}

// TestExtendedUnit lets systemd read the unit file.
func TestExtendedUnit(t *testing.T) {
	tier.Extended.Require(t)
	analyze := installed(t, "systemd-analyze")
	file, err := filepath.Abs(program(t))
	if err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(analyze, "verify", deployed(t, "parley.service", "/usr/local/bin/parley", file)).CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
}

// TestExtendedCaddyfile starts the program behind Caddy, and joins a room over https.
func TestExtendedCaddyfile(t *testing.T) {
	tier.Extended.Require(t)
	caddy := installed(t, "caddy")
	t.Setenv("PARLEY_BEHIND_PROXY", "true")
	p := startProgram(t)
	l := listen(t)
	address := "localhost:" + l.Addr().String()[len("127.0.0.1:"):]
	_ = l.Close()
	// With these options Caddy changes nothing on this machine.
	const options = "{\n\tadmin off\n\tskip_install_trust\n\tauto_https disable_redirects\n}\n"
	file := deployed(t, "Caddyfile", "parley.example {", options+address+" {", "localhost:8080", p.address)
	proxy := exec.Command(caddy, "run", "--adapter", "caddyfile", "--config", file)
	home := t.TempDir()
	proxy.Env = append(os.Environ(), "HOME="+home, "XDG_DATA_HOME="+home, "XDG_CONFIG_HOME="+home)
	stderr, err := proxy.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := proxy.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = proxy.Process.Kill()
		_ = proxy.Wait()
	})
	var said strings.Builder
	lines := bufio.NewScanner(io.TeeReader(stderr, &said))
	for lines.Scan() && !strings.Contains(lines.Text(), "serving initial configuration") {
	}
	if !strings.Contains(said.String(), "serving initial configuration") {
		t.Fatalf("Caddy does not start:\n%s", said.String())
	}
	go func() { _, _ = io.Copy(io.Discard, stderr) }()

	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} // Caddy's own certificate
	r, err := client.Get("https://" + address + "/healthz")
	for end := time.Now().Add(time.Minute); err != nil && time.Now().Before(end); r, err = client.Get("https://" + address + "/healthz") {
		time.Sleep(50 * time.Millisecond) // Caddy serves before it has made its certificate
	}
	if err != nil {
		t.Fatal(err)
	}
	_ = r.Body.Close()
	if r.StatusCode != http.StatusOK || r.Header.Get("Strict-Transport-Security") == "" {
		t.Errorf("/healthz: %d, %v: does Parley know that visitors use https?", r.StatusCode, r.Header)
	}
	made, err := bot.CreateRoom(client, "https://"+address, "nodes 3\n")
	if err != nil {
		t.Fatal(err)
	}
	b := bot.Join(bot.Config{URL: "https://" + address, Client: client, Room: made.ID, Token: made.Token, Name: "Ada"})
	defer b.Leave()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if _, err := b.WaitUntil(ctx, func(v *bot.View) bool { return v.Connection.State == frame.Connected }); err != nil {
		t.Errorf("a room behind Caddy: %v", err)
	}
}
