package observe

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Keys of a connection Secret.
const (
	keyManagementURI = "managementUri"
	keyUsername      = "username"
	keyPassword      = "password"
	keyCA            = "ca.crt"
	keyHosts         = "hosts"
	keyTLS           = "tls"
	keyAuthorities   = "authoritiesFile"
)

// Connect hands out a client of the cluster's broker, with the credentials that are in force now.
func (r Reader) Connect(ctx context.Context, c *v1alpha1.WorkloadCluster) (broker.Client, error) {
	target, err := r.targetOf(ctx, c)
	if err != nil {
		return nil, err
	}
	return r.Connector.Connect(target)
}

func (r Reader) targetOf(ctx context.Context, c *v1alpha1.WorkloadCluster) (broker.Target, error) {
	admin, err := r.AdminSecret(ctx, c)
	if err != nil {
		return broker.Target{}, err
	}
	return Target(c, admin)
}

// AdminSecret is the administrator's as the informers have it; an empty one when they have none.
func (r Reader) AdminSecret(ctx context.Context, c *v1alpha1.WorkloadCluster) (*corev1.Secret, error) {
	var admin corev1.Secret
	key := client.ObjectKey{Namespace: c.Namespace, Name: desired.AdminSecretName(c.Name)}
	if err := r.Cached.Get(ctx, key, &admin); client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("get Secret %s: %w", key.Name, err)
	}
	return &admin, nil
}

// Open hands out the broker of a target, whose answers all passes share. fresh reads the credentials anew, after they were refused.
func (r Reader) Open(ctx context.Context, namespace string, t target.Target, fresh bool) (Broker, error) {
	if t.Cluster == nil {
		read, err := r.connection(ctx, namespace, t.Secret, fresh)
		if err == nil {
			err = read.fault
		}
		return r.open(t, read.target, err)
	}
	read := r.targetOf
	if fresh {
		read = r.newestAdmin
	}
	target, err := read(ctx, t.Cluster)
	return r.open(t, target, err)
}

// OpenToLeave is Open for taking back what was made in a broker. A connection Secret that is gone, as with its namespace, is still good for
// that while this process remembers it.
func (r Reader) OpenToLeave(ctx context.Context, namespace string, t target.Target) (Broker, error) {
	if t.Cluster == nil {
		read, err := r.connection(ctx, namespace, t.Secret, true)
		if err == nil && errors.Is(read.fault, target.ErrNoSecret) && read.target.URL != "" {
			return r.open(t, read.target, nil)
		}
	}
	return r.Open(ctx, namespace, t, t.Cluster == nil)
}

func (r Reader) open(t target.Target, target broker.Target, err error) (Broker, error) {
	if err != nil {
		return Broker{}, err
	}
	api, err := r.Connector.Connect(target)
	if err != nil {
		return Broker{}, err
	}
	uid := target.Key
	if t.Cluster == nil { // one broker for two users is one broker
		uid = External(target.URL)
	}
	return Broker{Client: api, UID: uid, snapshots: r.Snapshots, shared: r.Snapshots.of(target)}, nil
}

// Alone returns a broker whose answers nothing else shares, for a command that reads it once.
func Alone(api broker.Client, now func() time.Time) Broker {
	snapshots := NewSnapshots(now, time.Hour)
	return Broker{Client: api, snapshots: snapshots, shared: snapshots.of(broker.Target{})}
}

// newestAdmin is how to reach a cluster that refused the credentials that the informers have: the API server may have newer ones, and
// those that are to follow may be in force a moment before they are the Secret's. All who were refused at once ask once.
func (r Reader) newestAdmin(ctx context.Context, c *v1alpha1.WorkloadCluster) (broker.Target, error) {
	s, name := r.Snapshots, desired.AdminSecretName(c.Name)
	read, _, err := cellOf(s, s.secrets, c.Namespace+"/"+name).Get(ctx, s, s.now().Add(-min(s.poll, time.Second)), anything[secret], func(ctx context.Context) (secret, error) {
		var admin corev1.Secret
		if _, err := r.Get(ctx, c.Namespace, name, &admin); err != nil {
			return secret{}, err
		}
		target, err := Target(c, &admin)
		if next := (desired.Identity{Admin: &admin}).NextLogin(); err == nil && next != nil {
			target.Username, target.Password = next.Username, next.Password
		}
		return secret{target: target}, err
	})
	return read.target, err
}

// Target is how the broker is reached; zero if it could not be opened.
func (b Broker) Target() broker.Target {
	if b.shared == nil {
		return broker.Target{}
	}
	return b.shared.target
}

// Plain tells whether the broker is spoken to without TLS.
func (b Broker) Plain() bool { return strings.HasPrefix(b.shared.target.URL, "http:") }

// External is the UID of a broker that Warren does not run: it is known by its address.
func External(url string) string {
	sum := sha256.Sum256([]byte(strings.TrimSuffix(strings.ToLower(url), "/")))
	return target.ExternalPrefix + hex.EncodeToString(sum[:16])
}

// secret is what a connection Secret says.
type secret struct {
	// target is what it said before when it is gone.
	target broker.Target
	fault  error
}

// connection reads a connection Secret, which the informers do not have: at most once a poll for all who need it, or anew.
func (r Reader) connection(ctx context.Context, namespace, name string, fresh bool) (secret, error) {
	s := r.Snapshots
	notOlderThan := s.now().Add(-s.poll)
	if fresh {
		notOlderThan = s.now().Add(-min(s.poll, time.Second)) // all who were refused at once ask once
	}
	shared := cellOf(s, s.secrets, namespace+"/"+name)
	before := shared.last()
	read, _, err := shared.Get(ctx, s, notOlderThan, anything[secret], func(ctx context.Context) (secret, error) {
		read, err := r.readConnection(ctx, namespace, name)
		if errors.Is(read.fault, target.ErrNoSecret) {
			read.target = before.target
		}
		return read, err
	})
	return read, err
}

func (r Reader) readConnection(ctx context.Context, namespace, name string) (secret, error) {
	var object corev1.Secret
	found, err := r.Get(ctx, namespace, name, &object)
	switch {
	case err != nil:
		return secret{}, err
	case !found:
		return secret{fault: fmt.Errorf("Secret %s of connectionSecretRef: %w", name, target.ErrNoSecret)}, nil
	}
	described, fault := ExternalTarget(&object)
	return secret{target: described, fault: fault}, nil
}

// ExternalTarget returns the broker that a connection Secret describes.
func ExternalTarget(object *corev1.Secret) (broker.Target, error) {
	for _, key := range []string{keyManagementURI, keyUsername, keyPassword} {
		if len(object.Data[key]) == 0 {
			return broker.Target{}, fmt.Errorf("Secret %s has no %s: it needs managementUri, username and password, and ca.crt unless the system "+
				"trusts the server's CA", object.Name, key)
		}
	}
	hosts := hostsOf(strings.TrimSpace(string(object.Data[keyHosts])), string(object.Data[keyManagementURI]))
	return broker.Target{
		Key:      object.Namespace + "/" + object.Name,
		URL:      strings.TrimSpace(string(object.Data[keyManagementURI])),
		Username: string(object.Data[keyUsername]),
		Password: string(object.Data[keyPassword]),
		CABundle: string(object.Data[keyCA]),
		Hosts:    hosts,
		TLS:      secure(strings.TrimSpace(string(object.Data[keyTLS])), hosts),

		AuthoritiesFile: strings.TrimSpace(string(object.Data[keyAuthorities])),
		External:        true,
	}, nil
}

// secure tells whether clients have to use TLS: what the Secret says, else the port does.
func secure(said, hosts string) bool {
	if said != "" {
		return said == "true"
	}
	return !slices.ContainsFunc(strings.Split(hosts, ","), func(host string) bool {
		return !strings.HasSuffix(strings.TrimSpace(host), fmt.Sprint(":", desired.PortAMQPS))
	})
}

// hostsOf a broker that Warren does not run: those that its Secret names, else the host of its management API.
func hostsOf(said, management string) string {
	if said != "" {
		return said
	}
	parsed, err := url.Parse(strings.TrimSpace(management))
	if err != nil {
		return ""
	}
	return net.JoinHostPort(parsed.Hostname(), strconv.Itoa(desired.PortAMQP))
}

// Target says how to reach the cluster's management API, or an error if its credentials are not there.
func Target(c *v1alpha1.WorkloadCluster, admin *corev1.Secret) (broker.Target, error) {
	if admin == nil || len(admin.Data[desired.KeyAdminPassword]) == 0 {
		return broker.Target{}, fmt.Errorf("Secret %s with the administrator's credentials does not exist yet", desired.AdminSecretName(c.Name))
	}
	return broker.Target{
		Key:      string(c.UID),
		URL:      desired.ManagementURL(c.Namespace, c.Name, len(admin.Data[desired.KeyCA]) > 0),
		Username: string(admin.Data[desired.KeyAdminUser]),
		Password: string(admin.Data[desired.KeyAdminPassword]),
		CABundle: string(admin.Data[desired.KeyCA]),
		Hosts:    fmt.Sprintf("%s:%d", desired.ClientHost(c.Namespace, c.Name), desired.PortAMQP),
	}, nil
}

// Is tells whether two brokers are one cluster, by whatever address each was found.
func (b Broker) Is(ctx context.Context, other Broker) (bool, error) {
	if b.UID == other.UID {
		return true, nil
	}
	ours, _, err := b.Facts(ctx)
	if err != nil {
		return false, err
	}
	theirs, _, err := other.Facts(ctx)
	return err == nil && ours.ofOne(theirs), err
}
