package desired

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Keys of the Secrets. Those of the administrator's are the ones that the service-binding convention and RabbitMQ's own operator use.
const (
	KeyErlangCookie  = ".erlang.cookie"
	KeyAdminUser     = "username"
	KeyAdminPassword = "password"
	// KeyConnectionString is the address with both.
	KeyConnectionString = "connection_string"

	keyDefaultUser = "default_user.conf"
)

func cookieSecret(in Input) *corev1.Secret {
	return secret(keptMeta(in, CookieSecretName(in.Cluster.Name)), map[string]string{
		KeyErlangCookie: in.Secrets.ErlangCookie,
	})
}

func adminSecret(in Input) *corev1.Secret {
	host, scheme, port, management := ClientHost(in.Cluster.Namespace, in.Cluster.Name), "amqp", PortAMQP, PortManagement
	if !in.ways().plain {
		scheme, port, management = "amqps", PortAMQPS, PortManagementTLS
	}
	address := url.URL{Scheme: scheme, Host: fmt.Sprintf("%s:%d", host, port), Path: "/"}
	if settings, _ := effectiveSettings(in.Cluster, in.Sourced); cmp.Or(settings["default_vhost"], "/") != "/" {
		// RabbitMQ then creates no vhost "/".
		address.Path = "/" + settings["default_vhost"]
		address.RawPath = "/" + url.PathEscape(settings["default_vhost"])
	}
	data := map[string]string{
		"type":            "rabbitmq",
		"provider":        "rabbitmq",
		"host":            host,
		"port":            strconv.Itoa(port),
		"management-port": strconv.Itoa(management),
	}
	for _, l := range openTo(in.Cluster.Spec, ways{plain: scheme == "amqp", tls: scheme == "amqps"}, forClients) {
		if len(l.plugins) > 0 { // mqtt-port, web-stomp-port, with TLS or without as the others
			data[l.protocol()+"-port"] = strconv.Itoa(int(l.port))
		}
	}
	if authorities := in.TLS.authorities(); authorities != nil && in.ways().tls {
		data[KeyCA] = string(authorities)
	}
	maps.Copy(data, credentialsOf(in.Secrets.Admin, address, in.Secrets.FirstBoot))
	metadata := keptMeta(in, AdminSecretName(in.Cluster.Name))
	if in.Secrets.Rotation != "" {
		metadata.Annotations = map[string]string{v1alpha1.AnnotationRotation: in.Secrets.Rotation}
	}
	return secret(metadata, data)
}

// credentialsOf are the keys of the administrator's Secret that change with the password. What nodes without data begin with stays as it
// was where rabbitmq.conf cannot hold the new ones: every node reads it at every start, and would not come up.
func credentialsOf(login Login, address url.URL, firstBoot string) map[string]string {
	address.User = url.UserPassword(login.Username, login.Password)
	if login.writable() {
		firstBoot = fmt.Sprintf("default_user = %s\ndefault_pass = %s\n", login.Username, login.Password)
	}
	return map[string]string{
		KeyAdminUser:        login.Username,
		KeyAdminPassword:    login.Password,
		KeyConnectionString: address.String(),
		keyDefaultUser:      firstBoot,
	}
}

func secret(m metav1.ObjectMeta, text map[string]string) *corev1.Secret {
	data := make(map[string][]byte, len(text))
	for key, value := range text {
		data[key] = []byte(value)
	}
	return &corev1.Secret{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: m,
		Type:       corev1.SecretTypeOpaque,
		Data:       data,
	}
}
