package clustersplit

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// loginsAge is how old a listing of users may be. The clients that it is compared with are as old.
const loginsAge = 10 * time.Second

// readLogins returns nil if the broker does not let the user list them.
func readLogins(ctx context.Context, b observe.Broker) (map[string]broker.Login, error) {
	logins, _, err := b.SharedLogins(ctx, "", loginsAge)
	if broker.KindOf(err) == broker.Unauthorized || broker.IsNotFound(err) {
		return nil, nil
	}
	return logins.Users, err
}

// learnSettings adds to the offer of a source what its clients show of its configuration.
func learnSettings(source *split.Source) {
	source.Offer.LearnChannels(*source.Clients)
	source.Offer.LearnTimeout(source.Has.Queues, slices.Concat(source.Has.Policies, source.Has.OperatorPolicies),
		func(q *broker.Queue) []broker.Consumer {
			return source.Consumers[split.Object{VHost: q.VHost, Name: q.Name}]
		})
}

// runningOffer reads what a running cluster offers its clients. namespace is that of the split.
func runningOffer(ctx context.Context, r observe.Reader, namespace string, end reconciler.End) (*offer.Offer, error) {
	facts, _, err := end.Facts(ctx)
	if err != nil {
		return nil, err
	}

	// A connection Secret can lead to a WorkloadCluster whose spec is none of this namespace's business.
	out := &offer.Offer{Capabilities: facts.Capabilities, Config: map[string]offer.Setting{}}
	if c := cmp.Or(end.At.Cluster, end.Behind); c != nil && c.GrantsMigrations(namespace) {
		out, err = specifiedOffer(ctx, r, namespace, c, facts.Capabilities)
		if err != nil {
			return nil, err
		}
	}

	var nodes split.Target
	split.Room(&nodes, facts.Nodes)
	if nodes.Plugins != nil {
		out.Plugins = nodes.Plugins
	}

	if c := end.At.Cluster; c != nil {
		out.Administrator = broker.User{Name: end.Target().Username, Password: end.Target().Password}
		out.Withheld = offer.Withheld(c, namespace, end.Target().Username)
	} else {
		readServedCertificate(ctx, end.Broker, &out.TLS)
	}

	out.Logins, err = readLogins(ctx, end.Broker)
	return out, err
}

// readServedCertificate asks the address of a connection Secret, since a proxy or the management API may have another certificate.
func readServedCertificate(ctx context.Context, b observe.Broker, into *offer.TLS) {
	first, _, _ := strings.Cut(b.Target().Hosts, ",")
	into.Host = (&url.URL{Host: strings.TrimSpace(first)}).Hostname()
	if !b.Target().TLS {
		into.Unread = "the hosts of its Secret name no TLS port"
		return
	}
	into.Required = true

	chain, err := b.ServedChain(ctx)
	if err != nil {
		// The error has the local port, which would change the status each time.
		ctrl.LoggerFrom(ctx).V(1).Info("cannot read the certificate of the source", "error", err.Error())
		into.Unread = "the operator cannot reach or verify " + first
		return
	}
	into.Chain = chain
}

// specifiedOffer reads what a WorkloadCluster offers by its spec and the objects that it references. The cluster need not exist.
func specifiedOffer(ctx context.Context, r observe.Reader, namespace string, c *v1alpha1.WorkloadCluster, can broker.Capabilities,
) (*offer.Offer, error) {
	var failures error
	read := func(secret, configMap *v1alpha1.LocalReference) desired.Source {
		source, err := r.Source(ctx, c.Namespace, secret, configMap)
		failures = errors.Join(failures, err)
		return source
	}

	// These Secrets bypass the cache of sources, which would keep private keys and miss a certificate that was just corrected.
	entry := func(ref v1alpha1.LocalSecretReference, key string) string {
		var secret corev1.Secret
		_, err := r.Get(ctx, c.Namespace, ref.Name, &secret)
		failures = errors.Join(failures, err)
		return string(secret.Data[key])
	}

	var sources desired.Sources
	for _, from := range c.Spec.ConfigFrom {
		sources.Config = append(sources.Config, read(from.SecretRef, from.ConfigMapRef))
	}
	if from := c.Spec.AdvancedConfigFrom; from != nil {
		sources.Advanced = append(sources.Advanced, read(from.SecretRef, from.ConfigMapRef))
	}
	out := offer.Of(c, can, sources)
	out.StandIns = offer.StandIns(c, namespace)

	if admin := c.Spec.Admin; admin != nil && admin.SecretRef != nil {
		out.Administrator.Name = strings.TrimRight(entry(*admin.SecretRef, desired.KeyAdminUser), "\r\n")
		out.Administrator.Password = strings.TrimRight(entry(*admin.SecretRef, desired.KeyAdminPassword), "\r\n")
	}

	tls := c.Spec.TLS
	if tls == nil {
		return out, failures
	}
	out.TLS.Host = desired.ClientHost(c.Namespace, c.Name)
	out.TLS.Chain = offer.Certificates(entry(tls.SecretRef, corev1.TLSCertKey))
	out.TLS.Authorities = offer.Certificates(entry(*cmp.Or(tls.CASecretRef, &tls.SecretRef), desired.KeyCA))

	if tls.Public != nil {
		out.TLS.Public = offer.Certificates(entry(tls.Public.SecretRef, corev1.TLSCertKey))
		for _, host := range tls.Public.Hosts {
			out.TLS.PublicHosts = append(out.TLS.PublicHosts, string(host))
		}
	}
	return out, failures
}

// withTemplateOffer completes the offer of a target that is yet to be created.
func withTemplateOffer(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, t split.Target) split.Target {
	if t.Unusable != "" {
		return t
	}

	var err error
	t.Offer, err = specifiedOffer(ctx, r, c.Namespace, c, t.Capabilities)
	if err != nil {
		t.Unusable = err.Error()
	}
	return t
}

// withSourceOffer replaces the offer that ReadSource found by one with what only the operator can read.
func withSourceOffer(ctx context.Context, r observe.Reader, namespace string, end reconciler.End, source split.Source) (split.Source, error) {
	var err error
	source.Offer, err = runningOffer(ctx, r, namespace, end)
	if err == nil {
		learnSettings(&source)
	}
	return source, err
}
