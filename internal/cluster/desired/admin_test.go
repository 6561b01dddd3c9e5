package desired

import (
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func loginSecret(username, password string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "vault"}, Data: map[string][]byte{KeyAdminUser: []byte(username), KeyAdminPassword: []byte(password)}}
}

func TestSourceOf(t *testing.T) {
	for _, c := range []struct {
		name   string
		secret *corev1.Secret
		fault  string
	}{
		{"whole", loginSecret("ops", `a #b 'c' ö`), ""},
		{"absent", nil, "does not exist"},
		{"without a user", loginSecret("", "x"), "has no username"},
		{"without a password", loginSecret("ops", ""), "has no password"},
		{"written by echo", loginSecret("ops", "x\n"), "line break or another control character in password"},
		{"a space at the end", loginSecret("ops", "x "), "trailing whitespace in password"},
		{"no text", loginSecret("ops", "\xff"), "in password"},
		{"an option of the command line", loginSecret("-n", "x"), "starts with a dash"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := SourceOf("vault", c.secret)
			if (got.Fault == "") != (c.fault == "") || !strings.Contains(got.Fault, c.fault) {
				t.Errorf("fault %q, want %q", got.Fault, c.fault)
			}
			if c.fault == "" && (got.Login != Login{"ops", `a #b 'c' ö`}) {
				t.Errorf("%+v", got.Login)
			}
		})
	}
}

// Every node reads default_user.conf at every start, so nothing may stand there that rabbitmq.conf reads as something else.
func TestTheFirstAdministrator(t *testing.T) {
	fresh := Secrets{ErlangCookie: "cookie", Admin: Login{AdminUser, "fresh"}}
	for source, want := range map[Login]Login{
		{"ops", "plain+/=-_.~@1"}: {"ops", "plain+/=-_.~@1"},
		{"ops", "a # comment"}:    {"ops", "fresh"},
		{"ops", "encrypted:AA"}:   {"ops", "fresh"},
		{"o p s", "plain"}:        {AdminUser, "fresh"},
	} {
		c := read(t, "minimal")
		c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "vault"}}
		identity := Identity{Source: &AdminSource{Login: source}}
		got, missing := identity.CarryOver(c, fresh)
		if missing != "" || got.Admin != want {
			t.Errorf("%+v begins with %+v (%s), want %+v", source, got.Admin, missing, want)
		}
		in := input(t, c)
		in.Secrets = got
		identity.Admin = adminSecret(in)
		before := string(identity.Admin.Data[keyDefaultUser])
		if next := identity.WantedLogin(c, "x"); (next == nil) != (source == want) || next != nil && *next != source {
			t.Errorf("%+v is followed by %+v", want, next)
		}
		settled := SettleLogin(identity.Admin, source).After.(*corev1.Secret)
		if conf := string(settled.Data[keyDefaultUser]); conf != before {
			t.Errorf("default_user.conf becomes %q", conf)
		}
		identity.Admin = settled
		in.Secrets, _ = identity.CarryOver(c, fresh)
		if again := adminSecret(in); !maps.EqualFunc(again.Data, settled.Data, func(a, b []byte) bool { return string(a) == string(b) }) {
			t.Errorf("applied anew, the Secret is another one: %q, want %q", again.Data, settled.Data)
		}
	}
}

func TestARotationInSteps(t *testing.T) {
	c := read(t, "minimal")
	in := input(t, c)
	identity := Identity{Admin: adminSecret(in)}
	theirs, leaving := Identity{Admin: loginSecret("a", "b")}, identity
	leaving.Leaving = true
	if !identity.MayChangeAdmin(c) || theirs.MayChangeAdmin(c) || leaving.MayChangeAdmin(c) || (Identity{}).MayChangeAdmin(c) {
		t.Error("a Secret of somebody else's may be changed, or the cluster's own may not")
	}
	if identity.WantedLogin(c, "new") != nil || identity.NextLogin() != nil {
		t.Fatal("something is wanted of a cluster at rest")
	}
	c.Spec.Admin = &v1alpha1.AdminSpec{Rotation: "1"}
	wanted := identity.WantedLogin(c, "new")
	if wanted == nil || *wanted != (Login{AdminUser, "new"}) {
		t.Fatalf("wanted is %+v", wanted)
	}
	at := identity.Admin
	identity.Admin = StageLogin(c, at, *wanted).After.(*corev1.Secret)
	if next := identity.NextLogin(); next == nil || *next != *wanted || identity.Login() != in.Secrets.Admin || identity.WantedLogin(c, "newer") != nil {
		t.Errorf("staged: %+v follows %+v", next, identity.Login())
	}
	dropped := Identity{Admin: DropLogin(identity.Admin).After.(*corev1.Secret)}
	if dropped.NextLogin() != nil || dropped.WantedLogin(c, "newer") == nil {
		t.Error("what was dropped is not wanted any more")
	}
	identity.Admin = SettleLogin(identity.Admin, *wanted).After.(*corev1.Secret)
	if identity.Login() != *wanted || identity.NextLogin() != nil || identity.WantedLogin(c, "newer") != nil {
		t.Errorf("settled: %+v", identity.Admin.Data)
	}
	if got := string(identity.Admin.Data[KeyConnectionString]); got != "amqp://warren:new@runtime.messaging.svc:5672/" {
		t.Errorf("connection_string is %q", got)
	}
	if string(at.Data[KeyAdminPassword]) != in.Secrets.Admin.Password {
		t.Error("the object that was read has changed")
	}
	secrets, _ := identity.CarryOver(c, Secrets{})
	if secrets.Rotation != "1" {
		t.Error("the rotation would be forgotten when the objects are applied")
	}
}

// Whoever changes users by other ways leaves these alone.
func TestAdministrators(t *testing.T) {
	c := read(t, "minimal")
	identity := Identity{}
	if got := identity.Administrators(); !slices.Equal(got, []string{AdminUser}) {
		t.Errorf("%q", got)
	}
	identity.Admin = StageLogin(c, loginSecret("ops", "x"), Login{"robot", "y"}).After.(*corev1.Secret)
	if got := identity.Administrators(); !slices.Equal(got, []string{"ops", "robot"}) {
		t.Errorf("%q", got)
	}
}

func TestThePasswordOfAnActionIsAFile(t *testing.T) {
	c := read(t, "minimal")
	in := input(t, c)
	job := ActionJob(c, set(t, Build(in)), SetLogin("rabbit@a", "it's me", "17"))
	pod := job.Spec.Template.Spec
	if text := asJSON(t, job); strings.Contains(text, in.Secrets.Admin.Password) || !strings.Contains(pod.Containers[0].Command[2], `'it'\''s me' '/run/secrets/admin/password'`) {
		t.Errorf("%s", text)
	}
	last := pod.Volumes[len(pod.Volumes)-1]
	if last.Secret == nil || last.Secret.SecretName != "runtime-admin" || len(last.Secret.Items) != 1 {
		t.Errorf("the password comes from %+v", last)
	}
	other := ActionJob(c, set(t, Build(in)), SetLogin("rabbit@a", "it's me", "18"))
	if other.Name == job.Name {
		t.Error("another version of the Secret makes no Job of its own")
	}
	if forget := ActionJob(c, set(t, Build(in)), Forget("a", "b")).Spec.Template.Spec; len(forget.Volumes) != len(pod.Volumes)-1 {
		t.Error("other actions have the password too")
	}
}
