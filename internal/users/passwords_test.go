package users

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func byHash(in *Input) {
	in.Object.Spec.Password.HashSecretRef, in.Password, in.Hash = &v1alpha1.PasswordHashReference{Name: "hash"}, "", in.Have.Hash
}

func noPassword(in *Input) { in.Object.Spec.Password.None, in.Password = true, "" }
func noHash(in *Input)     { in.Have.Hash = "" }

func TestUsersWithoutAKnownPassword(t *testing.T) {
	otherHashing := func(in *Input) { in.Have.Hashing = "rabbit_password_hashing_sha512" }
	for name, c := range map[string]struct {
		namespace string
		edits     []edit
		writes    bool
		conflict  string
	}{
		"the same hash":                       {"team", []edit{byHash}, false, ""},
		"another hash":                        {"team", []edit{byHash, noHash}, true, ""},
		"the same hash, checked differently":  {"team", []edit{byHash, otherHashing}, true, ""},
		"no password":                         {"team", []edit{noPassword, noHash}, false, ""},
		"a password that was added":           {"team", []edit{noPassword}, true, ""},
		"an equal user is adopted":            {"mq", []edit{noPassword, noHash, unmarked}, true, ""},
		"one with a password is not":          {"mq", []edit{noPassword, unmarked}, true, v1alpha1.ReasonForeignUser},
		"nor one of another namespace":        {"team", []edit{noPassword, noHash, unmarked, adopt}, true, v1alpha1.ReasonForeignUser},
		"nor by hash, from another namespace": {"team", []edit{byHash, unmarked, adopt}, true, v1alpha1.ReasonForeignUser},
	} {
		in := edited(c.namespace, c.edits)
		actions := PlanOf(in).Actions
		if (len(actions) > 0) != c.writes || (c.writes && actions[0].Verb != broker.PutUserHash) || reasonOf(Conflict(in)) != c.conflict {
			t.Errorf("%s: %+v, %v", name, actions, Conflict(in))
		}
	}
}

func TestHashFromRejectsWhatIsNoHash(t *testing.T) {
	ref, valid := v1alpha1.PasswordHashReference{Name: "hash", Key: "k"}, salted(make([]byte, 64))
	wrapped := valid[:76] + "\n" + valid[76:] + "\n"
	for value, want := range map[string]string{wrapped: valid, "": "", "hunter2": "", salted(make([]byte, 20)): ""} {
		got, problem := HashFrom(ref, &corev1.Secret{Data: map[string][]byte{"k": []byte(value)}})
		if got != want || (problem == nil) != (want != "") || (problem != nil && value != "" && strings.Contains(problem.Message, value)) {
			t.Errorf("%q gives %q and %v", value, got, problem)
		}
	}
	if _, problem := HashFrom(ref, nil); reasonOf(problem) != v1alpha1.ReasonSecretMissing {
		t.Errorf("without the Secret: %v", problem)
	}
}

func TestSecretsOfAUserWithoutAKnownPassword(t *testing.T) {
	in := edited("mq", []edit{noPassword})
	admin := &corev1.Secret{Data: map[string][]byte{"host": []byte("runtime"), "port": []byte("5671")}}
	data := secrets(in.Object, "", []Endpoint{{Cluster: in.Cluster, Admin: admin}})[0].Data
	if _, has := data["password"]; has || string(data["uri"]) != "amqps://runtime:5671/a%2Fb" || string(data["username"]) != "shop" {
		t.Errorf("the Secret has %q", data)
	}
}

func TestAListedVHostOverridesAllVHosts(t *testing.T) {
	in := settled("team")
	in.Object.Spec.AllVHosts = &v1alpha1.UserAllVHosts{Permissions: v1alpha1.UserPermissions{Write: "^w"}}
	if actions := PlanOf(in).Actions; len(actions) != 1 || actions[0].Permission != (broker.Permission{VHost: "/", Write: "^w"}) {
		t.Errorf("%+v", actions)
	}
	if !in.OnlyNewVHosts(PlanOf(in).Actions) {
		t.Error("a new vhost counts as drift")
	}
	if otherRead(&in); in.OnlyNewVHosts(PlanOf(in).Actions) {
		t.Error("a changed permission does not count as drift")
	}
}
