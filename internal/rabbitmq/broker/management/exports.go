package management

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Definitions implements broker.Definer.
func (c *client) Definitions(ctx context.Context) ([]byte, error) {
	return c.do(ctx, call{op: "read the definitions", method: http.MethodGet, path: at("definitions"), long: true})
}

// Import implements broker.Definer.
func (c *client) Import(ctx context.Context, document []byte) error {
	op := "import definitions"
	if !json.Valid(document) {
		return refused(op, "the document is not valid JSON")
	}
	_, err := c.do(ctx, call{op: op, method: http.MethodPost, path: at("definitions"), body: json.RawMessage(document), long: true})
	return err
}

var _ broker.Definer = (*client)(nil)
