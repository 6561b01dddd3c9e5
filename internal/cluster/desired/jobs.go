package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Action is what only RabbitMQ's command line can do: one Job, whose name follows from what it does.
type Action struct {
	// Name begins the Job's name, as "forget".
	Name string
	// Commands are run one after the other, up to the first that fails. Each must be harmless when it is repeated.
	Commands [][]string
	// Password gives the commands a file with the administrator's password, as of this version of its Secret; "" gives none.
	Password string
}

const (
	// componentAction marks pods of Jobs: no Service selects them.
	componentAction = "action"
	// actionSeconds bound a Job, the start of its pod included.
	actionSeconds = 300
	// commandSeconds is the least that each command gets: some actions have one for each node.
	commandSeconds = 30
	// actionKeptSeconds is how long an ended Job stays for a look.
	actionKeptSeconds = 600
	actionTries       = 2
)

// ActionLabels pick the Jobs of a cluster's actions, and their pods.
func ActionLabels(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: cluster, labelComponent: componentAction}
}

// ActionName is the name of an action's Job.
func ActionName(cluster string, action Action) string {
	sum := sha256.Sum256([]byte(action.script() + action.Password))
	return cluster + "-" + action.Name + "-" + hex.EncodeToString(sum[:5])
}

// script quotes every word: names of users may hold anything. It does not use shell.Command, because its text enters the name of the
// Job: with other quotes, an upgrade of the operator would run each action again.
func (a Action) script() string {
	var b strings.Builder
	for _, command := range a.Commands {
		for i, word := range command {
			if i > 0 {
				b.WriteByte(' ')
			}
			b.WriteString("'" + strings.ReplaceAll(word, "'", `'\''`) + "'")
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// ActionJob runs an action with the image, the cookie and the tolerations of the cluster's own pods. Its pod is named by the nodes'
// Service, because Erlang wants a long name to speak to nodes that have one.
func ActionJob(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, action Action) *batchv1.Job {
	labels := with(c.Spec.Pod.Labels, with(c.Spec.Jobs.Labels, labels(c)))
	labels[labelComponent] = componentAction
	tries, seconds, kept := int32(actionTries), int64(max(actionSeconds, commandSeconds*len(action.Commands))), int32(actionKeptSeconds)
	return &batchv1.Job{
		TypeMeta: metav1.TypeMeta{APIVersion: batchv1.SchemeGroupVersion.String(), Kind: "Job"},
		ObjectMeta: metav1.ObjectMeta{
			Name: ActionName(c.Name, action), Namespace: c.Namespace, Labels: labels,
			OwnerReferences: []metav1.OwnerReference{ownerReference(c)},
		},
		Spec: batchv1.JobSpec{
			BackoffLimit: &tries, ActiveDeadlineSeconds: &seconds, TTLSecondsAfterFinished: &kept,
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels, Annotations: jobAnnotations(c.Spec)},
				Spec:       actionPod(c, set, action),
			},
		},
	}
}

// jobAnnotations leave out those of the broker pods that name a container or a volume, since a Job has neither and would be rejected.
func jobAnnotations(spec v1alpha1.WorkloadClusterSpec) map[string]string {
	inherited := maps.Clone(spec.Pod.Annotations)
	maps.DeleteFunc(inherited, func(key, _ string) bool {
		return strings.HasPrefix(key, "vault.hashicorp.com/") || strings.HasPrefix(key, "container.apparmor.security.beta.kubernetes.io/")
	})
	return with(inherited, spec.Jobs.Annotations)
}

// passwordFolder is where an action has the administrator's password.
const passwordFolder = "/run/secrets/admin"

// withPassword gives the pod of an action the administrator's password as a file: it is in no argument and no variable.
func withPassword(c *v1alpha1.WorkloadCluster, pod corev1.PodSpec) corev1.PodSpec {
	const name = "admin"
	mode := secretMode(c)
	pod.Containers[0].VolumeMounts = append(pod.Containers[0].VolumeMounts, corev1.VolumeMount{Name: name, MountPath: passwordFolder, ReadOnly: true})
	pod.Volumes = append(pod.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
		SecretName: AdminSecretName(c.Name), DefaultMode: &mode, Items: []corev1.KeyToPath{{Key: KeyAdminPassword, Path: KeyAdminPassword}},
	}}})
	return pod
}

// SetLogin has the nodes take the credentials of the administrator's Secret, whatever they know of them. It asks no password of the
// broker: whoever has the cookie is one of its nodes. version is that of the Secret.
func SetLogin(through, username, version string) Action {
	return Action{Name: "login", Password: version, Commands: [][]string{
		{"sh", "-c", nodeops.SetLogin, "sh", through, username, passwordFolder + "/" + KeyAdminPassword},
		{"rabbitmqctl", "-n", through, "set_user_tags", username, broker.Administrator},
		{"rabbitmqctl", "-n", through, "set_permissions", "-p", "/", username, ".*", ".*", ".*"},
	}}
}

func actionPod(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, action Action) corev1.PodSpec {
	of := set.Spec.Template.Spec
	no := false
	ownerOnly := secretMode(c)
	speech := distributionOf(of)
	preparation := nodeops.JobCookie(cookieFolder+"/"+KeyErlangCookie, homeFolder) + speech.writeFiles() + speech.resolves() +
		nodeops.AwaitNetwork(NodesServiceName(c.Name)+"."+c.Namespace, portEpmd, speech.ipv6)
	own := corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
	pod := corev1.PodSpec{
		ServiceAccountName: accountName(c.Name), AutomountServiceAccountToken: &no, EnableServiceLinks: &no,
		Subdomain: NodesServiceName(c.Name), RestartPolicy: corev1.RestartPolicyNever,
		ImagePullSecrets: of.ImagePullSecrets, Tolerations: of.Tolerations, PriorityClassName: of.PriorityClassName,
		NodeSelector:    of.NodeSelector,
		SecurityContext: podSecurity(c),
		Containers: []corev1.Container{{
			Name: "action", Image: ImageOf(of.Containers),
			Command: []string{"/bin/sh", "-ec", preparation + "\n" + withoutReferences(action.script())},
			Env: append([]corev1.EnvVar{
				{Name: "HOME", Value: homeFolder},
				{Name: envResolver, Value: resolverFile},
				{Name: "RABBITMQ_USE_LONGNAME", Value: "true"},
				{Name: "LC_ALL", Value: "C.UTF-8"}, // or names and passwords beyond ASCII are read as others
			}, append(speech.variables(), speech.resolver()...)...),
			Resources: corev1.ResourceRequirements{
				Requests: corev1.ResourceList{
					corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("128Mi"),
					corev1.ResourceEphemeralStorage: resource.MustParse(JobStorage),
				},
				Limits: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("512Mi")},
			},
			SecurityContext:          containerSecurity(),
			TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
			VolumeMounts: []corev1.VolumeMount{
				{Name: volumeHome, MountPath: homeFolder},
				{Name: volumeTemporary, MountPath: "/tmp"},
				{Name: volumeCookie, MountPath: cookieFolder, ReadOnly: true},
			},
		}},
		Volumes: []corev1.Volume{
			{Name: volumeHome, VolumeSource: own},
			{Name: volumeTemporary, VolumeSource: own},
			{Name: volumeCookie, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
				SecretName: CookieSecretName(c.Name), DefaultMode: &ownerOnly,
			}}},
		},
	}
	if speech.tls {
		pod.Containers[0].VolumeMounts = append(pod.Containers[0].VolumeMounts, certificateMount())
		pod.Volumes = append(pod.Volumes, certificateVolume(c.Name))
	}
	if action.Password != "" {
		return withPassword(c, pod)
	}
	return pod
}

// Forget has the others forget a node that has stopped for ever.
func Forget(through, node string) Action {
	return Action{Name: "forget", Commands: [][]string{{"rabbitmqctl", "-n", through, "forget_cluster_node", node}}}
}

// Leave has a node leave its cluster while it runs, if no queue has come to it. Of two nodes the one that stays could not forget the other
// afterwards: it has no majority, and up to 4.2 it would pause. What RabbitMQ coordinates streams with is a cluster of its own, from which no command
// removes a node that runs, and which may take a node back until it has stopped: so one expression removes and stops it.
func Leave(through, node string) Action {
	return Action{Name: "leave", Commands: [][]string{{"/bin/sh", "-ec", nodeops.Leave, node, through}}}
}

// Replica is a member of a quorum queue or stream that comes to a node or leaves it.
type Replica = nodeops.Replica

// MoveReplicas adds members of streams, or removes them. RabbitMQ elects the next leader among a majority of those that are left, whether they have everything yet or
// not. So one goes only when all others have what the leader had when it was asked first; else the action fails, and is to be tried again.
func MoveReplicas(through string, replicas []Replica) Action {
	return moving("replicas", through, nodeops.MoveReplicas(replicas))
}

// MoveMembers adds members of quorum queues, or removes them. A member is removed only when the others are voters and have the leader's log;
// otherwise the action fails and has to be retried. One expression handles all queues, because each rabbitmq-queues command starts an Erlang VM.
func MoveMembers(through string, members []Replica) Action {
	return moving("members", through, nodeops.MoveMembers(members))
}

func moving(name, through, expression string) Action {
	return Action{Name: name, Commands: [][]string{{"/bin/sh", "-ec", nodeops.RunMoves, through, expression}}}
}

// Leader is a member of a quorum queue that is to lead it.
type Leader = nodeops.Leader

// Lead has queues led by other members. RabbitMQ's commands only balance all queues at once, so this asks for what they do for each.
func Lead(through string, leaders []Leader) Action {
	return Action{Name: "leaders", Commands: [][]string{{"rabbitmqctl", "-n", through, "eval", nodeops.Lead(leaders)}}}
}

// Join has a node that formed a cluster of its own join that of another one, if it holds no queue. Its clients go first, and what came
// meanwhile keeps it from being reset: then it stays in maintenance mode, in which no Service selects it.
// With redeclare, the classic queues that it had in that cluster are declared again.
func Join(through, node string, redeclare bool) Action {
	return Action{Name: "join", Commands: [][]string{{"/bin/sh", "-ec", nodeops.Join(redeclare), node, through}}}
}

// JobEnd says when a Job ended, and whether it failed; no time while it runs.
func JobEnd(job *batchv1.Job) (at time.Time, failed bool) {
	for _, c := range job.Status.Conditions {
		if c.Status == corev1.ConditionTrue && (c.Type == batchv1.JobComplete || c.Type == batchv1.JobFailed) {
			return c.LastTransitionTime.Time, c.Type == batchv1.JobFailed
		}
	}
	return time.Time{}, false
}

// SetNodes is the change of the StatefulSet by which the node with the highest index stops, or the next one starts.
func SetNodes(c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, nodes int) []object.Edit {
	if set == nil || !metav1.IsControlledBy(set, c) {
		return nil
	}
	after, n := set.DeepCopy(), int32(nodes)
	after.Spec.Replicas = &n
	return []object.Edit{{Before: set, After: after}}
}
