package desired

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Kubernetes lists the addresses of a dual-stack pod in the order of the cluster, whichever family the nodes use.
func TestADualStackPodUsesTheAddressOfItsFamily(t *testing.T) {
	const v4, v6 = "198.18.0.7", "2001:db8::7"
	for family, want := range map[corev1.IPFamily]string{corev1.IPv4Protocol: v4, corev1.IPv6Protocol: v6} {
		c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.IPFamilies = []corev1.IPFamily{family} })
		pod := corev1.Pod{Spec: set(t, Build(input(t, c))).Spec.Template.Spec}
		pod.Name = PodAt(c, 0)

		for _, order := range [][]string{{v4, v6}, {v6, v4}} {
			if hosts := writtenHosts(t, pod.Spec, order); len(hosts) != 2 || hosts[0] != want {
				t.Errorf("%s of %v: the hosts file has %q", family, order, hosts)
			}

			pod.Status.PodIPs = []corev1.PodIP{{IP: order[0]}, {IP: order[1]}}
			if got := NodeAddresses(c, []corev1.Pod{pod})[NodeHost(c.Namespace, c.Name, pod.Name)]; got.String() != want {
				t.Errorf("%s of %v: the operator connects to %s", family, order, got)
			}
		}
	}
}

// writtenHosts runs the part of the init container that writes the hosts file, and returns the words in that file.
func writtenHosts(t *testing.T, pod corev1.PodSpec, addresses []string) []string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "hosts")
	script := regexp.MustCompile(`(?s)for address.*?> ` + hostsFile).FindString(pod.InitContainers[0].Command[2])
	command := exec.CommandContext(t.Context(), "sh", "-ec", strings.Replace(script, hostsFile, `"$0"`, 1), file)
	command.Env = append(os.Environ(), envAddresses+"="+strings.Join(addresses, ","))
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	hosts, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Fields(string(hosts))
}
