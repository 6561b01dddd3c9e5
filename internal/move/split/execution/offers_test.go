package execution

import (
	"crypto/sha256"
	"crypto/x509"
	"fmt"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestAFixCountsOnceAllNodesRunIt(t *testing.T) {
	certificate := &x509.Certificate{Raw: []byte("certificate")}

	for name, c := range map[string]struct {
		change func(*v1alpha1.WorkloadCluster)
		want   string
	}{
		"applied":                            {func(*v1alpha1.WorkloadCluster) {}, ""},
		"an unseen edit":                     {func(c *v1alpha1.WorkloadCluster) { c.Generation++ }, "configuration"},
		"a rolling update":                   {func(c *v1alpha1.WorkloadCluster) { c.Status.Configuration.Revision = "2" }, "configuration"},
		"an unseen renewal":                  {func(c *v1alpha1.WorkloadCluster) { c.Status.TLS.Fingerprint = "old" }, "certificate"},
		"a renewal":                          {func(c *v1alpha1.WorkloadCluster) { c.Status.TLS.InForce = false }, "certificate"},
		"a pending update of the pods alone": {func(c *v1alpha1.WorkloadCluster) { c.Status.PendingUpdate = "1a2b" }, ""},
		"a pending update of the configuration": {func(c *v1alpha1.WorkloadCluster) {
			c.Status.PendingUpdate = "1a2b"
			c.Status.Configuration.Revision = "2"
		}, "kubectl warren approve -n shop orders"},
	} {
		cluster := &v1alpha1.WorkloadCluster{Namespace: "shop", Name: "orders"}
		cluster.Status.Configuration = &v1alpha1.ConfigurationStatus{Revision: "1", LastGood: "1"}
		cluster.Status.TLS = &v1alpha1.TLSStatus{InForce: true, Fingerprint: fmt.Sprintf("%x", sha256.Sum256(certificate.Raw))}
		c.change(cluster)

		if got := Unapplied(cluster, []*x509.Certificate{certificate}); !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
}
