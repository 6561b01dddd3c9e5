package management

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The status of a running shovel has the keys of a shovel's parameter, with underscores.
const staticShovelColumns = "name,type,src_uri,src_protocol,src_queue,src_address,dest_uri,dest_protocol,dest_address"

const shovelListingPlugin = "rabbitmq_shovel_management"

// StaticShovels implements broker.Parameters.
func (c *client) StaticShovels(ctx context.Context) ([]broker.Shovel, error) {
	var replies []map[string]any
	what := call{op: "list static shovels", method: http.MethodGet, list: true, into: &replies}
	got, err := c.send(ctx, what, at("shovels").onto(c.base, columns(staticShovelColumns)))
	if err != nil {
		return nil, err
	}

	// A broker without the plugin takes the path for that of a static file.
	if got.status == http.StatusNotFound || got.status == http.StatusNotAcceptable {
		return nil, c.confirmNoShovelListing(ctx, what.op, got.status)
	}
	if !got.succeeded() {
		return nil, failure(what.op, got)
	}

	var all []broker.Shovel
	for _, reply := range replies {
		if reply["type"] != "static" {
			continue
		}

		definition := map[string]any{}
		for key, value := range reply {
			definition[strings.ReplaceAll(key, "_", "-")] = value
		}
		name, _ := reply["name"].(string)
		shovel := broker.ShovelOf("", name, definition)
		shovel.Static = true
		all = append(all, shovel)
	}
	return all, nil
}

// confirmNoShovelListing fails if a node runs the plugin, because a proxy that does not forward the path answers like a broker without it.
func (c *client) confirmNoShovelListing(ctx context.Context, op string, status int) error {
	nodes, err := c.Nodes(ctx)
	if err != nil {
		return err
	}

	for _, node := range nodes {
		if slices.Contains(node.Applications, shovelListingPlugin) {
			reason := fmt.Sprintf("/api/shovels answers with status %d, although %s runs %s: enable the plugin on all nodes, "+
				"and let any proxy forward that path", status, node.Name, shovelListingPlugin)
			return &broker.Error{Kind: broker.Unavailable, Op: op, Reason: reason}
		}
	}
	return nil
}
