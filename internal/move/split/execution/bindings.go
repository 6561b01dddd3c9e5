package execution

import (
	"cmp"
	"maps"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/routes"
)

// BindingName of the Secret by which the applications of a class find their cluster and log in.
func BindingName(s *v1alpha1.ClusterSplit, class string) string {
	return s.Name + "-" + class + "-binding"
}

// Binding is that Secret, by the convention of servicebinding.io. live is the one that they have, nil for none; login is what their own Secret has, of which all is
// taken over; variables are those of the routes, which say where the class is. It is nil when they do not. It belongs to nobody, so that it stays for the applications.
func Binding(s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, live *corev1.Secret, login map[string][]byte, variables map[string]string) (*corev1.Secret, error) {
	username, password := string(login[desired.KeyAdminUser]), string(login[desired.KeyAdminPassword])
	if username == "" || password == "" {
		return nil, &status.Problem{Reason: v1alpha1.ReasonSecretMissing, Message: "Secret " + class.LoginSecretRef.Name + " of class " + class.Name + " has no username and password"}
	}
	prefix := routes.VariablesOf(class.Name)
	hosts := variables[prefix+"_HOSTS"]
	if hosts == "" {
		return nil, nil // nobody knows yet where it is
	}
	at := url.URL{Scheme: "amqp", User: url.UserPassword(username, password), Host: strings.Split(hosts, ",")[0]}
	if at.Port() == "" {
		at.Host += ":5672"
	}
	if variables[prefix+"_TLS"] == "true" || at.Port() == "5671" {
		at.Scheme = "amqps"
	}
	vhost := cmp.Or(string(login["virtual-host"]), "/")
	if len(class.VHosts) == 1 {
		vhost = class.VHosts[0]
	}
	out := &corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, Type: corev1.SecretTypeOpaque, Data: maps.Clone(login),
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: BindingName(s, class.Name), Labels: routesLabels(s)},
	}
	if live != nil {
		out.ResourceVersion = live.ResourceVersion // what is made of an outdated one must not take its place
	}
	for _, other := range []string{"uris", "vhost", "ssl", "tls"} { // by which libraries would go instead
		delete(out.Data, other)
	}
	address := at.String() + "/" + url.PathEscape(vhost)
	for key, value := range map[string]string{
		"type": "rabbitmq", "provider": "rabbitmq", "host": at.Hostname(), "port": at.Port(), "addresses": hosts, "virtual-host": vhost, "uri": address, "connection_string": address,
	} {
		out.Data[key] = []byte(value)
	}
	return out, nil
}

// PlanBinding says how the Secret that is there becomes the one that is wanted. One that somebody else made is left alone.
func PlanBinding(live, wanted *corev1.Secret) (object.Plan, error) {
	switch {
	case wanted == nil:
		return object.Plan{}, nil
	case live != nil && live.Labels[v1alpha1.LabelRoutes] != wanted.Labels[v1alpha1.LabelRoutes]:
		return object.Plan{}, &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: "Secret " + wanted.Name + " exists and was not created for this ClusterSplit"}
	case live != nil && maps.EqualFunc(live.Data, wanted.Data, slices.Equal[[]byte]):
		return object.Plan{}, nil
	}
	return object.Applying(wanted, live)
}
