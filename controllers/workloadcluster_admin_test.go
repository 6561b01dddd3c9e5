//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// adminOf is the administrator as the cluster's Secret has it.
func adminOf(t *testing.T, c *v1alpha1.WorkloadCluster) (secret *corev1.Secret, username, password string) {
	t.Helper()
	secret = &corev1.Secret{}
	must(t, get(t, c.Namespace, desired.AdminSecretName(c.Name), secret))
	return secret, string(secret.Data[desired.KeyAdminUser]), string(secret.Data[desired.KeyAdminPassword])
}

// settled: Secret and broker agree on credentials other than those of before, which the broker refuses, and nothing is on its way.
func settled(t *testing.T, c *v1alpha1.WorkloadCluster, server *brokertest.Server, formerUser, formerPassword string) error {
	t.Helper()
	secret, username, password := adminOf(t, c)
	switch {
	case username == formerUser && password == formerPassword:
		return errors.New("the credentials are those of before")
	case !server.Accepts(username, password):
		return errors.New("the broker refuses what the Secret has")
	case server.Accepts(formerUser, formerPassword):
		return errors.New("the broker still accepts the credentials of before")
	case !strings.Contains(string(secret.Data["default_user.conf"]), password) || !strings.Contains(string(secret.Data["connection_string"]), password):
		return errors.New("other keys of the Secret have another password")
	}
	for key := range secret.Data {
		if strings.HasPrefix(key, "next-") {
			return fmt.Errorf("key %s is left", key)
		}
	}
	if err := ready(t, c); err != nil {
		return err
	}
	return conditionIs(c.Status.Conditions, v1alpha1.ConditionCredentialsInForce, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
}

// D4, D5: wherever Warren is killed while it changes the password, broker and Secret find together again, and no pod restarts. A
// QueuePolicy that comes in the worst moment, between the two, is applied.
func TestPasswordRotationWhereverWarrenIsKilled(t *testing.T) {
	t.Parallel()
	isLogin := func(r brokertest.Request) bool {
		return r.Method == http.MethodPut && strings.HasPrefix(r.Path, "/api/users/")
	}
	for name, stop := range map[string]struct {
		// write to the Secret that does not come through, from the first one or from when the broker was told.
		fromTheFirst, afterTheBroker bool
		// request in which the broker is cut off.
		cut func(brokertest.Request) bool
	}{
		"never":                                 {},
		"before anything is written down":       {fromTheFirst: true},
		"before the broker is told":             {cut: isLogin},
		"before the Secret has the new one":     {afterTheBroker: true},
		"before Warren knows what became of it": {cut: func(r brokertest.Request) bool { return r.Path == "/api/whoami" }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newCluster(newNamespace(t), "runtime", "4.3")
			server := startCluster(t, c, brokertest.V4)
			_, username, former := adminOf(t, c)
			server.SetCredentials(username, former)
			set := &appsv1.StatefulSet{}
			must(t, get(t, c.Namespace, c.Name, set))
			generation := set.Generation
			if stop.fromTheFirst {
				writes.refuse("patch", "Secret", c.Namespace)
			}
			reached := make(chan struct{}, 100)
			server.Observe(func(r brokertest.Request) {
				if isLogin(r) && stop.afterTheBroker {
					writes.refuse("patch", "Secret", c.Namespace)
				}
				if stop.cut != nil && stop.cut(r) {
					server.Unavailable(true)
				}
				if isLogin(r) || stop.cut != nil && stop.cut(r) {
					reached <- struct{}{}
				}
			})
			edit(t, c, func() { c.Spec.Admin = &v1alpha1.AdminSpec{Rotation: "2026-12"} })
			if !stop.fromTheFirst {
				<-reached
			}
			if stop.afterTheBroker {
				p := newPolicy(c, "in-between")
				must(t, kube.Create(t.Context(), p))
				eventually(t, "a policy is applied with the credentials that are to follow", func() error {
					if len(server.Policies("/")) == 0 {
						return errors.New("no policy")
					}
					return nil
				})
			}
			server.Observe(nil)
			server.Unavailable(false)
			writes.allow(c.Namespace)
			eventually(t, "the new password is in force", func() error { return settled(t, c, server, username, former) })
			must(t, get(t, c.Namespace, c.Name, set))
			if set.Generation != generation {
				t.Error("the pods' template changed")
			}
			_, _, password := adminOf(t, c)
			sent := len(writes.of(c.Namespace))
			throughout(t, "it stays, and nothing more is to follow", func() error {
				if _, _, now := adminOf(t, c); now != password {
					return errors.New("another one")
				}
				if all := writes.of(c.Namespace)[sent:]; slices.Contains(all, "patch *v1.Secret") {
					return fmt.Errorf("%v", all)
				}
				return nil
			})
		})
	}
}

// An administrator of somebody else's Secret: nothing is made before it is there, each change of it comes to the broker, and it is
// never written.
func TestAdminOfAnotherSecret(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "vault"}}
	})
	must(t, kube.Create(t.Context(), c))
	missing := func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonSecretMissing)
	}
	eventually(t, "the missing Secret is reported", missing)
	if made := names(children(t, c)); len(made) > 0 {
		t.Errorf("made before the Secret is there: %v", made)
	}
	vault := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "vault"}, Data: map[string][]byte{"username": []byte("ops")}}
	must(t, kube.Create(t.Context(), vault))
	throughout(t, "half a Secret is none", missing)
	write := func(username, password string) {
		t.Helper()
		edit(t, vault, func() { vault.Data = map[string][]byte{"username": []byte(username), "password": []byte(password)} })
	}
	write("ops", "first")
	server := brokertest.New(t, brokertest.V4)
	server.SetCredentials("ops", "first")
	server.AddVHost("orders")
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	if _, username, password := adminOf(t, c); username != "ops" || password != "first" {
		t.Errorf("the first boot makes %s", username)
	}
	write("ops", "second")
	eventually(t, "another password is in force", func() error { return settled(t, c, server, "ops", "first") })
	write("robot", "third")
	eventually(t, "another user is the administrator", func() error { return settled(t, c, server, "ops", "second") })
	if !server.MayEnter("robot", "orders") {
		t.Error("the new administrator may not enter a vhost")
	}
	version := vault.ResourceVersion
	must(t, kube.Delete(t.Context(), vault))
	eventually(t, "a Secret that is gone is reported", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionCredentialsInForce, metav1.ConditionFalse, v1alpha1.ReasonSecretMissing)
	})
	if !server.Accepts("robot", "third") || vault.ResourceVersion != version {
		t.Error("what was in force is so no more, or the Secret was written")
	}
	edit(t, c, func() { c.Spec.Admin = nil })
	eventually(t, "the cluster keeps the administrator when spec.admin goes", func() error { return ready(t, c) })
}

// D5: when the broker refuses what the Secret has, a Job sets it through a node. The password is in no argument.
func TestALostPasswordIsSetThroughANode(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	secret, username, password := adminOf(t, c)
	server.SetCredentials(username, "somebody changed it")
	job := batchv1.Job{}
	jobIs := func(password string) {
		t.Helper()
		eventually(t, "a Job is made", func() error {
			var jobs batchv1.JobList
			must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
			if len(jobs.Items) != 1 {
				return fmt.Errorf("%d Jobs", len(jobs.Items))
			}
			job = jobs.Items[0]
			must(t, get(t, c.Namespace, c.Name, c))
			return conditionIs(c.Status.Conditions, v1alpha1.ConditionBrokerReachable, metav1.ConditionFalse, v1alpha1.ReasonAuthFailed)
		})
		text := job.String()
		if strings.Contains(text, password) || !strings.Contains(text, "change_password") {
			t.Errorf("the Job has the password in it, or does not set it: %s", text)
		}
	}
	end := func() {
		t.Helper()
		now := metav1.Now()
		edit(t, &job, func() {})
		job.Status = batchv1.JobStatus{StartTime: &now, CompletionTime: &now, Succeeded: 1, Conditions: []batchv1.JobCondition{
			{Type: batchv1.JobSuccessCriteriaMet, Status: corev1.ConditionTrue, LastTransitionTime: now},
			{Type: batchv1.JobComplete, Status: corev1.ConditionTrue, LastTransitionTime: now},
		}}
		must(t, kube.Status().Update(t.Context(), &job))
	}
	jobIs(password)
	server.SetCredentials(username, password)
	end()
	eventually(t, "the cluster is ready again", func() error { return ready(t, c) })
	must(t, kube.Delete(t.Context(), &job, client.PropagationPolicy(metav1.DeletePropagationBackground)))

	must(t, kube.Delete(t.Context(), secret)) // with the only copy of the password
	eventually(t, "a new one is made", func() error { return get(t, c.Namespace, secret.Name, secret) })
	_, username, anew := adminOf(t, c)
	if anew == password || anew == "" {
		t.Fatal("the password is not a new one")
	}
	jobIs(anew)
	server.SetCredentials(username, anew)
	end()
	eventually(t, "the cluster is ready with the new one", func() error { return ready(t, c) })
}
