package cli

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
)

func TestConvertCommand(t *testing.T) {
	const cluster = "{apiVersion: rabbitmq.com/v1beta1, kind: RabbitmqCluster, metadata: {name: mq}, spec: {image: 'rabbitmq:%s'}}"
	version := func(v string) string { return strings.Replace(cluster, "%s", v, 1) }
	for _, c := range []struct {
		name, stdin, args string
		code              int
		out, log          string
	}{
		{"file", "", "../convert/testdata/operator.yaml", 0, "kind: QueuePolicy", "Not carried over"},
		{"verbose", version("4.1"), "- -v", 0, "kind: ClusterSplit", "Carried over"},
		{"list", "{kind: List, items: [" + version("4.1") + "]}", "-", 0, "name: mq-warren", ""},
		{"blocker", version("3.9"), "-", 1, "kind: WorkloadCluster", "RabbitMQ 3.9 is not supported"},
		{"rabbitmq.conf", "\ufeff# a\r\n\r\nheartbeat = 30\r\n", "-", 0, "key: heartbeat", ""},
		{"additional rabbitmq.conf", "heartbeat = 17", "../convert/testdata/bitnami.yaml -", 0, `value: "17"`, ""},
		{"helm get values", "USER-SUPPLIED VALUES:\nreplicaCount: 3\n", "- --chart bitnami", 0, "replicas: 3", ""},
		{"default values", "USER-SUPPLIED VALUES:\nnull\n", "- --chart cloudpirates", 0, "replicas: 1", ""},
		{"no input", "", "", 2, "", "name a file"},
		{"empty", "# nothing\n", "-", 2, "", "standard input is empty"},
		{"missing file", "", "absent.yaml", 2, "", "absent.yaml"},
		{"unknown flag", "", "--colour", 2, "", "--colour"},
		{"syntax", "a: b\n  c: hunter2\n", "-", 2, "", "line 2"},
		{"password read as an alias", "password: *hunter2\n", "-", 2, "", "put quotes around values"},
		{"code fence", "```yaml\na: b\n```\n", "-", 2, "", "code fence"},
		{"Flux", "", "../convert/testdata/kinds/flux.yaml", 0, "size: 25Gi", ""},
		{"values key", "{replicaCount: 3, rabbitmq: {replicaCount: 5}}", "- --chart bitnami --values-key .", 0, "replicas: 3", ""},
		{"absent values key", "replicaCount: 3", "- --values-key broker", 2, "", "no map of values"},
		{"template that begins with an action", "{{- if .Values.on }}\nkind: RabbitmqCluster\n{{- end }}\n", "-", 2, "", "it is a template"},
		{"template", "password: {{ hunter2 }}\n", "-", 2, "", "render it first"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var out, log bytes.Buffer
			command := rootCommand()
			command.SetIn(strings.NewReader(c.stdin))
			command.SetOut(&out)
			command.SetErr(&log)
			command.SetArgs(strings.Fields("convert " + c.args))
			err := command.ExecuteContext(t.Context())
			if err != nil {
				log.WriteString(err.Error())
			}
			if codeOf(err) != c.code || !strings.Contains(out.String(), c.out) || !strings.Contains(log.String(), c.log) ||
				(c.code == 2 && out.Len() > 0) || strings.Contains(out.String()+log.String(), "hunter2") {
				t.Errorf("exit code %d, output:\n%s\n%s", codeOf(err), &out, &log)
			}
		})
	}
}

func TestTheConvertedSplitHasRelaysAndNoBlocker(t *testing.T) {
	const export = `{"rabbit_version":"%s","queues":[{"vhost":"/","name":"mail","durable":true,"arguments":{"x-message-ttl":1000}},
		{"vhost":"/","name":"jobs","durable":true,"arguments":{"x-queue-type":"quorum"}}]}`
	const cluster = "{apiVersion: rabbitmq.com/v1beta1, kind: RabbitmqCluster, metadata: {name: mq, namespace: shop}, spec: {image: 'rabbitmq:%s'}}"

	for _, version := range []string{"3.13.7", "4.1.3", "4.3.6"} {
		var manifests, out bytes.Buffer
		command := rootCommand()
		command.SetArgs([]string{"convert", "-"})
		command.SetIn(strings.NewReader(fmt.Sprintf(cluster, version)))
		command.SetOut(&manifests)
		command.SetErr(io.Discard)
		if err := command.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}

		f := files(t, fmt.Sprintf(export, version), manifests.String())
		err := runPlan(t.Context(), planStreams{out: &out, log: io.Discard}, f, time.Now())
		if err != nil || !strings.Contains(out.String(), string(split.UsesRelays)) || strings.Contains(out.String(), string(split.SettingsIgnored)) {
			t.Errorf("%s: %v\n%s", version, err, out.String())
		}
	}
}
