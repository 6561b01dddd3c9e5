package plugin

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/base/shell/shelltest"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

func TestLinesOfLogs(t *testing.T) {
	for text, want := range map[string]line{
		"2027-03-09T03:00:00.5Z started  with two spaces": {at: time.Date(2027, 3, 9, 3, 0, 0, 5e8, time.UTC), node: "runtime-0", text: "started  with two spaces"},
		"2027-03-09T03:00:00Z ":                           {at: time.Date(2027, 3, 9, 3, 0, 0, 0, time.UTC), node: "runtime-0"},
		"unable to retrieve container logs":               {node: "runtime-0", text: "unable to retrieve container logs"},
	} {
		if got := lineOf("runtime-0", text); !got.at.Equal(want.at) || got.String() != want.String() {
			t.Errorf("%q is %v at %s, want %v at %s", text, got, got.at, want, want.at)
		}
	}
}

// Passwords that people choose reach a shell as they are.
func TestLoginForAShell(t *testing.T) {
	secret := corev1.Secret{Data: map[string][]byte{desired.KeyAdminUser: []byte("admin"), desired.KeyAdminPassword: []byte(shelltest.Hostile)}}
	got, err := login(secret, "env")
	if err != nil {
		t.Fatal(err)
	}
	exported := shelltest.Arguments(t, "application \"$(\n"+got+"\n"+`printenv RMQ_USERNAME RMQ_PASSWORD)"`)
	if want := []string{"admin\n" + shelltest.Hostile}; !slices.Equal(exported, want) {
		t.Errorf("%s exports %q, want %q", got, exported, want)
	}
	if _, err := login(secret, "json"); err == nil {
		t.Error("an unknown form is no error")
	}
}

// The way to a node without TLS is preferred, and a node that has none is known by its ports.
func TestManagementOf(t *testing.T) {
	pod := func(ports ...int32) (out corev1.Pod) {
		container := corev1.Container{Name: desired.ContainerName}
		for _, port := range ports {
			container.Ports = append(container.Ports, corev1.ContainerPort{ContainerPort: port})
		}
		out.Spec.Containers = []corev1.Container{{Name: "beside", Ports: []corev1.ContainerPort{{ContainerPort: 15672}}}, container}
		return out
	}
	if scheme, port := managementOf(pod(5672, 5671, 15672, 15671)); scheme != "http" || port != 15672 {
		t.Errorf("with both it is %s, port %d", scheme, port)
	}
	if scheme, port := managementOf(pod(5671, 15671)); scheme != "https" || port != 15671 {
		t.Errorf("with TLS alone it is %s, port %d", scheme, port)
	}
}

// Each command says how it is used, with an example, and completes names.
func TestHelp(t *testing.T) {
	for _, command := range Command(Options{}).Commands() {
		if !strings.Contains(command.Example, "kubectl warren "+command.Name()) || command.ValidArgsFunction == nil {
			t.Errorf("%s has no example, or does not complete names", command.Name())
		}
		var out bytes.Buffer
		root := Command(Options{})
		root.SetOut(&out)
		root.SetArgs([]string{command.Name(), "--help"})
		if err := root.Execute(); err != nil || !strings.Contains(out.String(), "kubectl warren "+command.Name()) || !strings.Contains(out.String(), "--namespace") {
			t.Errorf("the help of %s (%v) is\n%s", command.Name(), err, &out)
		}
		if strings.Contains(out.String(), "--insecure-skip-tls-verify") {
			t.Errorf("the help of %s is long", command.Name())
		}
	}
}
