package operator

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/brokers"
)

// realNodes is the management API of a real cluster, whose nodes get the names and the settings of a WorkloadCluster's.
type realNodes struct {
	real, pretended http.Handler
	names           *strings.Replacer
}

// FrontNodes follows Front for a cluster with several nodes, which are in the order of its pods.
func (n *Network) FrontNodes(c *v1alpha1.WorkloadCluster, nodes []*brokers.Broker) {
	var names []string
	for i, b := range nodes {
		names = append(names, `"`+b.Name+`@localhost"`, `"`+desired.NodeAt(c, i)+`"`)
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	host := desired.ClientHost(c.Namespace, c.Name)
	n.real[host] = realNodes{real: n.real[host], pretended: n.servers[host], names: strings.NewReplacer(names...)}
}

func (h realNodes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Header.Del("Accept-Encoding")
	answer := httptest.NewRecorder()
	h.real.ServeHTTP(answer, r)

	body := []byte(h.names.Replace(answer.Body.String()))
	if r.URL.Path == "/api/nodes" && answer.Code == http.StatusOK {
		body = h.withSettings(r, body)
	}

	maps.Copy(w.Header(), answer.Header())
	w.Header().Del("Content-Length")
	w.WriteHeader(answer.Code)
	_, _ = w.Write(body)
}

// withSettings keeps of the real nodes only their membership, and what shows an interruption.
func (h realNodes) withSettings(r *http.Request, listing []byte) []byte {
	answer := httptest.NewRecorder()
	h.pretended.ServeHTTP(answer, r)

	var members, pretended []map[string]json.RawMessage
	if json.Unmarshal(listing, &members) != nil || json.Unmarshal(answer.Body.Bytes(), &pretended) != nil {
		return listing
	}
	for _, member := range members {
		for key, value := range pretended[0] {
			if key != "name" && key != "running" && key != "uptime" {
				member[key] = value
			}
		}
	}

	merged, _ := json.Marshal(members) // it was just decoded
	return merged
}
