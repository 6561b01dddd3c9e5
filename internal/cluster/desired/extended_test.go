package desired

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/golden"
)

// bothCertificates are valid Secrets for testdata/extended.in.yaml. The public one has a wildcard and no CA, as from ACME.
func bothCertificates(t *testing.T) TLSSecrets {
	t.Helper()
	ca := authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	public, publicKey := authority.Fixed(t, "acme", issued).Certificate(t, issued, ends, "*.example.com")
	return TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM), Public: tlsSecret("acme", public, publicKey)}
}

func buildExtended(t *testing.T, edits ...func(*v1alpha1.WorkloadCluster)) []object.Object {
	t.Helper()
	in := input(t, read(t, "extended", edits...))
	var err error
	if in.TLS, err = PlanTLS(in.Cluster, bothCertificates(t), nil, nil, today); err != nil {
		t.Fatal(err)
	}
	in.Build, in.Manager = "test", warren
	return Build(in)
}

func byKey(objects []object.Object) map[object.Key]object.Object {
	out := map[object.Key]object.Object{}
	for _, o := range objects {
		out[object.KeyOf(o)] = o
	}
	return out
}

func TestExtendedObjects(t *testing.T) {
	objects, c := buildExtended(t), read(t, "extended")
	routed := read(t, "extended", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.TLS.Required = true
		c.Spec.ManagementUI = &v1alpha1.ManagementUISpec{Host: "example.com", Path: "/mq", HTTPRoute: &v1alpha1.ManagementRoute{
			ParentRefs: []v1alpha1.GatewayReference{{Name: "public", Namespace: "gateways", SectionName: "https"}},
		}}
	})
	for _, c := range []*v1alpha1.WorkloadCluster{c, routed} {
		ui, err := ManagementUI(c, nil)
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, ui...)
	}
	var out bytes.Buffer
	for _, o := range append(objects, ActionJob(c, set(t, objects), SetLogin("rabbit@a", "admin", "1"))) {
		if _, secret := o.(*corev1.Secret); secret {
			continue
		}
		data, err := object.Plain(o)
		if err != nil {
			t.Fatal(err)
		}
		text, err := yaml.Marshal(data)
		if err != nil {
			t.Fatal(err)
		}
		out.WriteString("---\n" + string(text))
	}
	golden.Equal(t, filepath.Join("testdata", "extended.out.yaml"), out.Bytes())
}

func TestTheUIAndAdditionalPortsRestartNothing(t *testing.T) {
	without := set(t, buildExtended(t, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.ManagementUI, c.Spec.Service = nil, v1alpha1.ClientServiceSpec{}
	}))
	if with := set(t, buildExtended(t)); asJSON(t, with) != asJSON(t, without) {
		t.Error("the StatefulSet differs")
	}
}

func TestFaultsOfExtendedFields(t *testing.T) {
	port := func(p v1alpha1.AdditionalPort) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Service.AdditionalPorts[0] = p }
	}
	probe := func(port intstr.IntOrString) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Pod.Containers[0].LivenessProbe.HTTPGet.Port = port }
	}
	for want, edit := range map[string]func(*v1alpha1.WorkloadCluster){
		"conflicts with RabbitMQ's port mqtt (1883)":  port(v1alpha1.AdditionalPort{Name: "mqtt", Port: 1884}),
		"conflicts with RabbitMQ's port amqps (5671)": port(v1alpha1.AdditionalPort{Name: "own", Port: 5671}),
		"would expose port 25672":                     port(v1alpha1.AdditionalPort{Name: "own", Port: 80, TargetPort: 25672}),
		"would expose port 6000":                      port(v1alpha1.AdditionalPort{Name: "own", Port: 6000}),
		`has the port "http"`:                         probe(intstr.FromString("http")),
		`has the port "70000"`:                        probe(intstr.FromInt32(70000)),
		"the volume absent is not in pod.volumes":     func(c *v1alpha1.WorkloadCluster) { c.Spec.PluginsFrom[1].Volume = "absent" },
		"plugins-from-0 is reserved":                  func(c *v1alpha1.WorkloadCluster) { c.Spec.Pod.Containers[1].Name = "plugins-from-0" },
		"pod.volumes: the name plugins-from-0": func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.Volumes = append(c.Spec.Pod.Volumes, v1alpha1.ExtraVolume{Name: "plugins-from-0"})
		},
		"/etc/warren-plugins/0": func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: "downloads", MountPath: "/etc/warren-plugins"}}
		},
		"erlang.additionalFlags: -setcookie": func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.AdditionalFlags = []string{"-setcookie x"} },
	} {
		if _, faults := Resolve(read(t, "extended", edit), template); len(faults) != 1 || !strings.Contains(faults[0], want) {
			t.Errorf("faults %q, want one with %q", faults, want)
		}
	}
}

func TestAdditionalPortsOpenNothingThatIsRestricted(t *testing.T) {
	policy := find[*networkingv1.NetworkPolicy](t, buildExtended(t, func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Service.AdditionalPorts = append(c.Spec.Service.AdditionalPorts, v1alpha1.AdditionalPort{Name: "plugin", Port: 80, TargetPort: 8080})
		c.Spec.Network.Policy.Management.Allow = v1alpha1.AllowListed
	}), "runtime")
	if client := (caller{namespace: "shop"}); !admits(t, policy, client, 8080) || admits(t, policy, client, PortManagementTLS) {
		t.Errorf("want 8080 open to clients and 15671 closed: %s", asJSON(t, policy.Spec))
	}
}

func TestErlangFlagsAreRolledBack(t *testing.T) {
	k := newKubernetes(t)
	has := func() bool { return strings.Contains(asJSON(t, k.set.Spec.Template), "+unknown") }
	failed := k.apply(t, func(c *v1alpha1.WorkloadCluster) { c.Spec.Erlang.AdditionalFlags = []string{"+unknown"} })
	if !has() {
		t.Fatal("the pods do not get the flag")
	}
	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: failed.Wanted}
	if !k.apply(t).TakenBack || has() {
		t.Error("the flag is not rolled back")
	}
}

func TestThePublicCertificate(t *testing.T) {
	c, named, live := read(t, "extended"), bothCertificates(t), byKey(buildExtended(t))
	served, next := servedPublic(c, live), authority.Fixed(t, "next", issued)
	crt, key := next.Certificate(t, issued, ends, "mq.example.com", "amqp.example.com")
	narrow, narrowKey := next.Certificate(t, issued, ends, "mq.example.com")
	expired, expiredKey := next.Certificate(t, issued, issued.AddDate(0, 1, 0), "*.example.com")
	for want, secret := range map[string]*corev1.Secret{
		"does not exist":                  nil,
		"tls.key":                         tlsSecret("acme", crt, narrowKey),
		"does not cover amqp.example.com": tlsSecret("acme", narrow, narrowKey),
		"expired on 2026-02-01":           tlsSecret("acme", expired, expiredKey),
	} {
		named.Public = secret
		if plan, err := PlanTLS(c, named, nil, nil, today); err == nil || !strings.Contains(err.Error(), want) || plan.Certificate == nil {
			t.Errorf("a new cluster: %v, want %q and the internal certificate planned", err, want)
		}
		plan, err := PlanTLS(c, named, live, nil, today)
		if err != nil || !strings.Contains(plan.PublicRejected, want) || plan.Public.Fingerprint != served.Fingerprint {
			t.Errorf("%s: the nodes do not keep their certificate: %v, %q", want, err, plan.PublicRejected)
		}
	}
	named.Public = tlsSecret("acme", crt, key)
	if plan, err := PlanTLS(c, named, live, nil, today); err != nil || plan.PublicRejected != "" || plan.Public.Fingerprint == served.Fingerprint {
		t.Errorf("it is not renewed: %v, %q", err, plan.PublicRejected)
	}
	c.Spec.TLS.Public = nil
	if plan, _ := PlanTLS(c, named, live, nil, today); plan.Public == nil {
		t.Error("it is removed while a stored configuration needs it")
	}
	delete(live, object.Key{Kind: "ConfigMap", Name: "runtime-config"})
	if plan, _ := PlanTLS(c, named, live, nil, today); plan.Public != nil {
		t.Error("it stays although no configuration needs it")
	}
}

func TestPasswordsOutsideASecretAreRejected(t *testing.T) {
	inline := v1alpha1.WorkloadClusterSpec{
		Config:         []v1alpha1.ConfigLine{{Key: "stomp.default_pass", Value: "x"}},
		AdvancedConfig: `[{rabbitmq_stomp, [{default_user, [{login, "a"}, {passcode, "x"}]}]}].`,
	}
	data := map[string]string{"own.conf": "management.oauth_client_secret = x"}

	for name, c := range map[string]struct {
		spec   v1alpha1.WorkloadClusterSpec
		source Source
		want   string
	}{
		"the spec":    {spec: inline, want: "(stomp.default_pass, rabbitmq_stomp.default_user.passcode)"},
		"a ConfigMap": {source: Source{Data: data}, want: "(management.oauth_client_secret)"},
		"a Secret":    {source: Source{Data: data, Secret: true}},
	} {
		got := strings.Join(ExposureFaults(c.spec, Sources{Config: []Source{c.source}}), "; ")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: the faults are %q", name, got)
		}
	}
}
