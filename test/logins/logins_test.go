//go:build broker && (!suite || suite_versions_long)

package logins

import (
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/clustersplit"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/test/printedfix"
)

var oauthSettings = printedfix.Lines("auth_oauth2.resource_server_id = rabbitmq, auth_oauth2.default_key = static, " +
	"auth_oauth2.signing_keys.static = /etc/rabbitmq/" + tokenKeyFile)

// Three applications move from 3.13 to 4.1, and on to 4.3. Each target first rejects two of them, and then gets nothing but what the
// plan copies and what its blockers print.
func TestThePrintedFixesAdmitEveryLogin(t *testing.T) {
	keys := newKeys(t)
	source := keys.start("3.13.7")
	source.configure(v1alpha1.WorkloadClusterSpec{
		Plugins: []string{"rabbitmq_auth_backend_oauth2", "rabbitmq_auth_mechanism_ssl"},
		Config: slices.Concat(oauthSettings, printedfix.Lines(`consumer_timeout = 86400000, channel_max = 4000,
			auth_backends.1 = oauth2, auth_backends.2 = internal, auth_mechanisms.1 = EXTERNAL, auth_mechanisms.2 = PLAIN,
			ssl_options.verify = verify_peer, ssl_options.fail_if_no_peer_cert = false, ssl_cert_login_from = common_name`)),
	})
	must(t, source.api.PutUser(t.Context(), broker.User{Name: byPassword, Password: password, Tags: []string{broker.Administrator}}))
	must(t, source.api.PutUserHash(t.Context(), broker.User{Name: byCertificate}))
	must(t, source.api.PermitAll(t.Context(), byPassword, "/"))
	must(t, source.api.PermitAll(t.Context(), byCertificate, "/"))

	for _, version := range []string{"4.1.3", "4.3.6"} {
		cluster := fixedCluster(t, source.underApplications(), version)

		target := keys.start(version)
		copyUsers(t, source, target, cluster)
		source.stop()
		for _, user := range []string{byToken, byCertificate} {
			if target.consume(user) == nil {
				t.Errorf("%s admits %s without the fix", version, user)
			}
		}

		target.configure(cluster.Spec)
		checkManagement(t, target)
		source = target
	}
	fixedCluster(t, source.underApplications(), "4.3.6")
}

// underApplications connects the applications, and reads the broker as a plan does.
func (n *node) underApplications() split.Source {
	t := n.t
	users := []string{byPassword, byToken, byCertificate}
	for _, user := range users {
		if err := n.consume(user); err != nil {
			t.Fatalf("%s rejects %s: %v", n.Version, user, err)
		}
	}

	chain, err := n.api.ServedChain(t.Context())
	must(t, err)
	if len(chain) != 2 || !slices.Contains(chain[0].DNSNames, "localhost") {
		t.Errorf("%s serves a chain of %d certificates", n.Version, len(chain))
	}

	// The broker lists clients only after it has renewed its statistics, so this polls for them.
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(time.Second) {
		source, err := clustersplit.ReadSource(t.Context(), observe.Alone(n.api, time.Now), nil, time.Time{}, func(int, int) {})
		must(t, err)

		consumers := source.Consumers[split.Object{VHost: "/", Name: queue}]
		named := !slices.ContainsFunc(consumers, func(c broker.Consumer) bool { return c.Connection == "" })
		connected := len(consumers) == len(users) && len(source.Clients.ByVHost["/"]) == len(users)
		if named && connected && source.Plugins != nil {
			return source
		}
	}
	t.Fatalf("%s does not report the applications", n.Version)
	return split.Source{}
}

// fixedCluster returns the cluster that a split creates from a plain template, once its user has done what the blockers say.
func fixedCluster(t *testing.T, source split.Source, version string) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Version: version, Replicas: new(int32(1)),
		TLS: &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: "tls"}}}}
	c.Namespace = "shop"
	c.Name = "all"
	c.Spec.Memory.HighWatermark = 1
	c.Spec.Resources.Limits.CPU = resource.MustParse("1")
	c.Spec.Resources.Limits.Memory = resource.MustParse("4Gi")
	c.Spec.Storage.Size = resource.MustParse("50Gi")

	var blocked []string
	for _, d := range planOf(source, c).Differences {
		t.Logf("%s: %s", d.Code, d)
		if d.Code != split.LoginRejected {
			continue
		}

		blocked = append(blocked, d.Applications[0].User)
		printedfix.Apply(&c.Spec, d.Text)
		if strings.Contains(d.Text, "auth_oauth2.*") {
			c.Spec.Config = append(c.Spec.Config, oauthSettings...)
		}
	}
	slices.Sort(blocked)
	if !slices.Equal(blocked, []string{byCertificate, byToken}) {
		t.Fatalf("the plan is blocked for %q", blocked)
	}

	plan := planOf(source, c)
	if !plan.Executable {
		t.Fatalf("the fixes leave %+v", plan.Findings[0])
	}
	plan.CopySettings(c)
	for _, line := range printedfix.Lines("consumer_timeout = 86400000, channel_max = 4000") {
		if !slices.Contains(c.Spec.Config, line) {
			t.Errorf("the target does not get %v", line)
		}
	}
	return c
}

func planOf(source split.Source, c *v1alpha1.WorkloadCluster) *split.Plan {
	class := v1alpha1.SplitClass{Name: c.Name, Queues: []string{".*"}, Service: true, QueueType: v1alpha1.SplitToClassic,
		Target: v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{}}}
	in := split.Read(v1alpha1.ClusterSplitSpec{Classes: []v1alpha1.SplitClass{class}}, c.Namespace)
	in.Source = source

	key := in.Classes[0].Target
	in.Targets[key] = in.Targets[key].Describe(c)
	return planner.Make(in)
}

func copyUsers(t *testing.T, from, to *node, c *v1alpha1.WorkloadCluster) {
	text, err := from.api.Definitions(t.Context())
	must(t, err)
	export, err := definitions.Parse(text)
	must(t, err)

	for _, u := range split.Accounts(export, map[string]bool{"/": true}, offer.StandIns(c, c.Namespace)).Users {
		must(t, to.api.PutUserHash(t.Context(), broker.User{Name: u.Name, Hash: u.Hash, Tags: u.Tags}))
		must(t, to.api.PermitAll(t.Context(), u.Name, "/"))
	}
}

// checkManagement makes the calls of an autoscaler, and of a framework that checks the broker, as the former administrator.
func checkManagement(t *testing.T, n *node) {
	api := n.connect(byPassword, password)
	_, err := api.Queues(t.Context(), "/")
	must(t, err)
	_, err = api.FeatureFlags(t.Context())
	must(t, err)
	must(t, api.PutPolicy(t.Context(), broker.Policy{VHost: "/", Name: "own", Pattern: "^own$", Definition: map[string]any{"max-length": 1}}))

	if err := api.PutVHost(t.Context(), "more"); broker.KindOf(err) != broker.Unauthorized {
		t.Errorf("on %s, the copy of an administrator creates a vhost: %v", n.Version, err)
	}
}
