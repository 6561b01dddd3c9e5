package desired

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/tuning"
)

func TestTheLimitOfOpenFilesIsSetAsFarAsTheHardLimitAllows(t *testing.T) {
	for before, want := range map[string]string{
		"ulimit -S -n 100; ulimit -H -n 900": "500 70000",
		"ulimit -n 900":                      "500 70000",
		"ulimit -S -n 100; ulimit -H -n 300": "300 70000",
		"ERL_MAX_PORTS=2048":                 "500 2048",
	} {
		script := before + "\n" + limits(tuning.Settings{OpenFiles: 500, Ports: 70000}) + "\necho $(ulimit -S -n) $ERL_MAX_PORTS"
		got, err := exec.Command("/bin/sh", "-ec", script).CombinedOutput()
		if err != nil || strings.TrimSpace(string(got)) != want {
			t.Errorf("after %s: %q, %v", before, got, err)
		}
	}
}
