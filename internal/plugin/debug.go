package plugin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// brokerPatience is how long one node may take for all that is asked of it.
const brokerPatience = 30 * time.Second

func (s session) debugCommand() *cobra.Command {
	var file string
	command := s.onCluster(cobra.Command{
		Use:   "debug CLUSTER",
		Short: "Collect a support archive, without Secrets",
		Long: `Collect a support archive: the status page, the cluster's Kubernetes objects, events, logs, and each node's view of the cluster.

Secrets are excluded, and the administrator's password is redacted from all files. The archive does contain names of queues, hosts
and users: review it before you share it. missing.txt lists what could not be collected.`,
		Example: `  kubectl warren debug runtime
  kubectl warren debug runtime --file - | tar -tz`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		now := s.Now()
		found := &collection{}
		s.collect(command.Context(), a, c, found, now)
		packed, err := found.pack(now)
		if err != nil {
			return err
		}
		if file == "-" {
			_, err = command.OutOrStdout().Write(packed)
			return err
		}
		to := cmp.Or(file, fmt.Sprintf("%s-%s.tar.gz", c.Name, now.UTC().Format("20060102-150405")))
		if err := os.WriteFile(to, packed, 0o600); err != nil {
			return err
		}
		_, err = fmt.Fprintf(command.OutOrStdout(), "%s has %d files; review it before you share it\n", to, len(found.files))
		return err
	})
	command.Flags().StringVarP(&file, "file", "f", "", "name of the archive, or - for standard output; CLUSTER-TIME.tar.gz if unset")
	return command
}

func (s session) collect(ctx context.Context, a access, c *v1alpha1.WorkloadCluster, into *collection, now time.Time) {
	var admin corev1.Secret
	err := a.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: desired.AdminSecretName(c.Name)}, &admin)
	into.hidden = admin.Data[desired.KeyAdminPassword]
	into.miss("the administrator's credentials (without them, no node is queried and the password is not redacted from the other files)", err)
	p, err := a.page(ctx, c)
	if err == nil {
		for _, format := range []string{"", "yaml"} {
			var text bytes.Buffer
			into.miss("the status page", write(&text, p, format, now))
			into.add("status."+cmp.Or(format, "txt"), text.Bytes())
		}
	}
	into.miss("policies and migrations", err)
	a.collectObjects(ctx, c, into)
	pods, err := a.pods(ctx, c)
	into.miss("pods", err)
	for _, pod := range pods {
		a.collectLogs(ctx, pod, into)
		if len(into.hidden) > 0 && gate.HasReadyCondition(pod) {
			said, err := s.ask(ctx, a, c, &admin, pod)
			into.miss("the cluster as "+pod.Name+" reports it", err)
			into.addYAML("brokers/"+pod.Name+".yaml", said)
		}
	}
}

// collectObjects of the cluster: all that Warren makes but Secrets, and what happened to them.
func (a access) collectObjects(ctx context.Context, c *v1alpha1.WorkloadCluster, into *collection) {
	names := map[string]bool{c.Name: true}
	for kind, list := range map[string]client.ObjectList{
		"statefulsets": &appsv1.StatefulSetList{}, "pods": &corev1.PodList{}, "persistentvolumeclaims": &corev1.PersistentVolumeClaimList{},
		"configmaps": &corev1.ConfigMapList{}, "services": &corev1.ServiceList{}, "poddisruptionbudgets": &policyv1.PodDisruptionBudgetList{},
		"networkpolicies": &networkingv1.NetworkPolicyList{},
	} {
		err := a.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name})
		into.miss(kind, err)
		if err != nil {
			continue
		}
		items, err := meta.ExtractList(list)
		into.miss(kind, err)
		for _, item := range items {
			object := item.(client.Object)
			object.SetManagedFields(nil)
			names[object.GetName()] = true
		}
		into.addYAML("objects/"+kind+".yaml", items)
	}
	var events corev1.EventList
	into.miss("events", a.List(ctx, &events, client.InNamespace(c.Namespace)))
	slices.SortFunc(events.Items, func(a, b corev1.Event) int { return happened(a).Compare(happened(b)) })
	var text bytes.Buffer
	for _, e := range events.Items {
		if names[e.InvolvedObject.Name] {
			fmt.Fprintf(&text, "%s %s %s %s/%s: %s\n", happened(e).UTC().Format(time.RFC3339), e.Type, e.Reason,
				e.InvolvedObject.Kind, e.InvolvedObject.Name, printable.Line(e.Message))
		}
	}
	into.add("events.txt", text.Bytes())
}

// happened is when an event was seen last.
func happened(e corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	}
	return e.EventTime.Time
}

func (a access) collectLogs(ctx context.Context, pod corev1.Pod, into *collection) {
	restarted := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == desired.ContainerName && s.RestartCount > 0
	})
	for name, f := range map[string]logFlags{".log": {tail: 10_000}, ".previous.log": {tail: 10_000, previous: true}} {
		if f.previous && !restarted {
			continue
		}
		var text bytes.Buffer
		into.miss("the log of "+pod.Name, a.read(ctx, pod, f.options(), func(l line) { fmt.Fprintln(&text, l.text) }))
		into.add("logs/"+pod.Name+name, text.Bytes())
	}
}

// answers are what one node says.
type answers struct {
	Overview broker.Overview
	Nodes    []broker.Node
	VHosts   []string
	Queues   []broker.Queue
	Policies []broker.Policy
}

// ask one node: others may see another cluster than it does.
func (s session) ask(ctx context.Context, a access, c *v1alpha1.WorkloadCluster, admin *corev1.Secret, pod corev1.Pod) (out answers, err error) {
	ctx, cancel := context.WithTimeout(ctx, brokerPatience)
	defer cancel()
	target, err := observe.Target(c, admin)
	if err != nil {
		return out, err
	}
	api, err := s.connect(ctx, a, target, pod)
	if err != nil {
		return out, err
	}
	var failed [3]error
	out.Overview, failed[0] = api.Overview(ctx)
	out.Nodes, failed[1] = api.Nodes(ctx)
	out.VHosts, failed[2] = api.VHosts(ctx)
	err = errors.Join(failed[:]...)
	for _, vhost := range out.VHosts {
		queues, queuesErr := api.Queues(ctx, vhost)
		policies, policiesErr := api.Policies(ctx, vhost)
		out.Queues, out.Policies = append(out.Queues, queues...), append(out.Policies, policies...)
		err = errors.Join(err, queuesErr, policiesErr)
	}
	return out, err
}

// connect to the management API of one node through Kubernetes. Its certificate is checked by the name that it has there.
func (s session) connect(ctx context.Context, a access, target broker.Target, pod corev1.Pod) (broker.Client, error) {
	address, err := url.Parse(target.URL)
	if err != nil {
		return nil, err
	}
	remote, err := strconv.ParseUint(address.Port(), 10, 16)
	if err != nil {
		return nil, err
	}
	open, err := a.forward(ctx, pod, 0, uint16(remote))
	if err != nil {
		return nil, err
	}
	return s.Connector(func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, network, fmt.Sprintf("localhost:%d", open.port))
	}).Connect(target)
}
