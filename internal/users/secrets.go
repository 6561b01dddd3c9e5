package users

import (
	"bytes"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// LabelTopologyOperator is required by the Messaging Topology Operator on every Secret that it reads.
	LabelTopologyOperator = "rabbitmq.com/topology-operator"
	// maxPassword is the length limit of a password, in bytes.
	maxPassword = 1024

	bindingSuffix, topologySuffix = "-binding", "-topology"
)

// BindingName is the name of the Secret with the login. A generated password is stored there.
func BindingName(u *v1alpha1.WorkloadUser) string { return u.Name + bindingSuffix }

// stem begins the names of the Secrets that have a cluster's address.
func stem(u *v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster) string {
	switch {
	case u.Spec.ClusterRef != nil && !UserIsCopy(u, c):
		return u.Name
	case c.Namespace == u.Namespace:
		return u.Name + "." + c.Name
	}
	return u.Name + "." + c.Name + "." + c.Namespace
}

// PasswordFrom reads the password from the Secret of password.secretRef, which is nil if it does not exist.
func PasswordFrom(ref v1alpha1.PasswordReference, source *corev1.Secret) (string, *status.Problem) {
	fault := func(text string) (string, *status.Problem) {
		return "", &status.Problem{Reason: v1alpha1.ReasonSecretMissing, Message: "Secret " + ref.Name + " of password.secretRef " + text}
	}
	if source == nil {
		return fault("does not exist: create it in this namespace")
	}
	switch password := source.Data[ref.Key]; {
	case len(password) == 0:
		return fault("has no value for the key " + ref.Key + ": add it, or set password.secretRef.key")
	case len(password) > maxPassword:
		return fault(fmt.Sprintf("has a password of more than %d bytes: shorten it", maxPassword))
	case !utf8.Valid(password) || bytes.ContainsFunc(password, unicode.IsControl):
		return fault("has a line break, a control character or invalid UTF-8 in the password: write it as plain text (echo -n)")
	default:
		return string(password), nil
	}
}

// HashFrom reads the hash from the Secret of password.hashSecretRef, which is nil if it does not exist.
func HashFrom(ref v1alpha1.PasswordHashReference, source *corev1.Secret) (string, *status.Problem) {
	fault := func(text string) (string, *status.Problem) {
		return "", &status.Problem{Reason: v1alpha1.ReasonSecretMissing,
			Message: "Secret " + ref.Name + " of password.hashSecretRef " + text}
	}
	if source == nil {
		return fault("does not exist: create it in this namespace")
	}
	switch hash := strings.Join(strings.Fields(string(source.Data[ref.Key])), ""); { // base64 tools wrap lines
	case hash == "":
		return fault("has no value for the key " + ref.Key + ": add it, or set password.hashSecretRef.key or password.none")
	case broker.HashingOf(hash) == "":
		return fault("has no salted SHA-256, SHA-512 or MD5 hash in base64: use password_hash of a definitions export")
	default:
		return hash, nil
	}
}

// Generated returns the published password, or fresh if there is none or the spec requests a rotation.
func Generated(u *v1alpha1.WorkloadUser, binding *corev1.Secret, fresh string) string {
	if binding == nil || len(binding.Data[desired.KeyAdminPassword]) == 0 {
		return fresh
	}
	if rotation := u.Spec.Password.Rotation; rotation != "" && rotation != binding.Annotations[v1alpha1.AnnotationRotation] {
		return fresh
	}
	return string(binding.Data[desired.KeyAdminPassword])
}

// Endpoint is a selected cluster with its administrator's Secret, which has the address once the cluster has been reconciled.
type Endpoint struct {
	Cluster *v1alpha1.WorkloadCluster
	Admin   *corev1.Secret

	// topologyEntry is set by WithTopologyEntry, and bindingEntry by WithBindingEntry.
	topologyEntry, bindingEntry bool
}

// SecretNames lists the Secrets that u publishes.
func SecretNames(u *v1alpha1.WorkloadUser, endpoints []Endpoint) []string {
	names := []string{BindingName(u)}
	for _, e := range endpoints {
		names = append(names, stem(u, e.Cluster)+bindingSuffix)
		names = append(names, topologyNames(u, e, endpoints)...)
	}
	return slices.Compact(names)
}

// SecretPlan holds the writes to Secrets. The Secret of BindingName is written first, so no other has a password that is not stored.
type SecretPlan struct {
	// Writes have no Before if the Secret is to be created.
	Writes []object.Edit
	Delete []object.Object
}

// PlanSecrets compares the Secrets that u publishes with the live ones: those with its label, and those with one of SecretNames.
func PlanSecrets(u *v1alpha1.WorkloadUser, password string, endpoints []Endpoint, live map[string]*corev1.Secret) (SecretPlan, *status.Problem) {
	var plan SecretPlan
	for _, want := range secrets(u, password, endpoints) {
		have := live[want.Name]
		switch {
		case have == nil:
			plan.Writes = append(plan.Writes, object.Edit{After: want})
		case !ownsSecret(u, have):
			return SecretPlan{}, &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: fmt.Sprintf(
				"Secret %s exists and does not belong to this WorkloadUser: delete it, or give the WorkloadUser another name", want.Name)}
		default:
			if after := updated(u, have, want); !equality.Semantic.DeepEqual(have, after) {
				plan.Writes = append(plan.Writes, object.Edit{Before: have, After: after})
			}
		}
	}
	names := SecretNames(u, endpoints)
	for _, name := range slices.Sorted(maps.Keys(live)) {
		// Only names that u could have published: a tool may have copied the labels to a Secret of its own.
		published := name == u.Name+topologySuffix ||
			strings.HasPrefix(name, u.Name+".") && (strings.HasSuffix(name, bindingSuffix) || strings.HasSuffix(name, topologySuffix))
		if published && !slices.Contains(names, name) && ownsSecret(u, live[name]) {
			plan.Delete = append(plan.Delete, live[name])
		}
	}
	return plan, nil
}

// Retained returns the edits that keep the Secrets of a deleted object from the garbage collector. They are needed if Retain was set
// while the Secrets were not being published.
func Retained(u *v1alpha1.WorkloadUser, live map[string]*corev1.Secret) (out []object.Edit) {
	for _, have := range live {
		after := updated(u, have, &corev1.Secret{Data: have.Data})
		if u.Spec.DeletionPolicy == v1alpha1.RetainOnDelete && len(after.OwnerReferences) < len(have.OwnerReferences) {
			out = append(out, object.Edit{Before: have, After: after})
		}
	}
	return out
}

// refersTo ignores the UID, which a restore changes.
func refersTo(owner metav1.OwnerReference, u *v1alpha1.WorkloadUser) bool {
	return owner.Kind == "WorkloadUser" && owner.Name == u.Name && strings.HasPrefix(owner.APIVersion, v1alpha1.GroupVersion.Group+"/")
}

func ownsSecret(u *v1alpha1.WorkloadUser, s *corev1.Secret) bool {
	if owner := metav1.GetControllerOf(s); owner != nil {
		return refersTo(*owner, u)
	}
	return s.Labels[v1alpha1.LabelUser] == u.Name && s.Labels[object.LabelManagedBy] == object.ManagedBy
}

// updated keeps the labels, annotations and owners that others added.
func updated(u *v1alpha1.WorkloadUser, have, want *corev1.Secret) *corev1.Secret {
	out := have.DeepCopy()
	out.Data = want.Data
	for key, value := range want.Labels {
		metav1.SetMetaDataLabel(&out.ObjectMeta, key, value)
	}
	for key, value := range want.Annotations {
		metav1.SetMetaDataAnnotation(&out.ObjectMeta, key, value)
	}
	others := slices.DeleteFunc(out.OwnerReferences, func(owner metav1.OwnerReference) bool { return refersTo(owner, u) })
	out.OwnerReferences = append(others, want.OwnerReferences...)
	return out
}

func secrets(u *v1alpha1.WorkloadUser, password string, endpoints []Endpoint) []*corev1.Secret {
	login := map[string]string{desired.KeyAdminUser: u.Username(), desired.KeyAdminPassword: password}
	userinfo := url.UserPassword(u.Username(), password)
	if !KnowsPassword(u) {
		delete(login, desired.KeyAdminPassword)
		userinfo = nil
	}
	binding := map[string]string{"type": "rabbitmq", "provider": "rabbitmq"}
	if len(u.Spec.VHosts) > 0 {
		binding["virtual-host"] = u.Spec.VHosts[0].Name
	}
	out := []*corev1.Secret{secret(u, BindingName(u), login, binding)}
	hasEntry := slices.ContainsFunc(endpoints, func(e Endpoint) bool { return e.bindingEntry && len(e.Admin.Data["host"]) > 0 })
	for _, e := range endpoints {
		if len(e.Admin.Data["host"]) == 0 {
			continue
		}
		addressed := secret(u, stem(u, e.Cluster)+bindingSuffix, login, binding, e.address(userinfo, binding["virtual-host"]))
		ofClusterRef := addressed.Name == BindingName(u)
		if e.bindingEntry || (ofClusterRef && !hasEntry) {
			out[0] = addressed.DeepCopy()
			out[0].Name = BindingName(u)
		}
		if !ofClusterRef {
			out = append(out, addressed)
		}
		for _, name := range topologyNames(u, e, endpoints) {
			connection := secret(u, name, login, e.management())
			connection.Labels[LabelTopologyOperator] = "true"
			out = append(out, connection)
		}
	}
	if rotation := u.Spec.Password.Rotation; rotation != "" {
		out[0].Annotations = map[string]string{v1alpha1.AnnotationRotation: rotation}
	}
	return out
}

// address copies the keys of the administrator's Secret that hold no credentials, and adds the URI of a login.
func (e Endpoint) address(login *url.Userinfo, vhost string) map[string]string {
	out := map[string]string{}
	for key, value := range e.Admin.Data {
		if key == "host" || key == "port" || key == desired.KeyCA || strings.HasSuffix(key, "-port") {
			out[key] = string(value)
		}
	}
	at := url.URL{Scheme: "amqp", User: login, Host: out["host"] + ":" + out["port"]}
	if out["port"] == strconv.Itoa(desired.PortAMQPS) {
		at.Scheme = "amqps"
	}
	uri := at.String()
	if vhost != "" {
		uri += "/" + url.PathEscape(vhost)
	}
	out["uri"], out[desired.KeyConnectionString] = uri, uri
	return out
}

// management is the address of the management API, as the operator itself uses it.
func (e Endpoint) management() map[string]string {
	ca := e.Admin.Data[desired.KeyCA]
	out := map[string]string{"uri": desired.ManagementURL(e.Cluster.Namespace, e.Cluster.Name, len(ca) > 0)}
	for _, line := range e.Cluster.Spec.Config {
		if line.Key == "management.path_prefix" {
			out["uri"] += "/" + strings.Trim(line.Value, "/")
		}
	}
	if len(ca) > 0 {
		out[desired.KeyCA] = string(ca)
	}
	return out
}

func secret(u *v1alpha1.WorkloadUser, name string, parts ...map[string]string) *corev1.Secret {
	out := &corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"},
		ObjectMeta: metav1.ObjectMeta{Namespace: u.Namespace, Name: name, Labels: map[string]string{
			object.LabelManagedBy: object.ManagedBy, v1alpha1.LabelUser: u.Name,
		}},
		Type: corev1.SecretTypeOpaque,
		Data: map[string][]byte{},
	}
	if u.Spec.DeletionPolicy != v1alpha1.RetainOnDelete {
		out.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: "WorkloadUser", Name: u.Name, UID: u.UID, Controller: new(true),
		}}
	}
	for _, part := range parts {
		for key, value := range part {
			out.Data[key] = []byte(value)
		}
	}
	return out
}
