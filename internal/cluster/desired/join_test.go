package desired

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestJoin runs the script with commands that only say that they were called: a node that has queues is not reset, whenever they came, and one that
// is in the cluster already is left alone.
func TestJoin(t *testing.T) {
	for _, c := range []struct {
		name, members, queues, forget string
		want                          string
	}{
		{"it holds nothing", "rabbit@a", "0", "0", "start_app cluster_status drain eval stop_app eval reset join_cluster start_app"},
		{"the others do not know it", "rabbit@a", "0", "69", "start_app cluster_status drain eval stop_app eval reset join_cluster start_app"},
		{"it has queues", "rabbit@a", "2", "0", "start_app cluster_status drain eval"},
		{"it has joined", "rabbit@a rabbit@b", "0", "0", "start_app cluster_status"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got, failed := commandsOf(t, Join("rabbit@b", "rabbit@a", true), c.members, c.queues, c.forget); got != c.want || failed {
				t.Errorf("%s, failed: %t, want %s", got, failed, c.want)
			}
		})
	}
}

// TestLeave is the same of a node that leaves: one that a queue has come to goes on, and so does the way in which the other takes the loss of a node. One that
// streams are still coordinated by comes back.
func TestLeave(t *testing.T) {
	for _, c := range []struct{ name, members, queues, coordinating, want string }{
		{"it holds nothing", "rabbit@a rabbit@b", "0", "0 0 0", "cluster_status start_app eval eval eval drain eval stop_app eval reset eval"},
		{"a queue has come", "rabbit@a rabbit@b", "1", "0 0", "cluster_status start_app eval eval eval drain eval revive eval"},
		{"it has left", "rabbit@a", "0", "", "cluster_status"},
		{"there are streams", "rabbit@a rabbit@b", "0", "2 2 1", "cluster_status start_app eval eval eval drain eval eval stop_app eval reset eval"},
		{"it was taken back", "rabbit@a rabbit@b", "0", "2 2 2", "cluster_status start_app eval eval eval drain eval eval stop_app eval start_app eval failed"},
		{"it died after that", "rabbit@a rabbit@b", "0", "0 1 1", "cluster_status start_app eval eval eval drain eval stop_app eval reset eval"},
		{"a node that left before is not forgotten yet", "rabbit@a rabbit@b", "0", "3 3", "cluster_status start_app eval eval failed"},
		{"the other one is not among them yet", "rabbit@a rabbit@b", "0", "1 0", "cluster_status start_app eval eval failed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, failed := commandsOf(t, Leave("rabbit@a", "rabbit@b"), c.members, c.queues, "0", strings.Fields(c.coordinating)...)
			if failed {
				got += " failed"
			}
			if got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

// commandsOf an action, in a cluster of these members, on a node with so many queues. So many nodes coordinate streams, each time that it is asked.
func commandsOf(t *testing.T, action Action, members, queues, forget string, coordinating ...string) (calls string, failed bool) {
	t.Helper()
	dir := t.TempDir()
	for i, nodes := range coordinating {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("coordinating-%d", i)), []byte(nodes), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	stub := `#!/bin/sh
for word in "$@"; do case $word in *_*|drain|revive|eval|reset) echo "$word" >> "` + dir + `/calls"; verb=$word; break;; esac; done
case $verb in
cluster_status) echo "` + members + `";;
eval) case "$*" in *ra:members*) for said in "` + dir + `"/coordinating-*; do cat "$said"; rm "$said"; break; done;; *forget_member*) exit ` + forget + `;; *) echo ` + queues + `;; esac;;
esac
`
	for _, name := range []string{"rabbitmqctl", "rabbitmq-upgrade"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(stub), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	command := exec.CommandContext(t.Context(), "/bin/sh", "-ec", action.script())
	command.Env = []string{"PATH=" + dir + ":/usr/bin:/bin"}
	out, err := command.CombinedOutput()
	if ended := (*exec.ExitError)(nil); err != nil && !errors.As(err, &ended) {
		t.Fatalf("%v: %s", err, out)
	}
	said, errRead := os.ReadFile(filepath.Join(dir, "calls"))
	if errRead != nil {
		t.Fatal(errRead)
	}
	return strings.Join(strings.Fields(string(said)), " "), err != nil
}

// The kubelet replaces $(NAME) and $$ in a command before the shell sees its quotes.
func TestNamesReachAJobAsTheyAre(t *testing.T) {
	c := read(t, "minimal")
	job := ActionJob(c, set(t, Build(input(t, c))), SetLogin("rabbit@a", "$(HOME)$$", "1"))
	if script := job.Spec.Template.Spec.Containers[0].Command[2]; !strings.Contains(script, "'$$(HOME)$$$$'") {
		t.Error(script)
	}
}
