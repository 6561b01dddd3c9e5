package plugin

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/plugin/page"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// clusterTimeout keeps a cluster that does not respond from hiding the others.
const clusterTimeout = 30 * time.Second

func (s session) queueCommand() *cobra.Command {
	var vhost string
	command := &cobra.Command{
		Use:   "queue csplit/NAME QUEUE",
		Short: "Show where the messages and consumers of a queue are",
		Long: `Show the class and the home of a queue in a split, and for each cluster its messages, consumers and link.
It reads the administrators' Secrets, and reaches the clusters by port forwarding. It connects to an external source directly.`,
		Example: `  kubectl warren queue csplit/shop orders.new
  kubectl warren queue csplit/shop invoices --vhost billing`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: s.completeSplit,
		RunE: func(command *cobra.Command, args []string) error {
			a, err := s.open()
			if err != nil {
				return err
			}
			q, err := a.queueOf(command.Context(), bareSplitName(args[0]), vhost, args[1])
			if err != nil {
				return err
			}

			readCopies(command.Context(), &q, func(ctx context.Context, key string) (queueReader, error) {
				return s.member(ctx, a, q.Split, key)
			})
			return q.Text(command.OutOrStdout())
		},
	}
	command.Flags().StringVar(&vhost, "vhost", "", "vhost of the queue; needed only if the split has several, and its plan does not tell")
	return command
}

func (a access) queueOf(ctx context.Context, splitName, vhost, queue string) (page.Queue, error) {
	object, err := a.split(ctx, splitName)
	if err != nil {
		return page.Queue{}, err
	}
	plan, err := a.approvedPlan(ctx, object)
	if err != nil {
		return page.Queue{}, err
	}
	return page.QueueOf(object, plan, vhost, queue)
}

// approvedPlan is the one that the clusters follow, also while an edit waits for its approval.
func (a access) approvedPlan(ctx context.Context, s *v1alpha1.ClusterSplit) (*split.Plan, error) {
	var pages [][]byte
	for {
		var stored corev1.ConfigMap
		err := a.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: split.PageName(s.Name, split.Approved, len(pages))}, &stored)

		switch {
		case err == nil:
			pages = append(pages, stored.BinaryData[split.KeyPlan])
		case !apierrors.IsNotFound(err):
			return nil, fmt.Errorf("read the approved plan: %w", err)
		case len(pages) == 0:
			return nil, fmt.Errorf("ClusterSplit %s has no approved plan, so its queues have not moved: check %s", s.Name,
				page.Call("plan", s.Namespace, "csplit/"+s.Name))
		default:
			return split.Unpack(pages)
		}
	}
}

// queueReader is what the command needs of a broker.
type queueReader interface {
	Queue(ctx context.Context, vhost, name string) (broker.Queue, error)
	ConsumersOf(ctx context.Context, vhost, queue string) ([]broker.Consumer, error)
	RunningShovels(ctx context.Context, vhost string) ([]broker.ShovelRun, error)
	Nodes(ctx context.Context) ([]broker.Node, error)
}

// member connects to a cluster of a split.
func (s session) member(ctx context.Context, a access, object *v1alpha1.ClusterSplit, key string) (queueReader, error) {
	end := execution.EndOf(object, key)
	if end.ConnectionSecretRef != nil {
		var connection corev1.Secret
		if err := a.Get(ctx, client.ObjectKey{Namespace: object.Namespace, Name: end.ConnectionSecretRef.Name}, &connection); err != nil {
			return nil, err
		}
		target, err := observe.ExternalTarget(&connection)
		if err != nil {
			return nil, err
		}
		return s.Connector((&net.Dialer{}).DialContext).Connect(target)
	}

	if end.ClusterRef.Namespace != "" {
		a.namespace = end.ClusterRef.Namespace
	}
	c := &v1alpha1.WorkloadCluster{}
	if err := a.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: end.ClusterRef.Name}, c); err != nil {
		return nil, err
	}
	sampler, err := s.reach(ctx, a, c)
	return sampler.API, err
}

// readCopies reads all clusters at once, so that their counts are of the same moment.
func readCopies(ctx context.Context, q *page.Queue, connect func(ctx context.Context, key string) (queueReader, error)) {
	ctx, closeForwards := context.WithTimeout(ctx, clusterTimeout)
	defer closeForwards()

	var reads sync.WaitGroup
	for i := range q.Copies {
		into := &q.Copies[i]
		reads.Go(func() {
			api, err := connect(ctx, into.Key)
			if err == nil {
				err = readCopy(ctx, api, q, into)
			}
			into.Unreadable = err
		})
	}
	reads.Wait()
}

func readCopy(ctx context.Context, api queueReader, q *page.Queue, into *page.Copy) error {
	var queueErr, outboxErr, consumersErr, shovelsErr error
	into.Queue, queueErr = optionalQueue(ctx, api, q.VHost, q.Name)
	into.Outbox, outboxErr = optionalQueue(ctx, api, q.VHost, relay.NamesIn(q.Split, q.VHost).Outbox(q.Name))
	into.Consumers, consumersErr = api.ConsumersOf(ctx, q.VHost, q.Name)
	into.Shovels, shovelsErr = api.RunningShovels(ctx, q.VHost)
	if shovelsErr != nil && lacksShovels(ctx, api) {
		shovelsErr = nil
	}

	// A cluster can lack the queue.
	for _, err := range []error{queueErr, outboxErr, consumersErr, shovelsErr} {
		if err != nil && !broker.IsNotFound(err) {
			return err
		}
	}
	return nil
}

func optionalQueue(ctx context.Context, api queueReader, vhost, name string) (*broker.Queue, error) {
	q, err := api.Queue(ctx, vhost, name)
	if err != nil {
		return nil, err
	}
	return &q, nil
}

// lacksShovels reports whether a cluster is known to lack the shovel plugins, as a source may. Its error then depends on its version.
func lacksShovels(ctx context.Context, api queueReader) bool {
	nodes, err := api.Nodes(ctx)
	return err == nil && slices.ContainsFunc(nodes, func(n broker.Node) bool {
		return n.EnabledPlugins != nil && !slices.Contains(n.EnabledPlugins, "rabbitmq_shovel_management")
	})
}
