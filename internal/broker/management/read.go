package management

import (
	"context"
	"encoding/json"
	"net/url"
)

// Read returns the answer to GET /api/RESOURCE/NAMES…, within the size and time limits of a listing. It serves readers that choose
// their own columns.
func (c *client) Read(ctx context.Context, resource string, names []string, query url.Values) (json.RawMessage, error) {
	var body json.RawMessage
	err := c.list(ctx, "read /api/"+resource, at(resource).named(names...), query, &body)
	return body, err
}
