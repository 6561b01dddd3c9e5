package desired

import (
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// The administrator's Secret has the credentials that are in force. Those that are to follow stand beside them, under keys of their own,
// until the broker has taken them: killed at any moment, Warren finds one of the two that the broker accepts, and goes on from there.
const (
	keyNextUser     = "next-username"
	keyNextPassword = "next-password"
)

// AdminSource is a Secret that somebody else keeps, with the administrator's credentials.
type AdminSource struct {
	Login Login
	// Fault says why there are none.
	Fault string
}

// SourceOf reads them from the Secret of that name; nil is one that does not exist.
func SourceOf(name string, secret *corev1.Secret) *AdminSource {
	fault := func(text string) *AdminSource {
		return &AdminSource{Fault: "Secret " + name + " of admin.secretRef " + text}
	}
	if secret == nil {
		return fault("does not exist")
	}
	login := Login{Username: value(secret, KeyAdminUser), Password: value(secret, KeyAdminPassword)}
	for key, text := range map[string]string{KeyAdminUser: login.Username, KeyAdminPassword: login.Password} {
		switch {
		case text == "":
			return fault("has no " + key + ": it needs username and password")
		case !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl):
			return fault("has a line break or another control character in " + key + ": remove it (echo -n)")
		case strings.TrimSpace(text) != text: // RabbitMQ's command line would drop it
			return fault("has leading or trailing whitespace in " + key + ": remove it")
		}
	}
	if strings.HasPrefix(login.Username, "-") {
		return fault("has a username that starts with a dash, which RabbitMQ's CLI tools read as an option")
	}
	return &AdminSource{Login: login}
}

// literal are texts that rabbitmq.conf of every version takes for what they are.
var literal = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._~/+=@-]*$`)

func (l Login) writable() bool {
	return literal.MatchString(l.Username) && literal.MatchString(l.Password)
}

// first is the administrator whom the first boot makes. What rabbitmq.conf cannot hold is brought to the broker after that.
func (s *AdminSource) first(fresh Login) Login {
	switch {
	case s != nil && s.Login.writable():
		return s.Login
	case s != nil && literal.MatchString(s.Login.Username):
		fresh.Username = s.Login.Username
	}
	return fresh
}

// MayChangeAdmin tells whether there is a Secret of the administrator, of this cluster and not of somebody else or of an earlier one.
func (i Identity) MayChangeAdmin(c *v1alpha1.WorkloadCluster) bool {
	return i.Admin != nil && !i.Leaving && !fromEarlier(c, i.Admin) && taken(c, i.Admin) == ""
}

// NextLogin is what is to follow the administrator's credentials; nil when nothing is on its way.
func (i Identity) NextLogin() *Login {
	next := Login{Username: value(i.Admin, keyNextUser), Password: value(i.Admin, keyNextPassword)}
	if next.Username == "" || next.Password == "" {
		return nil
	}
	return &next
}

// Administrators are the users as whom Warren works or is about to. Nothing but a change of the administrator's credentials may change them.
func (i Identity) Administrators() []string {
	names := []string{i.Login().Username}
	if next := i.NextLogin(); next != nil && next.Username != names[0] {
		names = append(names, next.Username)
	}
	return names
}

// WantedLogin is what the spec wants instead of the administrator's credentials; nil when it wants nothing else. fresh is a new random
// password.
func (i Identity) WantedLogin(c *v1alpha1.WorkloadCluster, fresh string) *Login {
	now, spec := i.Login(), c.Spec.Admin
	switch {
	case spec == nil || i.Admin == nil:
	case i.Source != nil:
		if i.Source.Fault == "" && i.Source.Login != now {
			return &i.Source.Login
		}
	case spec.Rotation != "" && spec.Rotation != i.Admin.Annotations[v1alpha1.AnnotationRotation]:
		return &Login{Username: now.Username, Password: fresh}
	}
	return nil
}

// StageLogin is the change of the administrator's Secret that writes down what is to follow, and for which rotation.
func StageLogin(c *v1alpha1.WorkloadCluster, secret *corev1.Secret, next Login) object.Edit {
	after := secret.DeepCopy()
	after.Data[keyNextUser], after.Data[keyNextPassword] = []byte(next.Username), []byte(next.Password)
	if spec := c.Spec.Admin; spec != nil && spec.Rotation != "" {
		after.Annotations = with(after.Annotations, map[string]string{v1alpha1.AnnotationRotation: spec.Rotation})
	}
	return object.Edit{Before: secret, After: after}
}

// DropLogin takes back what was to follow.
func DropLogin(secret *corev1.Secret) object.Edit {
	after := secret.DeepCopy()
	delete(after.Data, keyNextUser)
	delete(after.Data, keyNextPassword)
	delete(after.Annotations, v1alpha1.AnnotationRotation)
	return object.Edit{Before: secret, After: after}
}

// SettleLogin is the change by which what was to follow is in force. It is one write, so that nobody reads half of it.
func SettleLogin(secret *corev1.Secret, login Login) object.Edit {
	after := secret.DeepCopy()
	delete(after.Data, keyNextUser)
	delete(after.Data, keyNextPassword)
	if address, err := url.Parse(value(secret, KeyConnectionString)); err == nil && address.Host != "" {
		for key, text := range credentialsOf(login, *address, value(secret, keyDefaultUser)) {
			after.Data[key] = []byte(text)
		}
	} else { // the rest follows from these two when the objects are applied
		after.Data[KeyAdminUser], after.Data[KeyAdminPassword] = []byte(login.Username), []byte(login.Password)
	}
	return object.Edit{Before: secret, After: after}
}
