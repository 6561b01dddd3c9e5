package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	warren "github.com/warren-mq/warren/client"
)

// Follow routes the traffic as the routes ConfigMap of a ClusterSplit or QueueMigration specifies, until Finish. The clusters in it
// must be WorkloadClusters of the ConfigMap's namespace.
func (f *Traffic) Follow(ctx context.Context, c *Cluster, namespace, configMap string) {
	rabbit := func(described string) *Rabbit {
		name, _, _ := strings.Cut(described, " ")
		return c.Rabbit(namespace, name)
	}
	f.follower = startWorker(ctx, "", func(following context.Context) {
		for following.Err() == nil {
			route, err := c.route(following, client.ObjectKey{Namespace: namespace, Name: configMap}, f.Queue)
			if err == nil {
				var consume []*Rabbit
				for _, described := range route.Consume {
					consume = append(consume, rabbit(described))
				}
				f.Route(ctx, rabbit(route.Publish), consume...)
			} else {
				f.mu.Lock()
				f.lastError = err
				f.mu.Unlock()
			}
			select {
			case <-following.Done():
			case <-time.After(time.Second):
			}
		}
	})
}

// route asks the client library where a queue is served, given the routes file in a ConfigMap.
func (c *Cluster) route(ctx context.Context, key client.ObjectKey, queue string) (warren.RouteInfo, error) {
	var routes corev1.ConfigMap
	if err := c.Client.Get(ctx, key, &routes); err != nil {
		return warren.RouteInfo{}, err
	}
	dir, err := os.MkdirTemp("", "warren-routes-")
	if err != nil {
		return warren.RouteInfo{}, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	file := filepath.Join(dir, "routes.json")
	// A ClusterSplit keeps the file in binaryData, a QueueMigration in data.
	if err := os.WriteFile(file, append(routes.BinaryData["routes.json"], routes.Data["routes.json"]...), 0o600); err != nil {
		return warren.RouteInfo{}, err
	}
	router, err := warren.FromEnv(warren.Environ([]string{"RMQ_ROUTES_FILE=" + file}))
	if err != nil {
		return warren.RouteInfo{}, err
	}
	route, err := router.Route(queue)
	return route, errors.Join(err, router.Close(ctx))
}
