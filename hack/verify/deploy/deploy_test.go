// Package deploy tests the script hack/deploy.
package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeKubectl has one CRD of Warren, and runs the command in $LIST to list its objects.
const fakeKubectl = `#!/bin/sh
case "$1 $2" in
"get customresourcedefinitions") echo crd/workloadclusters.rabbitmq.warren.dev ;;
get*) $LIST ;;
delete*) echo DELETED ;;
esac
`

func TestCRDsAreRemovedOnlyWithoutObjects(t *testing.T) {
	const script = "../../deploy"
	// go test then knows that its cached result depends on the script.
	if _, err := os.Stat(script); err != nil {
		t.Fatal(err)
	}

	kubectl := filepath.Join(t.TempDir(), "kubectl")
	if err := os.WriteFile(kubectl, []byte(fakeKubectl), 0o755); err != nil {
		t.Fatal(err)
	}

	for _, test := range []struct {
		name, list string
		removed    bool
	}{
		{"there are no objects", "true", true},
		{"there is a cluster", "echo workloadcluster/orders", false},
		{"the objects cannot be listed", "false", false},
	} {
		for _, task := range []string{"uninstall", "undeploy"} {
			command := exec.CommandContext(t.Context(), script, task)
			command.Env = append(os.Environ(), "KUBECTL="+kubectl, "LIST="+test.list)
			output, err := command.CombinedOutput()

			removed := strings.Contains(string(output), "DELETED")
			if removed != test.removed || (err == nil) != test.removed {
				t.Errorf("%s when %s: error %v, output %q", task, test.name, err, output)
			}
		}
	}
}
