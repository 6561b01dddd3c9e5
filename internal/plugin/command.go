// Package plugin has the commands of kubectl warren: what people ask about a cluster, and what they order.
package plugin

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/plugin/page"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Name of the program by which kubectl finds the plugin, and that of the one that it asks to complete words.
const (
	Name       = "kubectl-warren"
	Completion = "kubectl_complete-warren"
)

// call is a command about a cluster, to be copied.
func call(command string, c *v1alpha1.WorkloadCluster) string {
	return page.Call(command, c.Namespace, c.Name)
}

// Options are what the commands need besides a kubeconfig.
type Options struct {
	NewScheme func() (*runtime.Scheme, error)
	// Connector for brokers that are reached by dial alone.
	Connector func(dial Dial) broker.Connector
	Now       func() time.Time
}

// Dial opens a connection to a broker.
type Dial = func(ctx context.Context, network, address string) (net.Conn, error)

// session is a call of the plugin.
type session struct {
	Options
	kubeconfig clientcmd.ClientConfig
}

// Command is the plugin with all its commands.
func Command(options Options) *cobra.Command {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{}
	s := session{Options: options, kubeconfig: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides)}
	root := &cobra.Command{
		Use:   Name,
		Short: "Manage the RabbitMQ clusters that Warren runs",
		Long: `Manage the RabbitMQ clusters that Warren runs: check their status, read their logs, and approve pending changes.

CLUSTER is a name from "kubectl get wlc". Every command uses your kubeconfig context and your own RBAC permissions.`,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: page.Program},
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	flags := root.PersistentFlags()
	flags.StringVar(&rules.ExplicitPath, clientcmd.RecommendedConfigPathFlag, "", "path of the kubeconfig")
	clientcmd.BindOverrideFlags(overrides, flags, clientcmd.RecommendedConfigOverrideFlags(""))
	flags.VisitAll(func(f *pflag.Flag) { // the others work as in kubectl, whose help has them
		f.Hidden = f.Name != "namespace" && f.Name != "context" && f.Name != "kubeconfig"
	})
	root.AddCommand(s.statusCommand(), s.logsCommand(), s.manageCommand(), s.credentialsCommand(), s.approveCommand(),
		s.restartCommand(), s.alsoOnSplit(s.pauseCommand(), true), s.alsoOnSplit(s.resumeCommand(), false), s.planCommand(), s.queueCommand(),
		s.debugCommand(), s.adviseCommand(), s.backupCommand())
	return root
}

// access is a way to one Kubernetes cluster.
type access struct {
	client.Client
	config    *rest.Config
	kube      kubernetes.Interface
	namespace string
}

func (s session) open() (access, error) {
	config, err := s.kubeconfig.ClientConfig()
	if err != nil {
		return access{}, err
	}
	namespace, _, err := s.kubeconfig.Namespace()
	if err != nil {
		return access{}, err
	}
	scheme, err := s.NewScheme()
	if err != nil {
		return access{}, err
	}
	api, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return access{}, fmt.Errorf("connect to the API server: %w", err)
	}
	kube, err := kubernetes.NewForConfig(config)
	return access{Client: api, config: config, kube: kube, namespace: namespace}, err
}

// find opens a way to Kubernetes and reads the cluster of that name.
func (s session) find(ctx context.Context, name string) (access, *v1alpha1.WorkloadCluster, error) {
	a, err := s.open()
	if err != nil {
		return a, nil, err
	}
	c, err := a.cluster(ctx, name)
	return a, c, err
}

func (a access) cluster(ctx context.Context, name string) (*v1alpha1.WorkloadCluster, error) {
	c := &v1alpha1.WorkloadCluster{}
	err := a.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: name}, c)
	switch {
	case meta.IsNoMatchError(err):
		return nil, fmt.Errorf("this Kubernetes cluster has no WorkloadCluster CRD: install Warren, or select another cluster with --context")
	case apierrors.IsNotFound(err):
		names, err := a.names(ctx)
		if err != nil {
			return nil, err
		}
		return nil, fmt.Errorf("namespace %s has no WorkloadCluster %s (found: %s): select another namespace with --namespace; kubectl get wlc -A lists all clusters",
			a.namespace, name, cmp.Or(strings.Join(names, ", "), "none"))
	}
	return c, err
}

func (a access) names(ctx context.Context) (out []string, err error) {
	var all v1alpha1.WorkloadClusterList
	err = a.List(ctx, &all, client.InNamespace(a.namespace))
	for _, c := range all.Items {
		out = append(out, c.Name)
	}
	return out, err
}

// pods of the cluster's nodes.
func (a access) pods(ctx context.Context, c *v1alpha1.WorkloadCluster) ([]corev1.Pod, error) {
	var all corev1.PodList
	if err := a.List(ctx, &all, client.InNamespace(c.Namespace), client.MatchingLabels(desired.SelectorLabels(c.Name))); err != nil {
		return nil, err
	}
	if len(all.Items) == 0 {
		return nil, fmt.Errorf("%s has no pods: check %s", c.Name, call("status", c))
	}
	slices.SortFunc(all.Items, func(a, b corev1.Pod) int { return numbers.CompareNames(a.Name, b.Name) })
	return all.Items, nil
}

func (a access) order(ctx context.Context, object client.Object, fields map[string]any) error {
	return apply.Writer{Client: a.Client}.Order(ctx, object, fields)
}

// onCluster makes a command about one WorkloadCluster, which is found before it runs.
func (s session) onCluster(command cobra.Command, run func(*cobra.Command, access, *v1alpha1.WorkloadCluster) error) *cobra.Command {
	command.Args, command.ValidArgsFunction = oneCluster, s.complete
	command.RunE = func(command *cobra.Command, args []string) error {
		a, c, err := s.find(command.Context(), args[0])
		if err != nil {
			return err
		}
		return run(command, a, c)
	}
	return &command
}

// oneCluster is the arguments of most commands.
func oneCluster(command *cobra.Command, args []string) error {
	if len(args) != 1 {
		return fmt.Errorf("specify one WorkloadCluster from kubectl get wlc: %s", command.UseLine())
	}
	return nil
}

// complete the name of a cluster.
func (s session) complete(command *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	a, err := s.open()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	names, err := a.names(command.Context())
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}
