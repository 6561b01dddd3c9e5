package desired

import (
	"net"
	"os"
	"os/exec"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestAFullNodeStaysReady(t *testing.T) {
	limit := func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(20))}
	}
	for name, c := range map[string]struct {
		version string
		edit    func(*v1alpha1.WorkloadCluster)
		want    string
	}{
		"no limit":   {"4.3", configLine("management.tcp.max_connections", "100"), "http"},
		"maxPerNode": {"4.3", limit, "tcp"},
		"a line":     {"4.3", configLine("max_connections", "20"), "tcp"},
		"advancedConfig": {"4.3", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.AdvancedConfig = "[{rabbit, [{connection_max, 20}]}]."
		}, "tcp"},
		"a limit of sockets": {"4.3", configLine("ranch_connection_max", "20"), "exec"},
		"3.12":               {"3.12", limit, "tcp"},
		"3.10":               {"3.10", limit, "exec"},
	} {
		if got := probeKind(t, c.version, c.edit); got != c.want {
			t.Errorf("%s: the probe is %s, want %s", name, got, c.want)
		}
	}
}

func configLine(key, value string) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: key, Value: value})
	}
}

func probeKind(t *testing.T, version string, edit func(*v1alpha1.WorkloadCluster)) string {
	t.Helper()
	objects := build(t, "minimal", edit, func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = version })
	switch probe := set(t, objects).Spec.Template.Spec.Containers[0].ReadinessProbe; {
	case probe.Exec != nil:
		return "exec"
	case probe.TCPSocket != nil:
		return "tcp"
	}
	return "http"
}

func TestListensSeesAListener(t *testing.T) {
	if _, err := os.Stat("/proc/net/tcp"); err != nil {
		t.Skip("needs Linux")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	command := listens(listener.Addr().(*net.TCPAddr).Port)
	if err := exec.Command(command[0], command[1:]...).Run(); err != nil {
		t.Errorf("while it listens: %v", err)
	}
	listener.Close()
	if exec.Command(command[0], command[1:]...).Run() == nil {
		t.Error("it succeeds without a listener")
	}
}
