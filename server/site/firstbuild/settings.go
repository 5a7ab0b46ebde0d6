package firstbuild

import (
	"bytes"
	"context"
	"encoding/json"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
)

// readSettings chooses the flags and the toolchain of all later commands. It asks the go command for the user's settings,
// because those from `go env -w` are not in the environment.
func (b *builder) readSettings(ctx context.Context, work string) error {
	var reply bytes.Buffer
	cmd := b.command(ctx, work, "go", "env", "-json", "GOFLAGS", "GOTOOLCHAIN")
	cmd.Stdout = &reply
	if err := cmd.Run(); err != nil {
		return err
	}
	var user struct{ GOFLAGS, GOTOOLCHAIN string }
	if err := json.Unmarshal(reply.Bytes(), &user); err != nil {
		return err
	}

	b.settings = []string{"GOFLAGS=" + user.GOFLAGS + " -mod=readonly", "GOTOOLCHAIN=" + toolchain(runtime.Version(), user.GOTOOLCHAIN)}
	return nil
}

// goRelease matches the version of a published Go, with or without experiments. Development and vendor builds do not match.
var goRelease = regexp.MustCompile(`^(go1\.\d+(?:\.|rc)\d+)(?:[ -]X:.*)?$`)

// toolchain returns the GOTOOLCHAIN that selects a version of Go. Without it, an older go command would download the
// version in go.mod, which lacks later security fixes. It returns the user's setting if that does not let Go get the version.
func toolchain(version, setting string) string {
	match := goRelease.FindStringSubmatch(version)
	if match == nil || setting == "local" || setting == "" { // without any setting, Go does not switch either
		return setting
	}

	name := match[1]
	if !strings.HasSuffix(setting, "path") {
		return name
	}
	if _, err := exec.LookPath(name); err != nil {
		return setting
	}
	return name + "+path"
}
