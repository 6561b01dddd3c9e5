package desired

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestDataCheck(t *testing.T) {
	const own, other = "rabbit@t-0.t-nodes.ns", "rabbit@t-0.t-headless.ns.svc.cluster.local"
	for name, c := range map[string]struct {
		directories []string
		starts      bool
		report      string
	}{
		"empty":              {[]string{"lost+found"}, true, noData},
		"its own":            {[]string{own, own + "-plugins-expand"}, true, ""},
		"another node's":     {[]string{other, other + "-plugins-expand"}, false, other},
		"one level deeper":   {[]string{"mnesia/" + own}, false, "mnesia/" + own},
		"next to its own":    {[]string{own, other}, true, other},
		"only files by name": {nil, true, noData},
	} {
		volume, report := t.TempDir(), filepath.Join(t.TempDir(), "report")
		for _, directory := range c.directories {
			if err := os.MkdirAll(filepath.Join(volume, directory), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.WriteFile(filepath.Join(volume, own+".pid"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		err := exec.Command("/bin/sh", "-ec", dataCheck(volume, own, report)).Run()
		said, _ := os.ReadFile(report)
		if got := strings.TrimSpace(strings.TrimPrefix(string(said), foreignPrefix)); (err == nil) != c.starts || got != c.report {
			t.Errorf("%s: %v, reported %q", name, err, said)
		}
	}
}

func TestANewNodeStartsWithoutAFileForItsReport(t *testing.T) {
	script := dataCheck(t.TempDir(), "rabbit@t-0", filepath.Join(t.TempDir(), "absent", "report"))
	if out, err := exec.Command("/bin/sh", "-ec", script).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestPlanClaims(t *testing.T) {
	c := read(t, "delete-volumes")
	c.UID = "cluster"
	sts := set(t, Build(input(t, c)))
	sts.UID = "set"
	clean := &corev1.ContainerStateTerminated{}
	for name, test := range map[string]struct {
		labelled, wasProtected bool
		ended                  *corev1.ContainerStateTerminated
		protected, adopted     bool
	}{
		"created by the StatefulSet": {labelled: true, adopted: true},
		"not checked yet":            {protected: true},
		"checked":                    {wasProtected: true, ended: clean, adopted: true},
		"another node's": {ended: &corev1.ContainerStateTerminated{ExitCode: 1, Message: foreignPrefix + "a@b"},
			protected: true},
		"next to its own": {labelled: true, ended: &corev1.ContainerStateTerminated{Message: foreignPrefix + "a@b"},
			protected: true, adopted: true},
		"while its pod restarts": {labelled: true, wasProtected: true, protected: true, adopted: true},
	} {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: PodName(c.Name, 0)}, Spec: sts.Spec.Template.Spec}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: cookieContainerName,
			State: corev1.ContainerState{Terminated: test.ended}}}
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: ClaimOfPod(c, pod.Name), UID: "claim",
			OwnerReferences: []metav1.OwnerReference{{Kind: "StatefulSet", Name: sts.Name, UID: sts.UID, Controller: new(true)}}}}
		if test.labelled {
			claim.Labels = claimLabels(c)
		}
		if test.wasProtected {
			protect(c, claim)
		}
		for _, edit := range PlanClaims(c, []corev1.Pod{pod}, []corev1.PersistentVolumeClaim{*claim}, true) {
			claim = edit.After.(*corev1.PersistentVolumeClaim)
		}
		claims := []corev1.PersistentVolumeClaim{*claim}
		if Protected(claim) != test.protected || (len(claim.Labels) > 0) != test.adopted ||
			len(PlanClaims(c, []corev1.Pod{pod}, claims, true)) > 0 {
			t.Errorf("%s: %+v", name, claim.ObjectMeta)
		}
		if test.protected && len(claim.OwnerReferences)+len(SettleClaims(c, sts, claims))+len(TakeAlong(c, nil, claims)) != 1 {
			t.Errorf("%s: the claim has, or would get, another owner: %+v", name, claim.OwnerReferences)
		}
	}
}
