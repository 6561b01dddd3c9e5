package desired

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

func TestOwnershipIsSetOnlyOnRequestAndBeforeTheDataCheck(t *testing.T) {
	for ownership, want := range map[v1alpha1.VolumeOwnership]string{
		"": cookieContainerName, v1alpha1.OwnershipFSGroup: cookieContainerName, v1alpha1.OwnershipInitContainer: OwnershipContainerName,
	} {
		c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ownership = ownership })
		if first := set(t, Build(input(t, c))).Spec.Template.Spec.InitContainers[0]; first.Name != want || (want != cookieContainerName &&
			(*first.SecurityContext.RunAsUser != 0 || len(first.VolumeMounts) != 1)) {
			t.Errorf("with %q the first container is %+v", ownership, first)
		}
		c.Spec.Pod.InitContainers = []v1alpha1.ExtraContainer{{Name: OwnershipContainerName}}
		if faults := podFaults(c); (len(faults) > 0) != (want == OwnershipContainerName) {
			t.Errorf("with %q and a container of that name: %v", ownership, faults)
		}
	}
}

func TestOwnershipSkipsWhatIsNotTheNodes(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("changing owners needs root")
	}
	const own = "rabbit@t-0.t-nodes.ns"
	volume := t.TempDir()
	changed := map[string]bool{
		".": true, own + "/quorum/" + own: true, own + "-plugins-expand": true, "streams": true,
		"rabbit@chart-0": false, "rabbit@chart-0/quorum": false, "mnesia/" + own: false, "lost+found": false, ".snapshot/daily": false,
	}
	for directory := range changed {
		if err := os.MkdirAll(filepath.Join(volume, directory), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := exec.Command("/bin/sh", "-ec", nodeops.OwnVolume(volume, own, rabbitUser)).CombinedOutput(); err != nil {
		t.Fatal(err, strings.TrimSpace(string(out)))
	}
	for directory, want := range changed {
		info, err := os.Stat(filepath.Join(volume, directory))
		if err != nil || (int64(info.Sys().(*syscall.Stat_t).Uid) == rabbitUser) != want {
			t.Errorf("%s: %v, %+v", directory, err, info.Sys())
		}
	}
}
