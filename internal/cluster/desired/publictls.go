package desired

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// Entries of the served Secret with the public certificate.
	keyPublicCertificate = "public.crt"
	keyPublicKey         = "public.key"
	// publicPrefix begins the keys of rabbitmq.conf that nodeops.PublicTLS defines.
	publicPrefix = "warren.public_hosts."
	// schemaFolder is the directory of plugins that has their schema.
	schemaFolder = homeFolder + "/.plugins"
)

// publicOptions are the TLS options of the listeners that serve the public certificate, by listener. MQTT, STOMP and streams use those
// of AMQP. Prometheus is scraped by internal names.
var publicOptions = map[string]string{
	"amqps":          "rabbit.ssl_options",
	"management-tls": "rabbitmq_management.ssl_config",
	"web-mqtt-tls":   "rabbitmq_web_mqtt.ssl_config",
	"web-stomp-tls":  "rabbitmq_web_stomp.ssl_config",
}

// publicLines are the lines of rabbitmq.conf for tls.public.
func publicLines(spec v1alpha1.WorkloadClusterSpec) (out []broker.ConfigLine) {
	if spec.TLS == nil || spec.TLS.Public == nil {
		return nil
	}
	var hosts []string
	for _, host := range slices.Sorted(slices.Values(spec.TLS.Public.Hosts)) {
		hosts = append(hosts, string(host))
	}
	for _, l := range openTo(spec, ways{tls: true}, forClients, forManagement) {
		if options := publicOptions[l.name]; options != "" {
			out = append(out, broker.ConfigLine{Key: publicPrefix + options, Value: strings.Join(hosts, ",")})
		}
	}
	return out
}

func hasPublicLines(config string) bool { return strings.Contains(config, "\n"+publicPrefix) }

// servesPublic goes by the files and not by the spec, since a configuration may be rolled back.
func (in Input) servesPublic() bool { return hasPublicLines(in.Configuration.files[keyConfig]) }

// publicSchema continues the script that prepares a node's home directory.
func (in Input) publicSchema() string {
	if !in.servesPublic() {
		return ""
	}
	return nodeops.PublicTLS(schemaFolder, publicPrefix, certificateFolder+"/"+keyPublicCertificate, certificateFolder+"/"+keyPublicKey)
}

// planPublic chooses the public certificate: the named one if it is valid, else the one that the nodes have. With an error there is none
// that covers the hosts.
func (t *TLS) planPublic(c *v1alpha1.WorkloadCluster, named *corev1.Secret, live map[object.Key]object.Object, now time.Time) error {
	served := servedPublic(c, live)
	if c.Spec.TLS == nil || c.Spec.TLS.Public == nil {
		if storesPublicLines(c, live) {
			t.Public = served
		}
		return nil
	}
	spec := c.Spec.TLS.Public
	fresh, err := namedPublic(spec, named, now)
	if err == nil && c.Spec.Paused && served != nil && served.Fingerprint != fresh.Fingerprint {
		err = fmt.Errorf("the new certificate in Secret %s waits until spec.paused is false", fresh.pair)
	}
	if err == nil {
		t.Public = &fresh
		return nil
	}
	t.Public, t.PublicRejected = served, err.Error()
	if served == nil || served.hostFault(spec.Hosts) != nil {
		return err
	}
	return nil
}

func servedPublic(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) *Certificate {
	if secret := certificateSecret(c, live); secret != nil {
		if out, err := readPair(secret, keyPublicCertificate, keyPublicKey); err == nil {
			return &out
		}
	}
	return nil
}

// storesPublicLines reports whether a pod or a rollback may still need the certificate: the ConfigMap keeps their revisions.
func storesPublicLines(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) bool {
	for _, text := range storedConfig(c, nil, live).data {
		if hasPublicLines(text) {
			return true
		}
	}
	return false
}

// namedPublic does not verify the chain: ACME provides no CA certificate, and only clients know which CAs they trust.
func namedPublic(spec *v1alpha1.PublicCertificate, secret *corev1.Secret, now time.Time) (Certificate, error) {
	if secret == nil {
		return Certificate{}, fmt.Errorf("Secret %s of tls.public.secretRef does not exist", spec.SecretRef.Name)
	}
	out, err := readPair(secret, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
	switch {
	case err != nil:
		return out, err
	case now.After(out.own.NotAfter):
		return out, fmt.Errorf("the certificate in Secret %s expired on %s", out.pair, out.own.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(out.own.NotBefore):
		return out, fmt.Errorf("the certificate in Secret %s is not valid before %s", out.pair, out.own.NotBefore.UTC().Format(time.RFC3339))
	}
	return out, out.hostFault(spec.Hosts)
}

func (c Certificate) hostFault(hosts []v1alpha1.DNSName) error {
	for _, host := range hosts {
		if c.own.VerifyHostname(string(host)) != nil {
			return fmt.Errorf("the certificate in Secret %s does not cover %s: add the name to it, or remove it from tls.public.hosts", c.pair, host)
		}
	}
	return nil
}
