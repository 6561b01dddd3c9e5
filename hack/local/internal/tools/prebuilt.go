package tools

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/warren-mq/warren/hack/local/internal/cache"
)

// installer is the path of micromamba. It is empty if there is none, if WARREN_PREBUILT=0, or on a platform for which the pinned
// packages are not tested.
func installer() string {
	if os.Getenv("WARREN_PREBUILT") == "0" || runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return ""
	}
	path, err := exec.LookPath("micromamba")
	if err != nil {
		return ""
	}
	return path
}

// prebuilt installs the tool's conda-forge packages into the cache, and returns the directory with its programs.
func (b Builder) prebuilt(tool Tool) (string, error) {
	packages := strings.Join(tool.Conda, " ")
	dir := filepath.Join(b.Cache, "tools", tool.Name, cache.Key([]byte(packages)))
	entry := cache.Entry{Dir: dir, Label: "installing " + packages + " from conda-forge", Build: func(tmp string) error {
		args := []string{"create", "--yes", "--quiet", "--prefix", filepath.Join(tmp, "env"), "--override-channels", "--channel", "conda-forge"}
		args = append(args, "--relocate-prefix", filepath.Join(dir, "env")) // Erlang has its own path in its start script
		if output, err := exec.Command(b.Conda, append(args, tool.Conda...)...).CombinedOutput(); err != nil {
			return fmt.Errorf("cannot install %s (set WARREN_PREBUILT=0 to build from Go modules instead): %w\n%s",
				packages, err, tail(string(output), 30))
		}
		return nil
	}}
	return filepath.Join(dir, "env", "bin"), entry.Ensure()
}
