package desired

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/golden"
)

var (
	issued = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	ends   = issued.AddDate(1, 0, 0)
	today  = issued.AddDate(0, 6, 0)
)

var goodNames = []string{"runtime.messaging.svc", "*.runtime-nodes.messaging.svc"}

func tlsSecret(name string, data ...[]byte) *corev1.Secret {
	out := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name}, Data: map[string][]byte{}}
	for i, key := range []string{"tls.crt", "tls.key", "ca.crt"} {
		if i < len(data) && data[i] != nil {
			out.Data[key] = data[i]
		}
	}
	return out
}

func withTLS(required bool) func(*v1alpha1.WorkloadCluster) {
	return func(c *v1alpha1.WorkloadCluster) {
		c.Spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "runtime-tls"}, Required: required}
	}
}

// Each of these would leave nodes that nobody can speak to; nothing may be applied, and the reason says what to do.
func TestCertificatesThatAreRefused(t *testing.T) {
	ca, other := authority.Fixed(t, "ca", issued), authority.Fixed(t, "other", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	_, otherKey := other.Certificate(t, issued, ends, goodNames...)
	short, shortKey := ca.Certificate(t, issued, ends, "runtime.messaging.svc", "runtime-0.runtime-nodes.messaging.svc")
	nameless, namelessKey := ca.Certificate(t, issued, ends)
	for name, test := range map[string]struct {
		secret *corev1.Secret
		at     time.Time
		says   []string
	}{
		"none":             {nil, today, []string{"Secret runtime-tls", "does not exist"}},
		"no key":           {tlsSecret("runtime-tls", crt, nil, ca.PEM), today, []string{"no tls.key"}},
		"no certificate":   {tlsSecret("runtime-tls", nil, key, ca.PEM), today, []string{"no tls.crt"}},
		"another's key":    {tlsSecret("runtime-tls", crt, otherKey, ca.PEM), today, []string{"not a valid key pair", "does not match"}},
		"no PEM":           {tlsSecret("runtime-tls", []byte("crt"), key, ca.PEM), today, []string{"not a valid key pair"}},
		"no authority":     {tlsSecret("runtime-tls", crt, key), today, []string{"no CA certificate in ca.crt", "tls.caSecretRef"}},
		"no PEM authority": {tlsSecret("runtime-tls", crt, key, []byte("ca")), today, []string{"no CA certificate in ca.crt"}},
		"another's":        {tlsSecret("runtime-tls", crt, key, other.PEM), today, []string{"cannot be verified against ca.crt", "unknown authority"}},
		"over":             {tlsSecret("runtime-tls", crt, key, ca.PEM), ends.Add(time.Hour), []string{"expired on 2027-01-01T00:00:00Z"}},
		"not begun":        {tlsSecret("runtime-tls", crt, key, ca.PEM), issued.Add(-time.Minute), []string{"not valid before 2026-01-01T00:00:00Z"}},
		"names missing": {tlsSecret("runtime-tls", short, shortKey, ca.PEM), today, []string{
			"is not valid for runtime-1.runtime-nodes.messaging.svc, runtime-2.runtime-nodes.messaging.svc:",
			"must include runtime.messaging.svc and *.runtime-nodes.messaging.svc", "it has runtime.messaging.svc, runtime-0"}},
		"no names": {tlsSecret("runtime-tls", nameless, namelessKey, ca.PEM), today, []string{"is not valid for runtime.messaging.svc, runtime-0", "no DNS names"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := read(t, "minimal", withTLS(false))
			_, err := PlanTLS(c, TLSSecrets{Certificate: test.secret}, nil, nil, test.at)
			if err == nil {
				t.Fatal("taken")
			}
			for _, says := range test.says {
				if !strings.Contains(err.Error(), says) {
					t.Errorf("%q does not say %q", err, says)
				}
			}
		})
	}
}

func TestCertificatesThatAreTaken(t *testing.T) {
	ca := authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	each, eachKey := ca.Certificate(t, issued, ends, "runtime.messaging.svc",
		"runtime-0.runtime-nodes.messaging.svc", "runtime-1.runtime-nodes.messaging.svc", "runtime-2.runtime-nodes.messaging.svc")
	elsewhere := read(t, "minimal", withTLS(false), func(c *v1alpha1.WorkloadCluster) {
		c.Spec.TLS.CASecretRef = &v1alpha1.LocalSecretReference{Name: "company-ca"}
	})
	for name, test := range map[string]struct {
		c     *v1alpha1.WorkloadCluster
		named TLSSecrets
	}{
		"with its authority":      {read(t, "minimal", withTLS(false)), TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}},
		"each node by name":       {read(t, "minimal", withTLS(false)), TLSSecrets{Certificate: tlsSecret("runtime-tls", each, eachKey, ca.PEM)}},
		"the authority elsewhere": {elsewhere, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key), CA: tlsSecret("company-ca", nil, nil, ca.PEM)}},
		"the authority in chain":  {read(t, "minimal", withTLS(false)), TLSSecrets{Certificate: tlsSecret("runtime-tls", append(bytes.Clone(crt), ca.PEM...), key)}},
	} {
		t.Run(name, func(t *testing.T) {
			plan, err := PlanTLS(test.c, test.named, nil, nil, today)
			if err != nil || plan.Certificate == nil || plan.Refused != "" || !bytes.Equal(plan.authorities(), ca.PEM) {
				t.Errorf("%v %+v", err, plan)
			}
		})
	}
}

// What nodes serve stays when its source is broken or gone, and clients trust both authorities until no node serves the old certificate.
func TestRenewal(t *testing.T) {
	c := read(t, "minimal", withTLS(false))
	old, next := authority.Fixed(t, "ca", issued), authority.Fixed(t, "next", issued)
	crt, key := old.Certificate(t, issued, ends, goodNames...)
	newer, newerKey := next.Certificate(t, issued, ends, goodNames...)
	in := input(t, c)
	plan, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, old.PEM)}, nil, nil, today)
	if err != nil {
		t.Fatal(err)
	}
	in.TLS = plan
	objects := Build(in)
	served, admin := find[*corev1.Secret](t, objects, "runtime-served-certificate"), find[*corev1.Secret](t, objects, "runtime-admin")
	live := map[object.Key]object.Object{object.KeyOf(served): served}
	for name, broken := range map[string]*corev1.Secret{"gone": nil, "half": tlsSecret("runtime-tls", newer, key, next.PEM)} {
		plan, err = PlanTLS(c, TLSSecrets{Certificate: broken, Admin: admin}, live, nil, today)
		if err != nil || plan.Refused == "" || plan.Certificate.Fingerprint != in.TLS.Certificate.Fingerprint {
			t.Errorf("%s: the nodes get another certificate: %v, %+v", name, err, plan)
		}
	}
	renewed := TLSSecrets{Certificate: tlsSecret("runtime-tls", newer, newerKey, next.PEM), Admin: admin}
	if plan, err = PlanTLS(c, renewed, live, nil, today); err != nil || plan.Refused != "" || plan.Certificate.Fingerprint == in.TLS.Certificate.Fingerprint {
		t.Fatalf("the nodes do not get the new certificate: %v, %+v", err, plan)
	}
	if want := append(bytes.Clone(next.PEM), old.PEM...); !bytes.Equal(plan.authorities(), want) {
		t.Errorf("clients trust %s, want both", plan.authorities())
	}
	c.Status.TLS = &v1alpha1.TLSStatus{Fingerprint: plan.Certificate.Fingerprint, InForce: true}
	if plan, err = PlanTLS(c, renewed, live, nil, today); err != nil || !bytes.Equal(plan.authorities(), next.PEM) {
		t.Errorf("clients trust %s once the new one is in force: %v", plan.authorities(), err)
	}
	c.Spec.Replicas = new(int32(5)) // which a certificate for each node by name would not cover, though it runs three
	few, fewKey := old.Certificate(t, issued, ends, "runtime.messaging.svc", "runtime-0.runtime-nodes.messaging.svc")
	served.Data["tls.crt"], served.Data["tls.key"] = few, fewKey
	if _, err = PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", few, fewKey, old.PEM)}, live, nil, today); err == nil {
		t.Error("nodes are to join that the certificate does not name")
	}
}

// A node with other listeners comes one by one, and whoever speaks to one that there is must reach the others too.
func TestListenersChangeInStepsThatOverlap(t *testing.T) {
	ca := authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	named := TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}
	plain, both, only := ways{plain: true}, ways{plain: true, tls: true}, ways{tls: true}
	served := tlsSecret("runtime-served-certificate", crt, key, ca.PEM)
	served.Labels = map[string]string{v1alpha1.LabelCluster: "runtime", object.LabelManagedBy: object.ManagedBy}
	served.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Secret"))
	for _, test := range []struct {
		name    string
		edit    func(*v1alpha1.WorkloadCluster)
		pods    []ways
		want    ways
		trusted bool
	}{
		{"new", withTLS(false), nil, both, true},
		{"new, required", withTLS(true), nil, only, true},
		{"added", withTLS(false), []ways{plain, plain, plain}, both, false},
		{"added, half way", withTLS(false), []ways{plain, plain, both}, both, false},
		{"added, done", withTLS(false), []ways{both, both, both}, both, true},
		{"required from the first", withTLS(true), []ways{plain, both, both}, both, false},
		{"required from the first, second step", withTLS(true), []ways{both, both, both}, only, true},
		{"required, half way", withTLS(true), []ways{both, only, only}, only, true},
		{"not required any more", withTLS(false), []ways{only, only, only}, both, true},
		{"removed", func(*v1alpha1.WorkloadCluster) {}, []ways{both, both, both}, plain, false},
		{"removed when required", func(*v1alpha1.WorkloadCluster) {}, []ways{only, only, both}, both, true},
		{"never", func(*v1alpha1.WorkloadCluster) {}, []ways{plain, plain, plain}, plain, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := read(t, "minimal", test.edit)
			var pods []corev1.Pod
			for _, has := range test.pods {
				pods = append(pods, corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: ContainerName, Ports: containerPorts(has)}}}})
			}
			plan, err := PlanTLS(c, named, map[object.Key]object.Object{object.KeyOf(served): served}, pods, today)
			if err != nil {
				t.Fatal(err)
			}
			in := input(t, c)
			in.TLS = plan
			objects := Build(in)
			template := set(t, objects).Spec.Template
			if got := waysOf(corev1.Pod{Spec: template.Spec}); got != test.want {
				t.Errorf("new pods have %+v, want %+v", got, test.want)
			}
			allowed := asJSON(t, find[*networkingv1.NetworkPolicy](t, objects, "runtime").Spec)
			for _, has := range append(test.pods, test.want) {
				if has.plain && !strings.Contains(allowed, "15672") || has.tls && !strings.Contains(allowed, "15671") {
					t.Errorf("Warren cannot reach nodes with %+v: %s", has, allowed)
				}
			}
			if has := find[*corev1.Secret](t, objects, "runtime-admin").Data["ca.crt"] != nil; has != test.trusted {
				t.Errorf("clients, and Warren, are told to use TLS: %t, want %t", has, test.trusted)
			}
		})
	}
}

// A configuration that is taken back takes its ports, probes and files along.
func TestTLSIsTakenBackWhole(t *testing.T) {
	ca := authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	before := Build(input(t, read(t, "minimal")))
	c := read(t, "minimal", withTLS(false))
	plan, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today)
	if err != nil {
		t.Fatal(err)
	}
	in := input(t, c)
	in.TLS = plan
	live := map[object.Key]object.Object{}
	for _, o := range before {
		live[object.KeyOf(o)] = o
	}
	old := find[*appsv1.StatefulSet](t, before, "runtime")
	good := old.Spec.Template.Annotations[annotationConfig]
	wanted := PlanConfiguration(in, old, live, nil).Wanted
	c.Status.Configuration = &v1alpha1.ConfigurationStatus{LastGood: good, TakenBack: &v1alpha1.TakenBackConfiguration{Revision: wanted}}
	back := PlanConfiguration(in, old, live, nil)
	in.Configuration = &back
	if is := set(t, Build(in)).Spec.Template; !back.TakenBack || asJSON(t, is) != asJSON(t, old.Spec.Template) {
		t.Errorf("taken back %t, and the pods are not those of before: %s", back.TakenBack, asJSON(t, is))
	}
}

// TestTLSObjects holds every object of clusters with TLS.
func TestTLSObjects(t *testing.T) {
	for _, name := range []string{"tls", "tls-required"} {
		t.Run(name, func(t *testing.T) {
			ca := authority.Fixed(t, "ca", issued)
			c := read(t, name)
			crt, key := ca.Certificate(t, issued, ends, ClientHost(c.Namespace, c.Name), NodeHost(c.Namespace, c.Name, "*"), "*.legacy-nodes.messaging")
			plan, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today)
			if err != nil {
				t.Fatal(err)
			}
			in := input(t, c)
			in.TLS = plan
			var out bytes.Buffer
			for _, o := range Build(in) {
				if secret, ok := o.(*corev1.Secret); ok {
					for _, key := range []string{"tls.crt", "tls.key", "ca.crt", keyPeers} {
						if len(secret.Data[key]) > 0 {
							secret.Data[key] = []byte(key)
						}
					}
				}
				data, err := object.Plain(o)
				if err != nil {
					t.Fatal(err)
				}
				text, err := yaml.Marshal(data)
				if err != nil {
					t.Fatal(err)
				}
				out.WriteString("---\n")
				out.Write(text)
			}
			golden.Equal(t, filepath.Join("testdata", name+".out.yaml"), out.Bytes())
		})
	}
}

func TestExpiring(t *testing.T) {
	ca := authority.Fixed(t, "ca", issued)
	for name, test := range map[string]struct {
		life time.Duration
		left time.Duration
		want bool
	}{
		"a year, 31 days left":    {365 * 24 * time.Hour, 31 * 24 * time.Hour, false},
		"a year, 29 days left":    {365 * 24 * time.Hour, 29 * 24 * time.Hour, true},
		"90 days, a third left":   {90 * 24 * time.Hour, 30 * 24 * time.Hour, false}, // when cert-manager renews
		"90 days, 3 weeks left":   {90 * 24 * time.Hour, 21 * 24 * time.Hour, true},
		"a day, seven hours left": {24 * time.Hour, 7 * time.Hour, false},
		"a day, five hours left":  {24 * time.Hour, 5 * time.Hour, true},
		"over":                    {24 * time.Hour, -time.Hour, true},
	} {
		crt, key := ca.Certificate(t, issued, issued.Add(test.life), goodNames...)
		secret := tlsSecret("x", crt, key, ca.PEM)
		certificate, err := readCertificate(secret, secret)
		if err != nil {
			t.Fatal(err)
		}
		if got := certificate.Expiring(issued.Add(test.life - test.left)); got != test.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestLinesThatDoNotGoWithTLS(t *testing.T) {
	line := func(key string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Config = []v1alpha1.ConfigLine{{Key: key, Value: "true"}} }
	}
	for name, test := range map[string]struct {
		edits []func(*v1alpha1.WorkloadCluster)
		says  string
	}{
		"files":                   {[]func(*v1alpha1.WorkloadCluster){line("ssl_options.certfile")}, "use tls"},
		"ports":                   {[]func(*v1alpha1.WorkloadCluster){line("management.ssl.port")}, "use tls"},
		"without tls":             {[]func(*v1alpha1.WorkloadCluster){line("management.ssl.compress")}, "would close the non-TLS port"},
		"a plain port comes back": {[]func(*v1alpha1.WorkloadCluster){withTLS(true), line("prometheus.tcp.compress")}, "use prometheus.ssl.compress"},
		"clients' certificates":   {[]func(*v1alpha1.WorkloadCluster){withTLS(true), line("management.ssl.fail_if_no_peer_cert")}, "lock out Warren"},
		"options of TLS":          {[]func(*v1alpha1.WorkloadCluster){withTLS(true), line("ssl_options.honor_cipher_order")}, ""},
		"of the plain port":       {[]func(*v1alpha1.WorkloadCluster){withTLS(false), line("management.tcp.compress")}, ""},
		"its own copy": {[]func(*v1alpha1.WorkloadCluster){withTLS(false), func(c *v1alpha1.WorkloadCluster) {
			c.Spec.TLS.SecretRef.Name = "runtime-served-certificate"
		}}, "Warren's own copy"},
	} {
		_, faults := Resolve(read(t, "minimal", test.edits...), template)
		if said := strings.Join(faults, "; "); !strings.Contains(said, test.says) || (said == "") != (test.says == "") {
			t.Errorf("%s: %q, want %q", name, said, test.says)
		}
	}
}

// The Prometheus plugin keeps its plain listener from 3.11.16 on unless a line says otherwise, which no version before knows.
func TestNoPlainPrometheusWhenRequired(t *testing.T) {
	ca := authority.Fixed(t, "ca", issued)
	crt, key := ca.Certificate(t, issued, ends, goodNames...)
	for version, want := range map[string]bool{"3.10": false, "3.11.15": false, "3.11.16": true, "3.13": true, "4.3": true} {
		c := read(t, "minimal", withTLS(true), func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = version })
		plan, err := PlanTLS(c, TLSSecrets{Certificate: tlsSecret("runtime-tls", crt, key, ca.PEM)}, nil, nil, today)
		if err != nil {
			t.Fatal(err)
		}
		in := input(t, c)
		in.TLS = plan
		if got := strings.Contains(filesOf(in)[keyConfig], "\nprometheus.tcp.listener = none\n"); got != want {
			t.Errorf("%s: closed by a line: %t, want %t", version, got, want)
		}
	}
}
