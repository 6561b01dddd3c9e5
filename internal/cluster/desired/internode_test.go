package desired

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/test/authority"
)

func internode(c *v1alpha1.WorkloadCluster) {
	withTLS(false)(c)
	c.Spec.TLS.Internode = true
}

var peerNames = append(slices.Clone(goodNames), "*.runtime-nodes.messaging")

// The nodes and every command that speaks to them have the same protocol, and files to check one another by.
func TestEveryErlangSpeaksTLSWithTheNodes(t *testing.T) {
	for _, families := range [][]corev1.IPFamily{nil, {corev1.IPv6Protocol}} {
		c := read(t, "minimal", internode, func(c *v1alpha1.WorkloadCluster) { c.Spec.Network.IPFamilies = families })
		ca := authority.Fixed(t, "ca", issued)
		crt, key := ca.Certificate(t, issued, ends, peerNames...)
		in := input(t, c)
		plan, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today)
		if err != nil {
			t.Fatal(err)
		}
		in.TLS = plan
		template := set(t, Build(in))
		protocol := "-proto_dist inet_tls "
		if families != nil {
			protocol = "-proto_dist inet6_tls "
		}
		node, job := template.Spec.Template.Spec, ActionJob(c, template, Forget("rabbit@a", "rabbit@b")).Spec.Template.Spec
		for what, script := range map[string]string{asJSON(t, node): node.InitContainers[0].Command[2], asJSON(t, job): job.Containers[0].Command[2]} {
			for _, want := range []string{"{verify, verify_peer}", "{fail_if_no_peer_cert, true}", `{cacertfile, "/etc/warren-tls/peers.crt"}`} {
				if !strings.Contains(script, want) {
					t.Errorf("%s is not in %s", want, script)
				}
			}
			if !strings.Contains(what, protocol) || !strings.Contains(what, `"secretName":"runtime-served-certificate"`) {
				t.Errorf("not with TLS: %s", what)
			}
		}
		if strings.Count(asJSON(t, node), protocol) != 2 {
			t.Errorf("the node, and the commands in its container, each have the protocol once: %s", asJSON(t, node))
		}
	}
}

func TestCertificatesThatNodesRefuse(t *testing.T) {
	c, ca := read(t, "minimal", internode), authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	_, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today)
	if err == nil || !strings.Contains(err.Error(), "is not valid for runtime-0.runtime-nodes.messaging,") || !strings.Contains(err.Error(), "and *.runtime-nodes.messaging (") {
		t.Errorf("%v", err)
	}
	ca.ServersOnly = true
	crt, key = ca.Certificate(t, issued, ends, peerNames...)
	if _, err = PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today); err == nil || !strings.Contains(err.Error(), "client auth") {
		t.Errorf("%v", err)
	}
}

// A node that has the files of one step has to get on with a node, or a command, that has those of the next.
func TestNodesTakeAnotherAuthorityInSteps(t *testing.T) {
	c := read(t, "minimal", internode)
	old, next := authority.Fixed(t, "ca", issued), authority.Fixed(t, "next", issued)
	certificate := func(ca *authority.Authority) TLSSecrets {
		crt, key := ca.Certificate(t, issued, ends, peerNames...)
		return TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}
	}
	first, renewed, another := certificate(old), certificate(old), certificate(next)
	var live map[object.Key]object.Object
	now := today
	step := func(after time.Duration, named TLSSecrets, serves TLSSecrets, trusts ...[]byte) {
		t.Helper()
		now = now.Add(after)
		plan, err := PlanTLS(c, named, live, nil, now)
		if err != nil {
			t.Fatal(err)
		}
		in := input(t, c)
		in.TLS = plan
		secret := find[*corev1.Secret](t, Build(in), "runtime-served-certificate")
		if !bytes.Equal(secret.Data["tls.crt"], serves.Certificate.Data["tls.crt"]) || !bytes.Equal(secret.Data[keyPeers], slices.Concat(trusts...)) {
			t.Errorf("at %s nodes serve\n%s and trust\n%s", now, secret.Data["tls.crt"], secret.Data[keyPeers])
		}
		if wanted := named.Certificate != nil && !bytes.Equal(named.Certificate.Data["tls.crt"], serves.Certificate.Data["tls.crt"]); plan.Waits != wanted {
			t.Errorf("at %s the new certificate waits: %t", now, plan.Waits)
		}
		live = map[object.Key]object.Object{object.KeyOf(secret): secret}
	}
	step(0, first, first, old.PEM)
	step(time.Hour, renewed, renewed, old.PEM)
	step(time.Hour, another, renewed, next.PEM, old.PEM)
	step(time.Minute, another, renewed, next.PEM, old.PEM)
	step(time.Minute, TLSSecrets{}, renewed, next.PEM, old.PEM) // what nodes have stays when its source is gone
	step(8*time.Minute, another, another, next.PEM, old.PEM)
	step(time.Minute, another, another, next.PEM, old.PEM)
	step(9*time.Minute, another, another, next.PEM)
	step(time.Hour, another, another, next.PEM)

	if plan, err := PlanTLS(c, another, live, nil, now); err != nil || plan.CutOff(now) || !plan.CutOff(ends.Add(time.Minute)) {
		t.Errorf("%v: a node that starts is cut off once the certificate has ended, and not before", err)
	}
	long := certificate(old)
	long.Certificate.Data["tls.crt"], long.Certificate.Data["tls.key"] = old.Certificate(t, issued, ends.AddDate(1, 0, 0), peerNames...)
	step(ends.Sub(now)+time.Hour, long, long, old.PEM) // no node gets on with what has ended
}
