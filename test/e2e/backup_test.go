//go:build e2e && (!suite || suite_backup_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/cluster"
)

// controlAttempts limits the backups without sync. Such a backup is complete if the kernel writes the dirty pages back before the
// snapshots, which it does whenever memory reclaim meets them. Snapshots that contain the page cache lose nothing in any attempt.
const controlAttempts = 8

// TestBackupsAreRestored backs up three nodes under confirmed traffic, deletes them with their volumes, and restores them. The first
// round also has links, the second restores from copies of the backup's objects, and the third kills the operator. A last round
// without sync has to lose messages, or the snapshots would prove nothing.
func TestBackupsAreRestored(t *testing.T) {
	if !*long || !k.Snapshots {
		t.Skip("takes many minutes: make backup-long")
	}
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-backup-" + version[:1]
			shareMachine(t, namespace)
			b := &backupRun{T: t, version: version, rabbit: k.Rabbit(namespace, "orders")}
			createAll(t, b.cluster("", true))
			waitCluster(t, namespace, b.rabbit.Name)
			b.declare()
			for round := 1; round <= *rounds; round++ {
				if lost := b.round(round); len(lost) > 0 {
					t.Fatalf("round %d: %s", round, strings.Join(lost, "; "))
				}
				b.wantMembersAlike()
			}
			var lost []string
			for n := *rounds + 1; n <= *rounds+controlAttempts && len(lost) == 0; n++ {
				b.disableSync()
				lost = b.round(-n)
			}
			if t.Logf("without sync: %s", strings.Join(lost, "; ")); len(lost) == 0 {
				t.Error("no message was lost without sync, so the snapshots contain the page cache")
			}
		})
	}
}

// backupRun is one cluster through all its restores.
type backupRun struct {
	*testing.T
	version string
	rabbit  *cluster.Rabbit
	ledgers []*queueLedger
}

func (b *backupRun) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (b *backupRun) cluster(from string, links bool) *v1alpha1.WorkloadCluster {
	c := single(b.rabbit.Namespace, b.rabbit.Name, b.version)
	c.Spec.Replicas, c.Spec.Storage.ClassName = new(int32(3)), "block"
	if from != "" {
		c.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: from}
	}
	if links {
		c.Spec.Plugins = []string{"rabbitmq_shovel", "rabbitmq_federation"}
	}
	return c
}

// declare creates three queues of each type, whose leaders RabbitMQ spreads over the nodes. On 3.10, three more are mirrored.
func (b *backupRun) declare() {
	kinds := []string{"quorum", "classic", "stream"}
	if b.version == "3.10" {
		kinds = append(kinds, "mirrored")
		b.must(b.rabbit.Call(b.Context(), http.MethodPut, "policies/%2F/ha-two", json.RawMessage(
			`{"pattern": "^mirrored", "definition": {"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"}}`), nil))
	}
	for _, kind := range kinds {
		for i := range 3 {
			name := fmt.Sprintf("%s.%d", kind, i)
			b.must(b.rabbit.Declare(b.Context(), strings.Replace(kind, "mirrored", "classic", 1), name))
			b.ledgers = append(b.ledgers, &queueLedger{queue: name, stream: kind == "stream", open: map[int]bool{}})
		}
	}
}

// round backs up, deletes and restores the cluster, and describes the promised messages that are missing. A round without sync has a
// negative number.
func (b *backupRun) round(n int) (lost []string) {
	began, name, kill := time.Now(), fmt.Sprint("round-", max(n, -n)), n == 3 && b.version == "4.3"
	var peer *linkPeer
	if n == 1 {
		peer = b.addLinks()
	}
	b.backUp(name, kill)
	b.destroy()
	if peer != nil {
		peer.connections.Store(0)
	}
	if n == 2 {
		b.keepOnlyCopies(name)
	}
	restoring := time.Now()
	b.restore(b.cluster(name, peer != nil), kill)
	took, promised := time.Since(restoring), 0
	for _, l := range b.ledgers {
		promised += len(l.promised)
		if missing, err := l.verify(b.Context(), b.rabbit); err != nil {
			lost = append(lost, fmt.Sprintf("%s cannot be read: %v", l.queue, err))
		} else if missing > 0 {
			lost = append(lost, fmt.Sprintf("%s lacks %d of %d messages", l.queue, missing, len(l.promised)))
		}
	}
	if peer != nil {
		b.wantNoLinks(peer)
	}
	b.Logf("%s: %d promised messages, %d queues with losses; the restore took %.0f s, the round %.0f s", name, promised, len(lost),
		took.Seconds(), time.Since(began).Seconds())
	return lost
}

// backUp takes a backup under traffic, and fixes what each ledger promises.
func (b *backupRun) backUp(name string, kill bool) {
	for _, l := range b.ledgers {
		defer l.start(b.Context(), b.rabbit)()
	}
	eventually(b.T, 3*time.Minute, "traffic flows", func(context.Context) (string, error) {
		for _, l := range b.ledgers {
			if waits := l.flowing(); waits != "" {
				return waits, nil
			}
		}
		return "", nil
	})
	for _, l := range b.ledgers {
		l.promise()
	}
	object := &v1alpha1.WorkloadBackup{ObjectMeta: metav1.ObjectMeta{Namespace: b.rabbit.Namespace, Name: name}}
	object.Spec.ClusterRef.Name = b.rabbit.Name
	createAll(b.T, object)
	eventually(b.T, patience, "the backup is Ready", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
		switch phase := object.Status.Phase; {
		case phase == v1alpha1.BackupFailed:
			b.Fatal(readiness(object, object.Status.Conditions))
		case phase == v1alpha1.BackupSnapshotting && kill:
			killWarren(b.T)
			kill = false
		}
		return readiness(object, object.Status.Conditions), err
	})
	for _, l := range b.ledgers {
		l.withdrawAcknowledged()
	}
}

// destroy deletes the cluster with its volumes and Secrets, without a graceful stop.
func (b *backupRun) destroy() {
	deleteCluster(b.T, b.cluster("", false))
	eventually(b.T, patience, "the cluster has left nothing", func(ctx context.Context) (string, error) {
		err := k.Client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(b.rabbit.Namespace), client.GracePeriodSeconds(1))
		if err != nil {
			return "", err
		}
		left, err := objects(ctx, b.rabbit.Namespace, b.rabbit.Name)
		return strings.Join(names(left), ", "), err
	})
}

func (b *backupRun) restore(c *v1alpha1.WorkloadCluster, kill bool) {
	createAll(b.T, c)
	last := ""
	eventually(b.T, patience, "the restored cluster is Ready", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(c), c)
		if kill && c.Status.Restore != nil {
			killWarren(b.T)
			kill = false
		}
		missing := readiness(c, c.Status.Conditions)
		if missing != last && os.Getenv("KEEP") == "1" {
			b.Log(time.Now().Format(time.TimeOnly), missing)
		}
		last = missing
		return missing, err
	})
}

// keepOnlyCopies deletes a WorkloadBackup with its objects, and imports its Secret and snapshots as into another Kubernetes cluster.
func (b *backupRun) keepOnlyCopies(name string) {
	ctx, at := b.Context(), func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: b.rabbit.Namespace, Name: name}
	}
	secret := &corev1.Secret{ObjectMeta: at(backup.SecretName(name))}
	b.must(k.Client.Get(ctx, client.ObjectKeyFromObject(secret), secret))
	copies := []client.Object{&corev1.Secret{ObjectMeta: at(secret.Name), Data: secret.Data}}
	for i := range 3 {
		snapshot, content := &snapshotv1.VolumeSnapshot{ObjectMeta: at(backup.SnapshotName(name, i))}, &snapshotv1.VolumeSnapshotContent{}
		b.must(k.Client.Get(ctx, client.ObjectKeyFromObject(snapshot), snapshot))
		b.must(k.Client.Get(ctx, client.ObjectKey{Name: *snapshot.Status.BoundVolumeSnapshotContentName}, content))
		kubectlIn(b.T, b.rabbit.Namespace, "patch", "volumesnapshotcontent", content.Name, "--type=merge",
			"-p", `{"spec":{"deletionPolicy":"Retain"}}`)
		imported := "imported-" + content.Name
		spec := snapshotv1.VolumeSnapshotContentSpec{
			Driver: content.Spec.Driver, DeletionPolicy: snapshotv1.VolumeSnapshotContentDelete,
			Source:            snapshotv1.VolumeSnapshotContentSource{SnapshotHandle: content.Status.SnapshotHandle},
			VolumeSnapshotRef: corev1.ObjectReference{Namespace: snapshot.Namespace, Name: snapshot.Name},
		}
		copies = append(copies, &snapshotv1.VolumeSnapshotContent{ObjectMeta: metav1.ObjectMeta{Name: imported}, Spec: spec})
		copies = append(copies, &snapshotv1.VolumeSnapshot{ObjectMeta: at(snapshot.Name), Spec: snapshotv1.VolumeSnapshotSpec{
			Source: snapshotv1.VolumeSnapshotSource{VolumeSnapshotContentName: &imported},
		}})
	}
	kubectlIn(b.T, b.rabbit.Namespace, "delete", "wlb", name)
	for _, object := range copies {
		eventually(b.T, 2*time.Minute, object.GetName()+" is deleted with its backup", func(ctx context.Context) (string, error) {
			return "", k.Client.Create(ctx, object)
		})
	}
}

// wantMembersAlike finds a member of a quorum queue that has diverged: it keeps messages that the others have delivered.
func (b *backupRun) wantMembersAlike() {
	const counts = `[{Name, Counts} || Q <- rabbit_amqqueue:list_local_quorum_queues(), {Name, _} <- [amqqueue:get_pid(Q)],
		Counts <- [lists:usort([element(2, element(2, rpc:call(N, ra, local_query, [{Name, N}, {rabbit_fifo, query_messages_total, []}])))
		|| N <- [node() | nodes()]])], length(Counts) > 1].`
	eventually(b.T, 2*time.Minute, "the members of each quorum queue have the same messages", func(ctx context.Context) (string, error) {
		said, err := k.Exec(ctx, b.rabbit.Namespace, b.rabbit.Name+"-0", desired.ContainerName, "rabbitmqctl", "-q", "eval", counts)
		if strings.TrimSpace(said) != "[]" {
			return "their counts differ: " + said, err
		}
		return "", err
	})
}

// disableSync puts a program named sync that does nothing first into the PATH of each node. It flushes the volumes first: the
// kernel writes a file back 30 seconds after its first change, which should be one of the next round. It flushes no other file
// system, because the pods share their kernel with the other version's backup without sync.
func (b *backupRun) disableSync() {
	const replace = `[{ok, true}] = lists:usort(erpc:multicall([node() | nodes()], os, putenv, ["PATH", "/tmp:" ++ os:getenv("PATH")])).`
	commands := [][]string{{"sh", "-ec", "sync -f /var/lib/rabbitmq/mnesia; ln -s /bin/true /tmp/sync"}}
	for i := 2; i >= 0; i-- {
		if i == 0 {
			commands = append(commands, []string{"rabbitmqctl", "eval", replace})
		}
		for _, command := range commands {
			_, err := k.Exec(b.Context(), b.rabbit.Namespace, desired.PodName(b.rabbit.Name, i), desired.ContainerName, command...)
			b.must(err)
		}
	}
}

// linkPeer stands for another cluster. It counts the connections of links, and closes them.
type linkPeer struct{ connections atomic.Int64 }

// The names of a relay's link and marker, and of the shovel that empties a relay into its outbox.
const (
	relayPrefix = "warren-0123456789ab-0123456789abcdef-relay-"
	relayLink   = relayPrefix + "aaaaaa-bbbbbb"
	relayIntake = relayPrefix + "aaaaaa-aaaaaa"
	relayMarker = relayPrefix + "durable"
)

// addLinks gives the cluster the parts of a split's links, and waits until they connect.
func (b *backupRun) addLinks() *linkPeer {
	server, err := url.Parse(k.Config.Host) // the address of this machine on the cluster's bridge
	b.must(err)
	listener, err := net.Listen("tcp", net.JoinHostPort(server.Hostname(), "0"))
	b.must(err)
	b.Cleanup(func() { listener.Close() })
	peer := &linkPeer{}
	go func() {
		for connection, err := listener.Accept(); err == nil; connection, err = listener.Accept() {
			peer.connections.Add(1)
			connection.Close()
		}
	}()
	type fields = map[string]any
	uri := "amqp://" + listener.Addr().String()
	shovel := func(from string) fields {
		return fields{"value": fields{"src-uri": from, "src-queue": "relay", "dest-uri": "amqp://", "dest-queue": "home"}}
	}
	for _, put := range []struct {
		path string
		body fields
	}{
		{"users/" + relayLink, fields{"password": "link", "tags": ""}},
		{"exchanges/%2F/" + relayMarker, fields{"type": "fanout", "durable": true, "internal": true}},
		{"exchanges/%2F/federated", fields{"type": "fanout", "durable": true}},
		{"parameters/shovel/%2F/" + relayLink, shovel(uri)},
		{"parameters/shovel/%2F/" + relayIntake, shovel("amqp://")},
		{"parameters/shovel/%2F/own", shovel("amqp://")},
		{"parameters/federation-upstream/%2F/" + relayLink, fields{"value": fields{"uri": uri}}},
		{"policies/%2F/federated", fields{"pattern": "^federated$", "definition": fields{"federation-upstream": relayLink}}},
	} {
		b.must(b.rabbit.Call(b.Context(), http.MethodPut, put.path, put.body, nil))
	}
	eventually(b.T, time.Minute, "the links connect", func(context.Context) (string, error) {
		if n := peer.connections.Load(); n < 2 {
			return fmt.Sprint(n, " connections"), nil
		}
		return "", nil
	})
	return peer
}

// wantNoLinks checks that no link of the restored cluster has connected, and that only the shovels within it are left.
func (b *backupRun) wantNoLinks(peer *linkPeer) {
	var left []string
	for _, path := range []string{"parameters", "users", "exchanges"} {
		var all []struct{ Name string }
		b.must(b.rabbit.Call(b.Context(), http.MethodGet, path, nil, &all))
		for _, one := range all {
			if strings.HasPrefix(one.Name, relayPrefix) || one.Name == "own" {
				left = append(left, one.Name)
			}
		}
	}
	if len(left) != 2 || !mentions(strings.Join(left, " "), relayIntake, "own") {
		b.Errorf("the restored cluster has %v, want only its two local shovels", left)
	}
	eventually(b.T, 2*time.Minute, "the local shovels run", func(ctx context.Context) (string, error) {
		var relay struct{ Consumers int }
		if err := b.rabbit.Call(ctx, http.MethodGet, "queues/%2F/relay", nil, &relay); err != nil || relay.Consumers == 2 {
			return "", err
		}
		return fmt.Sprint(relay.Consumers, " consumers"), nil
	})
	if n := peer.connections.Load(); n > 0 {
		b.Errorf("the links of the restored cluster have connected %d times", n)
	}
	waitSays(b.T, b.rabbit, v1alpha1.ConditionRestored, "True "+v1alpha1.ReasonLinksHeld)
}
