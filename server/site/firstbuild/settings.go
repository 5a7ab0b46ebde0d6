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

// goRelease matches the version of a published Go. Development builds do not match, nor do those of vendors, which
// may add their name or their experiments.
var goRelease = regexp.MustCompile(`^go1\.\d+(\.|rc)\d+$`)

// toolchain returns the GOTOOLCHAIN that selects a version of Go. Without it, an older go command would download the
// version in go.mod, which lacks later security fixes. It returns the user's setting if that does not let Go get the version.
func toolchain(version, setting string) string {
	if !goRelease.MatchString(version) || setting == "local" || setting == "" { // without any setting, Go does not switch either
		return setting
	}

	if !strings.HasSuffix(setting, "path") {
		return version
	}
	if _, err := exec.LookPath(version); err != nil {
		return setting
	}
	return version + "+path"
}
