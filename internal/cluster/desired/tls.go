package desired

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// CertificateSecretName holds what the nodes serve. It is a copy of what spec.tls names, made once that was found right: a broken or
// half-written Secret never reaches a node, and a node can start while somebody's Secret is away.
func CertificateSecretName(cluster string) string { return cluster + "-served-certificate" }

// TLSSecrets are the Secrets that spec.tls names, as they are, and the administrator's, which says what clients trust; nil if absent.
type TLSSecrets struct{ Certificate, CA, Admin, Public *corev1.Secret }

// TLS is what is decided on the encryption of a cluster.
type TLS struct {
	// Certificate for the nodes; nil without TLS.
	Certificate *Certificate
	// Refused says why it is not the one that spec.tls names; "" if it is that.
	Refused string
	// Waits: the one that spec.tls names comes when every node trusts its authority.
	Waits bool
	// Public is the certificate of tls.public; nil if the nodes need none.
	Public *Certificate
	// PublicRejected is why it is not the one in the Secret that tls.public names; "" if it is.
	PublicRejected string

	want ways
	// everywhere: there is no node that does not listen with TLS.
	everywhere bool
	// settled: every node was seen to serve the certificate.
	settled bool
	// trusted are the certificates that clients were told to trust before.
	trusted []byte
	// peers are there with tls.internode.
	peers *peerTrust
}

// PlanTLS answers what the nodes are to serve, or why they cannot: then nothing may be applied.
//
// Nodes with other listeners come one by one, and clients, and Warren, must reach each of them all the while. So a plain listener stays as
// long as there is a node with nothing else, and so does one with TLS.
func PlanTLS(c *v1alpha1.WorkloadCluster, named TLSSecrets, live map[object.Key]object.Object, pods []corev1.Pod, now time.Time) (TLS, error) {
	out, used := waysBetween(c.Spec.TLS, pods)
	out.trusted = []byte(value(named.Admin, KeyCA))
	served := servedCertificate(c, live)
	publicErr := out.planPublic(c, named.Public, live, now)
	if c.Spec.TLS == nil {
		if used { // by nodes that have not been replaced yet
			out.Certificate = served
		}
		out.want.tls = out.want.tls && out.Certificate != nil
		return out, nil
	}
	fresh, err := namedCertificate(c, named, now)
	if err == nil {
		err = pauseFault(c, served, fresh)
	}
	switch {
	case err == nil:
		out.Certificate = &fresh
		if c.Spec.TLS.Internode {
			out.takePeers(peersIn(c, live), served, fresh, now)
		}
	case served == nil || served.nameFault(c) != nil:
		return TLS{}, err
	default:
		out.Certificate, out.Refused = served, err.Error()
		if c.Spec.TLS.Internode {
			out.peers = peersIn(c, live)
		}
	}
	was := c.Status.TLS
	out.settled = was != nil && was.InForce && was.Fingerprint == out.Certificate.Fingerprint
	return out, publicErr // with the plan, so that the other certificate is still renewed
}

// pauseFault says that a new certificate does not reach the nodes, so that nobody takes its end for that of the one that they serve.
func pauseFault(c *v1alpha1.WorkloadCluster, served *Certificate, fresh Certificate) error {
	if !c.Spec.Paused || served == nil || served.Fingerprint == fresh.Fingerprint {
		return nil
	}
	return fmt.Errorf("the new certificate of Secret %s is on hold: spec.paused is true", c.Spec.TLS.SecretRef.Name)
}

// Renewal brings the certificate to nodes that have one, and its authority to their clients, and changes nothing else. It is for a cluster whose spec is
// refused: that may last longer than a certificate does.
func (t TLS) Renewal(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) (object.Plan, error) {
	if c.Spec.TLS == nil || t.Certificate == nil || certificateSecret(c, live) == nil {
		return object.Plan{}, nil
	}
	var wanted []object.Object
	admin, _ := live[object.Key{Kind: "Secret", Name: AdminSecretName(c.Name)}].(*corev1.Secret)
	if has, want := value(admin, KeyCA), t.authorities(); has != "" && want != nil && has != string(want) {
		after := secret(metav1.ObjectMeta{
			Namespace: admin.Namespace, Name: admin.Name, Labels: admin.Labels, Annotations: admin.Annotations, OwnerReferences: admin.OwnerReferences,
		}, nil)
		maps.Copy(after.Data, admin.Data)
		after.Data[KeyCA] = want
		wanted = append(wanted, after.DeepCopy())
	}
	served := t.secret(Input{Cluster: c})
	inherit(c, served)
	plan, err := PlanObjects(c, append(wanted, served), live, nil)
	return object.Plan{Apply: plan.Apply, Live: live}, err
}

// waysBetween are those of new nodes, which the nodes that there are and those that are wanted share. used tells whether a node has TLS.
func waysBetween(spec *v1alpha1.TLSSpec, pods []corev1.Pod) (out TLS, used bool) {
	out = TLS{everywhere: true, want: ways{plain: spec == nil || !spec.Required, tls: spec != nil}}
	for _, pod := range pods {
		has := waysOf(pod)
		used, out.everywhere = used || has.tls, out.everywhere && has.tls
		out.want.plain = out.want.plain || !has.tls
		out.want.tls = out.want.tls || !has.plain
	}
	return out, used
}

// namedCertificate is what spec.tls names, if nodes may serve it.
func namedCertificate(c *v1alpha1.WorkloadCluster, named TLSSecrets, now time.Time) (Certificate, error) {
	spec := c.Spec.TLS
	pair, authority := named.Certificate, named.Certificate
	if pair == nil {
		return Certificate{}, fmt.Errorf("Secret %s of tls.secretRef does not exist", spec.SecretRef.Name)
	}
	if spec.CASecretRef != nil {
		if authority = named.CA; authority == nil {
			return Certificate{}, fmt.Errorf("Secret %s of tls.caSecretRef does not exist", spec.CASecretRef.Name)
		}
	}
	out, err := readCertificate(pair, authority)
	if err != nil {
		return out, err
	}
	if err := cmp.Or(out.nameFault(c), out.usageFault(c)); err != nil {
		return out, err
	}
	return out, out.validityFault(now)
}

// servedCertificate is what the nodes were given before; nil if there is none.
func servedCertificate(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) *Certificate {
	secret := certificateSecret(c, live)
	if secret == nil {
		return nil
	}
	out, err := readCertificate(secret, secret)
	if err != nil {
		return nil
	}
	return &out
}

// certificateSecret is what the nodes have now; nil if there is none of Warren's.
func certificateSecret(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) *corev1.Secret {
	secret, ok := live[object.Key{Kind: "Secret", Name: CertificateSecretName(c.Name)}].(*corev1.Secret)
	if !ok || taken(c, secret) != "" {
		return nil
	}
	return secret
}

func (t TLS) secret(in Input) *corev1.Secret {
	metadata, data := meta(in, CertificateSecretName(in.Cluster.Name)), map[string]string{
		corev1.TLSCertKey: string(t.Certificate.chain), corev1.TLSPrivateKeyKey: string(t.Certificate.key), KeyCA: string(t.Certificate.ca),
	}
	if t.peers != nil {
		data[keyPeers] = string(t.peers.authorities)
		metadata.Annotations = map[string]string{v1alpha1.AnnotationPeersSince: t.peers.since.UTC().Format(time.RFC3339)}
	}
	if t.Public != nil {
		data[keyPublicCertificate], data[keyPublicKey] = string(t.Public.chain), string(t.Public.key)
	}
	return secret(metadata, data)
}

// authorities are the certificates that clients check nodes against; nil while some node does not listen with TLS. Those of before stay until
// no node serves what they vouch for.
func (t TLS) authorities() []byte {
	switch {
	case t.Certificate == nil || !t.everywhere:
		return nil
	case t.settled:
		return joined(t.Certificate.ca, nil)
	}
	return joined(t.Certificate.ca, t.trusted)
}

// tlsConfig says how the listeners with TLS are configured, by name. Those of plugins that speak HTTP name the certificate for themselves, the
// others take that of AMQP.
var tlsConfig = map[string]struct {
	prefix string
	web    bool
	// plain is the port that has to be named besides, since the plugin would have none any more.
	plain int
}{
	"amqps":          {},
	"mqtts":          {prefix: "mqtt."},
	"stomps":         {prefix: "stomp."},
	"stream-tls":     {prefix: "stream."},
	"management-tls": {prefix: "management.", web: true, plain: PortManagement},
	"prometheus-tls": {prefix: "prometheus.", web: true, plain: PortPrometheus},
	"web-mqtt-tls":   {prefix: "web_mqtt.", web: true},
	"web-stomp-tls":  {prefix: "web_stomp.", web: true},
}

// lines of rabbitmq.conf.
func (t TLS) lines(spec v1alpha1.WorkloadClusterSpec, c broker.Capabilities) (out []broker.ConfigLine) {
	if !t.want.tls {
		return nil
	}
	line := func(key string, value any) { out = append(out, broker.ConfigLine{Key: key, Value: fmt.Sprint(value)}) }
	files := func(prefix string) {
		line(prefix+"cacertfile", certificateFolder+"/"+KeyCA)
		line(prefix+"certfile", certificateFolder+"/"+corev1.TLSCertKey)
		line(prefix+"keyfile", certificateFolder+"/"+corev1.TLSPrivateKeyKey)
	}
	files("ssl_options.")
	if limits := spec.Connections; limits != nil { // the AMQP handshake comes after that of TLS, which has a limit of its own
		line("ssl_handshake_timeout", limits.HandshakeTimeout.Milliseconds())
	}
	for _, l := range openTo(spec, ways{tls: true}, forClients, forManagement, forMonitoring) {
		is := tlsConfig[l.name]
		if !is.web {
			line(is.prefix+lineTLS, l.port)
			if !t.want.plain {
				line(is.prefix+lineNoPlain, "none")
			}
			continue
		}
		line(is.prefix+"ssl.port", l.port)
		files(is.prefix + "ssl.")
		switch none := is.prefix + "tcp.listener"; {
		case t.want.plain && is.plain > 0:
			line(is.prefix+"tcp.port", is.plain)
		case !t.want.plain && c.ConfigFault(none, plugins(spec), false) == "": // one without such a line has the listener only if it is configured
			line(none, "none")
		}
	}
	return out
}

// tlsFaults says what of the spec does not go with tls, or not without it.
func tlsFaults(c *v1alpha1.WorkloadCluster) (faults []string) {
	spec := c.Spec.TLS
	if spec != nil && (spec.SecretRef.Name == CertificateSecretName(c.Name) || spec.CASecretRef != nil && spec.CASecretRef.Name == CertificateSecretName(c.Name)) {
		faults = append(faults, fmt.Sprintf("tls: Secret %s is Warren's own copy: reference the Secret that you manage", CertificateSecretName(c.Name)))
	}
	for _, line := range c.Spec.Config {
		if fault := tlsLineFault(spec, line.Key); fault != "" {
			faults = append(faults, "config: "+fault)
		}
	}
	return faults
}

// tlsLineFault says why a line of rabbitmq.conf does not go with spec.tls, or with its absence.
func tlsLineFault(spec *v1alpha1.TLSSpec, key string) string {
	plugin, rest, _ := strings.Cut(key, ".")
	switch {
	case !slices.Contains([]string{"management", "prometheus"}, plugin):
	case spec == nil && strings.HasPrefix(rest, "ssl."):
		return key + " would close the non-TLS port that Warren uses to reach the nodes: configure tls as well"
	case spec != nil && spec.Required && strings.HasPrefix(rest, "tcp."):
		return fmt.Sprintf("%s would open a port without TLS, and tls.required is true: use %s.ssl%s", key, plugin, strings.TrimPrefix(rest, "tcp"))
	}
	return ""
}
