package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	warrenbench "github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
)

// measureFiles measures the commands whose input is not a broker.
func (b *bench) measureFiles(ctx context.Context) error {
	var failures []error
	for _, command := range []struct {
		name, input, arguments string
		content                func(services int) ([]byte, error)
	}{
		{"convert", "topology objects", "convert FILE", topologyObjects},
		{"bench compare", "long runs", "bench compare FILE FILE", longResult},
		{"bench report", "long runs", "bench report FILE -o PAGE", longResult},
	} {
		if !b.only.MatchString(command.name) {
			continue
		}

		file := filepath.Join(b.dir, "input")
		arguments := strings.NewReplacer("FILE", file, "PAGE", filepath.Join(b.dir, "page.html")).Replace(command.arguments)
		var costs [2]cost
		for size, services := range b.sizes() {
			text, err := command.content(services)
			if err == nil {
				err = os.WriteFile(file, text, 0o600)
			}
			if err == nil {
				costs[size], err = b.measure(ctx, strings.Fields(arguments)...)
			}
			failures = append(failures, err)
		}
		b.add(command.name, command.input, costs)
	}
	return errors.Join(failures...)
}

// longResult has three runs. Those of the larger size take two hours each.
func longResult(services int) ([]byte, error) {
	load := benchtest.Healthy(100)
	load.Seconds = services * 18 / 10
	return warrenbench.EncodeResult(benchtest.Result(warrenbench.Matrix()[0], 3, func(int) benchtest.Load { return load }))
}

const (
	rabbitmqCluster = `apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: old, namespace: shop}
spec: {replicas: 3, image: "rabbitmq:4.1.3-management"}
`
	objectsOfService = `---
apiVersion: rabbitmq.com/v1beta1
kind: Vhost
metadata: {name: vhost#, namespace: shop}
spec: {name: vhost#, rabbitmqClusterReference: {name: old}}
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: {name: policy#, namespace: shop}
spec: {name: policy#, vhost: vhost#, pattern: ^work, applyTo: queues, definition: {max-length: 1000}, rabbitmqClusterReference: {name: old}}
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata: {name: user#, namespace: shop}
spec: {rabbitmqClusterReference: {name: old}}
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata: {name: permission#, namespace: shop}
spec: {vhost: vhost#, userReference: {name: user#}, permissions: {read: ".*", write: ".*"}, rabbitmqClusterReference: {name: old}}
`
)

// topologyObjects has one object for each service.
func topologyObjects(services int) ([]byte, error) {
	text := []byte(rabbitmqCluster)
	for i := range services / strings.Count(objectsOfService, "---") {
		text = append(text, strings.ReplaceAll(objectsOfService, "#", fmt.Sprint(i))...)
	}
	return text, nil
}
