package management

import (
	"context"
	"net/http"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The status of a running shovel has the keys of a shovel's parameter, with underscores.
const staticShovelColumns = "name,type,src_uri,src_protocol,src_queue,src_address,dest_uri,dest_protocol,dest_address"

// StaticShovels implements broker.Parameters.
func (c *client) StaticShovels(ctx context.Context) ([]broker.Shovel, error) {
	var replies []map[string]any
	what := call{op: "list static shovels", method: http.MethodGet, list: true, into: &replies}
	got, err := c.send(ctx, what, at("shovels").onto(c.base, columns(staticShovelColumns)))
	if err != nil {
		return nil, err
	}

	// A broker without rabbitmq_shovel_management takes the path for that of a static file.
	lacksPlugin := got.status == http.StatusNotFound || got.status == http.StatusNotAcceptable
	if !got.succeeded() && !lacksPlugin {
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
