package desired

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/golden"
)

// A Job's name is a hash of its commands: after a change of a script, an upgraded operator does not recognise a Job that is still running.
func TestJobNames(t *testing.T) {
	const a, b = "rabbit@a", "rabbit@b"
	nodes := []string{a, b}
	replicas := []Replica{{VHost: "/", Queue: "it's", Node: a, Add: true}, {VHost: "v", Queue: "q", Node: b}}
	plugins := Configuration{Revision: "r", files: files{keyBegan: "[a].\n", keyPlugins: "[a,b].\n"}}
	var got strings.Builder
	for _, action := range []Action{
		SetLogin(a, "admin", "1"), Forget(a, b), Leave(a, b), Join(a, b, true), MoveReplicas(a, replicas), MoveMembers(a, replicas),
		Lead(a, []Leader{{VHost: "/", Queue: "it's", Node: a}, {VHost: "v", Queue: "q", Node: b}}),
		SetSchedulers(nodes, 2), CompareSchedulers(nodes, 2, 4, "@NODES@ %d"), EnablePlugins(nodes, plugins),
		Refill(a, "1"),
	} {
		fmt.Fprintln(&got, ActionName("c", action))
	}
	golden.Equal(t, "testdata/job-names.txt", []byte(got.String()))
}

// The golden manifests have no cluster with these options, and a change of its init script would restart its pods.
func TestInitScriptWithEveryOption(t *testing.T) {
	pod := set(t, build(t, "tls", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.TLS.Internode = true
		c.Spec.Network.IPFamilies = append(c.Spec.Network.IPFamilies, "IPv6")
		c.Spec.Erlang.InetConfig = "{cache_size, 0}."
	})).Spec.Template.Spec
	golden.Equal(t, "testdata/init-script.sha256", fmt.Appendf(nil, "%x\n", sha256.Sum256([]byte(pod.InitContainers[0].Command[2]))))
}
