package main

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/stored"
)

// specs together take every branch that decides the text of a pod's scripts.
var specs = map[string]string{
	"plain":     `{workloadClass: a, version: "3.10", replicas: 1, storage: {ephemeral: true}, erlang: {watchdog: Disabled}}`,
	"ownership": `{workloadClass: a, version: "4.3", storage: {ownership: InitContainer}}`,
	"oldest":    `{workloadClass: a, version: "3.10"}`,
	"full": `{workloadClass: a, version: "4.3", tls: {secretRef: {name: a}, internode: true, public: {secretRef: {name: b}, hosts: [b.example]}},
		network: {ipFamilies: [IPv6]}, erlang: {inetConfig: "{cache_size, 0}."}}`,
}

func actions() []desired.Action {
	const a, b = "rabbit@a.example", "rabbit@b.example"
	nodes := []string{a, b}
	replicas := []desired.Replica{{VHost: "/", Queue: "it's", Node: a, Add: true}, {VHost: "v", Queue: "q", Node: b}}
	return []desired.Action{
		desired.SetLogin(a, "admin", "1"), desired.Forget(a, b), desired.Leave(a, b), desired.Join(a, b, true),
		desired.MoveReplicas(a, replicas), desired.MoveMembers(a, replicas), desired.HandOver(b, replicas), desired.Refill(a, "1"),
		desired.Lead(a, []desired.Leader{{VHost: "/", Queue: "it's", Node: a}, {VHost: "v", Queue: "q", Node: b}}),
		desired.MoveEvents(nodes), desired.SetSchedulers(nodes, 2), desired.CompareSchedulers(nodes, 2, 4, "first"),
		desired.EnablePlugins(nodes[:1], desired.Configuration{}),
		desired.SyncVolumes(nodes, "id"), desired.ElectLeaders(&v1alpha1.WorkloadCluster{}), desired.Unlink(&v1alpha1.WorkloadCluster{}),
		desired.AwaitUpgradedQueues(&v1alpha1.WorkloadCluster{}),
		desired.RemoveRevived(&v1alpha1.WorkloadCluster{}, []desired.Removal{{Kind: desired.RemovePolicy, Name: "it's", Within: "/"}})[0],
	}
}

// scripts are texts by file name, which ends in .sh or .erl.
type scripts map[string]string

// render returns the scripts of broker pods and Jobs as the operator writes them, and the scripts that these contain.
func render() (scripts, error) {
	crd, err := os.ReadFile("config/crd/rabbitmq.warren.dev_workloadclusters.yaml")
	if err != nil {
		return nil, err
	}
	schema, err := stored.SchemaOf(crd)
	if err != nil {
		return nil, err
	}
	all := scripts{}
	for name, spec := range specs {
		c := &v1alpha1.WorkloadCluster{}
		if err := schema.Into([]byte("metadata: {name: c, namespace: ns}\nspec: "+strings.ReplaceAll(spec, "\t", " ")), c); err != nil {
			return nil, err
		}
		if err := all.addCluster(name, c); err != nil {
			return nil, err
		}
	}
	for _, action := range actions() {
		for _, command := range action.Commands {
			all.addCommand(action.Name, command)
		}
	}
	return all, nil
}

func (s scripts) addCluster(name string, c *v1alpha1.WorkloadCluster) error {
	resolved, faults := desired.Resolve(c, "rabbitmq:{version}-management")
	if len(faults) > 0 {
		return fmt.Errorf("cluster %s: %v", name, faults)
	}
	in := desired.Input{Cluster: c, Image: resolved.Image, Capabilities: resolved.Capabilities, Tuning: tuning.Decide(c.Spec)}
	for _, object := range desired.Build(in) {
		if set, ok := object.(*appsv1.StatefulSet); ok {
			pod := set.Spec.Template.Spec
			s.addCommand(name+"-init", pod.InitContainers[0].Command)
			s.addCommand(name+"-pre-stop", pod.Containers[0].Lifecycle.PreStop.Exec.Command)
			s.addCommand(name+"-job", desired.ActionJob(c, set, desired.Forget("a", "b")).Spec.Template.Spec.Containers[0].Command)
		}
	}
	return nil
}

func (s scripts) addCommand(name string, command []string) {
	if i := slices.Index(command, "eval"); i >= 0 {
		s[name+".erl"] = command[i+1]
	} else if path.Base(command[0]) == "sh" {
		s.addShell(name, command[2])
		if strings.Contains(command[2], `eval "$1"`) {
			s[name+".erl"] = command[4]
		}
	}
}

var (
	// nestedErlang matches each way in which a shell script contains Erlang. The one group of each alternative is the code.
	nestedErlang = regexp.MustCompile(`(?s)eval '(.*?)'|eval "([^$].*?)"|<<'END'\n(.*?)\nEND\n|echo '([{\[].*?)' >|printf '([A-Z].*?)'`)
	// nestedShell matches a file that a script writes for another shell.
	nestedShell = regexp.MustCompile(`echo '([^']*)' > \S+-env\.conf`)
	// filledByShell stands for a value that the shell inserts into Erlang code.
	filledByShell = regexp.MustCompile(`\$[0-9]|%s`)
)

func (s scripts) addShell(name, text string) {
	s[name+".sh"] = text
	for i, match := range nestedErlang.FindAllStringSubmatch(text, -1) {
		s[fmt.Sprintf("%s-%d.erl", name, i+1)] = filledByShell.ReplaceAllString(strings.Join(match[1:], ""), "0")
	}
	for i, match := range nestedShell.FindAllStringSubmatch(text, -1) {
		s[fmt.Sprintf("%s-%d.sh", name, i+1)] = match[1]
	}
}
