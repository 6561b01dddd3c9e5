package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

// SyncVolumes flushes the volumes of the nodes to disk. Each id has a Job of its own.
func SyncVolumes(nodes []string, id string) Action {
	return Action{Name: "sync", Commands: [][]string{{"rabbitmqctl", "-n", nodes[0], "eval", nodeops.Sync(nodes, dataFolder)}, {"true", id}}}
}

// ElectLeaders lets the first two of three restored nodes boot, and waits until their queues have leaders.
func ElectLeaders(c *v1alpha1.WorkloadCluster) Action {
	return Action{Name: "elect", Commands: [][]string{{"/bin/sh", "-ec", nodeops.WhenUp, NodeAt(c, 0), nodeops.Elect, string(c.UID)}}}
}

// Unlink removes the links of splits and migrations from a restored cluster.
func Unlink(c *v1alpha1.WorkloadCluster) Action {
	return Action{Name: "unlink", Commands: [][]string{{"rabbitmqctl", "-n", NodeAt(c, 0), "eval", nodeops.Unlink}, {"true", string(c.UID)}}}
}

// Removal is a user or a policy to delete.
type Removal = nodeops.Removal

// The kinds of removals.
const (
	RemoveUser           = nodeops.RemoveUser
	RemovePolicy         = nodeops.RemovePolicy
	RemoveOperatorPolicy = nodeops.RemoveOperatorPolicy
)

// ActionRemove is the name of the actions of RemoveRevived.
const ActionRemove = "remove"

// RemoveRevived deletes users and policies from a restored cluster, in as many Jobs as their names need. The termination
// message of each is the result for Removal.KeptIn.
func RemoveRevived(c *v1alpha1.WorkloadCluster, removals []Removal) (out []Action) {
	for _, expression := range nodeops.Remove(removals) {
		commands := [][]string{{"sh", "-ec", nodeops.RunComparison, NodeAt(c, 0), expression, string(c.UID)}}
		out = append(out, Action{Name: ActionRemove, Commands: commands})
	}
	return out
}

// NodeAt is the name of the RabbitMQ node in the pod with an index.
func NodeAt(c *v1alpha1.WorkloadCluster, index int) string {
	return NodeName(c.Namespace, c.Name, PodAt(c, index))
}

// Isolated is the input for a cluster that is being restored. Only its first nodes run. They have no shovel or federation plugin, so no
// link starts, and the client Service has no endpoints, so neither applications nor the links of other clusters connect. Afterwards the
// nodes enable the plugins without a restart.
func Isolated(in Input, nodes int32) Input {
	links := func(name string) bool {
		return strings.Contains(name, "shovel") || strings.Contains(name, "federation")
	}
	c := in.Cluster.DeepCopy()
	c.Spec.Plugins, c.Spec.UncheckedPlugins = slices.DeleteFunc(c.Spec.Plugins, links), slices.DeleteFunc(c.Spec.UncheckedPlugins, links)
	in.Cluster, in.Nodes, in.isolated = c, &nodes, true
	return in
}

// RestoredClaim is the claim of a node as its StatefulSet would create it, without a data source yet.
func RestoredClaim(c *v1alpha1.WorkloadCluster, index int) *corev1.PersistentVolumeClaim {
	claim := dataClaim(Input{Cluster: c})
	claim.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "PersistentVolumeClaim"}
	claim.Namespace, claim.Name = c.Namespace, ClaimName(c, int32(index))
	return &claim
}

// keyRotation holds the annotation of the administrator's Secret in a backup.
const keyRotation = "rotation"

// Saved returns the values of the two Secrets that a restore needs; nil if one of them is missing.
func (i Identity) Saved() map[string][]byte {
	cookie, login := value(i.Cookie, KeyErlangCookie), i.Login()
	if cookie == "" || login.Password == "" {
		return nil
	}
	return map[string][]byte{
		KeyErlangCookie: []byte(cookie), KeyAdminUser: []byte(login.Username), KeyAdminPassword: []byte(login.Password),
		keyDefaultUser: []byte(value(i.Admin, keyDefaultUser)), keyRotation: []byte(i.Admin.Annotations[v1alpha1.AnnotationRotation]),
	}
}

// Restored returns those of the two Secrets that the cluster lacks, from the result of Saved. Existing Secrets stay: any cookie suits the
// volumes, and the operator sets the administrator's password in the broker if it differs.
func (i Identity) Restored(c *v1alpha1.WorkloadCluster, saved map[string][]byte) (out []*corev1.Secret) {
	restored := func(name string, keys ...string) *corev1.Secret {
		text := map[string]string{}
		for _, key := range keys {
			text[key] = string(saved[key])
		}
		return secret(metav1.ObjectMeta{Namespace: c.Namespace, Name: name, Labels: claimLabels(c)}, text)
	}
	if i.Cookie == nil {
		out = append(out, restored(CookieSecretName(c.Name), KeyErlangCookie))
	}
	if i.Admin == nil {
		admin := restored(AdminSecretName(c.Name), KeyAdminUser, KeyAdminPassword, keyDefaultUser)
		if rotation := string(saved[keyRotation]); rotation != "" {
			admin.Annotations = map[string]string{v1alpha1.AnnotationRotation: rotation}
		}
		out = append(out, admin)
	}
	return out
}
