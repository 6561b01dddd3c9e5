// Package topic runs applications that share a topic exchange as pods, for the demo and the end-to-end tests. Each knows one broker
// address. Their logs show which confirmed messages were consumed.
package topic

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/test/cluster"
)

// Program is the directory of the applications' binary.
const Program = "./test/topic/application"

const patience = 3 * time.Minute

// Queue is a classic queue and its binding key. The only wildcard that the accounting understands is a final #.
type Queue struct{ Name, Binding string }

// Application is one pod.
type Application struct {
	// Name of the pod, and Host of the broker.
	Name, Host string
	// Keys that it publishes with, ten times a second each.
	Keys []string
	// Queues that it consumes.
	Queues []Queue
}

// Applications share an exchange and a login.
type Applications struct {
	Cluster                          *cluster.Cluster
	Namespace, Exchange, LoginSecret string
	All                              []Application
}

// Declare creates the exchange, the queues and the bindings on a cluster, so that a split can be planned before the applications start.
func (a Applications) Declare(ctx context.Context, r *cluster.Rabbit) error {
	connection, err := r.AMQP(ctx)
	if err != nil {
		return err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	err = channel.ExchangeDeclare(a.Exchange, amqp.ExchangeTopic, true, false, false, false, nil)
	for _, application := range a.All {
		for _, q := range application.Queues {
			_, declaring := channel.QueueDeclare(q.Name, true, false, false, false, amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeClassic})
			err = errors.Join(err, declaring, channel.QueueBind(q.Name, q.Binding, a.Exchange, false, nil))
		}
	}
	return err
}

// Start replaces the pods of an earlier run with new ones of an image of Program, and waits until messages flow.
func (a Applications) Start(ctx context.Context, image string) error {
	remove := []string{"delete", "pods", "--namespace", a.Namespace, "--ignore-not-found"}
	for _, application := range a.All {
		remove = append(remove, application.Name)
	}
	if _, err := a.Cluster.Kubectl(ctx, remove...); err != nil {
		return err
	}
	for _, application := range a.All {
		if err := a.Cluster.Client.Create(ctx, a.pod(application, image)); err != nil {
			return err
		}
	}
	_, err := a.Account(ctx)
	return err
}

// pod is never restarted, so that its log is complete and a crash cannot pass for a reconnect.
func (a Applications) pod(application Application, image string) *corev1.Pod {
	var queues []string
	for _, q := range application.Queues {
		queues = append(queues, q.Name+"="+q.Binding)
	}
	login := func(key string) *corev1.EnvVarSource {
		secret := corev1.LocalObjectReference{Name: a.LoginSecret}
		return &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: secret, Key: key}}
	}
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: a.Namespace, Name: application.Name}, Spec: corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever, AutomountServiceAccountToken: new(false),
		Containers: []corev1.Container{{
			Name: "application", Image: image,
			Env: []corev1.EnvVar{
				{Name: "HOST", Value: application.Host}, {Name: "USERNAME", ValueFrom: login("username")},
				{Name: "PASSWORD", ValueFrom: login("password")}, {Name: "EXCHANGE", Value: a.Exchange},
				{Name: "KEYS", Value: strings.Join(application.Keys, " ")}, {Name: "QUEUES", Value: strings.Join(queues, " ")},
			},
			SecurityContext: &corev1.SecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(65532)), AllowPrivilegeEscalation: new(false),
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
		}},
	}}
}

// Account waits until every application has had another message confirmed, and then until all messages that were confirmed by then
// have been consumed from each queue that is bound to their key. It fails if one is lost, or if an application has ended. The
// applications keep running.
func (a Applications) Account(ctx context.Context) ([]Report, error) {
	var before, until []podLog
	err := cluster.Wait(ctx, patience, func(ctx context.Context) (missing string, err error) {
		if until, err = a.logs(ctx); err != nil {
			return "", err
		}
		if before == nil {
			before = until
		}
		for i, l := range until {
			if len(l.confirmed) <= len(before[i].confirmed) {
				return fmt.Sprintf("%s gets no confirms; its last error is %s", a.All[i].Name, l.lastError), nil
			}
		}
		return "", nil
	})
	if err != nil {
		return nil, err
	}
	var reports []Report
	err = cluster.Wait(ctx, patience, func(ctx context.Context) (string, error) {
		now, err := a.logs(ctx)
		if err != nil {
			return "", err
		}
		reports = report(a.All, until, now)
		return lost(reports), nil
	})
	return reports, err
}

func (a Applications) logs(ctx context.Context) ([]podLog, error) {
	var logs []podLog
	for _, application := range a.All {
		var pod corev1.Pod
		if err := a.Cluster.Client.Get(ctx, client.ObjectKey{Namespace: a.Namespace, Name: application.Name}, &pod); err != nil {
			return nil, err
		}
		if pod.Status.Phase != corev1.PodRunning {
			return nil, fmt.Errorf("pod %s is %s", pod.Name, pod.Status.Phase)
		}
		text, err := a.Cluster.Clientset.CoreV1().Pods(a.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{}).DoRaw(ctx)
		if err != nil {
			return nil, err
		}
		l := parse(string(text))
		l.restarts = pod.Status.ContainerStatuses[0].RestartCount
		logs = append(logs, l)
	}
	return logs, nil
}
