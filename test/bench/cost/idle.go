package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	idleNamespace = "default"
	plainName     = "plain"
	threeName     = "three"
	// cgroups are those of the local cluster. Reading them from within a pod would count as its CPU time.
	cgroups = "/sys/fs/cgroup/cpuacct/warren-local"
)

// idle measures the CPU time of pods on the local cluster, first with the operator and then without it.
func (b *bench) idle(ctx context.Context) (err error) {
	nodes := map[string]int32{}
	if b.wants("idle-target") {
		nodes = map[string]int32{sourceName: 1, targetName: 1, plainName: 1}
	}
	if b.wants("idle-nodes") {
		nodes[threeName] = 3
	}
	if len(nodes) == 0 {
		return nil
	}

	described, err := cluster.New(cluster.Options{Kind: "local", Purpose: "cost"})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, described.End(context.WithoutCancel(ctx))) }()
	k, err := cluster.Start(ctx, described.Options)
	if err != nil {
		return err
	}
	if err := b.startClusters(ctx, k, nodes); err != nil {
		return err
	}

	managed, err := measureCPUs(ctx, k, nodes, b.idleFor)
	if err != nil {
		return err
	}
	if _, err := k.Kubectl(ctx, "delete", "deployment", cluster.Release, "-n", cluster.Namespace, "--cascade=foreground"); err != nil {
		return err
	}
	alone, err := measureCPUs(ctx, k, nodes, b.idleFor/2)
	if err != nil {
		return err
	}

	b.addIdle(managed, alone)
	return nil
}

func (b *bench) addIdle(managed, alone map[string]float64) {
	if b.wants("idle-target") {
		b.add("CPU of an idle target / a plain cluster", managed[targetName]/managed[plainName], "x", figures.AtMost(2), fmt.Sprintf(
			"%.4f and %.4f CPUs with a poll interval of %s; %.4f and %.4f without the operator",
			managed[targetName], managed[plainName], cluster.PollInterval, alone[targetName], alone[plainName]))
	}
	if b.wants("idle-nodes") {
		b.add("CPU of three idle nodes", managed[threeName], "CPUs", figures.AtMost(0.035), fmt.Sprintf(
			"with a poll interval of %s; %.4f without the operator", cluster.PollInterval, alone[threeName]))
	}
}

// startClusters returns when all are at rest.
func (b *bench) startClusters(ctx context.Context, k *cluster.Cluster, nodes map[string]int32) error {
	for name, replicas := range nodes {
		if err := k.Client.Create(ctx, idleCluster(name, replicas)); err != nil {
			return err
		}
	}
	_, err := k.Kubectl(ctx, "wait", "workloadclusters", "--all", "-n", idleNamespace, "--for=condition=Ready", "--timeout", b.patience.String())
	if err != nil {
		return err
	}

	if b.wants("idle-target") {
		for _, name := range []string{sourceName, plainName} {
			if err := k.Rabbit(idleNamespace, name).Declare(ctx, "quorum", queue); err != nil {
				return err
			}
		}
		m := b.newMove(k.Client, idleNamespace, v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: sourceName}})
		if err := m.runUntil(ctx, v1alpha1.ConditionMoved); err != nil {
			return err
		}
	}

	// The operator samples the traffic of a new split more often at first.
	return pause(ctx, 3*cluster.PollInterval)
}

func idleCluster(name string, replicas int32) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: idleNamespace, Name: name}}
	c.Spec = v1alpha1.WorkloadClusterSpec{WorkloadClass: name, Version: "4.3", Replicas: &replicas}
	c.Spec.Resources.Limits.CPU = resource.MustParse("1")
	c.Spec.Resources.Limits.Memory = resource.MustParse("1Gi")
	c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{CPU: new(resource.MustParse("50m")), Memory: new(resource.MustParse("256Mi"))}
	c.Spec.Storage.Size = resource.MustParse("1Gi")
	if name == targetName {
		c.Spec.Plugins = targetPlugins
	}
	return c
}

// measureCPUs returns how many CPUs each cluster uses.
func measureCPUs(ctx context.Context, k *cluster.Cluster, nodes map[string]int32, span time.Duration) (map[string]float64, error) {
	owners := map[string]string{}
	for name := range nodes {
		pods, err := k.Rabbit(idleNamespace, name).Pods(ctx)
		if err != nil {
			return nil, err
		}
		for _, pod := range pods {
			owners["pod"+string(pod.UID)] = name
		}
	}

	began := time.Now()
	before, err := cpuSeconds(owners)
	if err == nil {
		err = pause(ctx, span)
	}
	if err != nil {
		return nil, err
	}

	elapsed := time.Since(began).Seconds()
	used, err := cpuSeconds(owners)
	for name := range used {
		used[name] = (used[name] - before[name]) / elapsed
	}
	return used, err
}

// cpuSeconds adds up the cgroups of each cluster. owners are the clusters by the name of a pod's cgroup.
func cpuSeconds(owners map[string]string) (map[string]float64, error) {
	seconds := map[string]float64{}
	found := 0
	err := filepath.WalkDir(cgroups, func(path string, _ fs.DirEntry, _ error) error {
		owner := owners[filepath.Base(path)]
		if owner == "" {
			return nil
		}

		text, err := os.ReadFile(filepath.Join(path, "cpuacct.usage"))
		if err != nil {
			return err
		}
		nanoseconds, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64)
		seconds[owner] += time.Duration(nanoseconds).Seconds()
		found++
		return err
	})
	if err == nil && found != len(owners) {
		err = fmt.Errorf("%s has %d of the %d pods: the idle rows need cgroup v1", cgroups, found, len(owners))
	}
	return seconds, err
}
