package observe

import (
	"context"
	"io"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
)

// logLines are as many of the last lines as a node writes about why it does not start: the cause precedes 300 lines of crash reports.
const logLines = 600

// LogsFrom reads logs from the API server.
func LogsFrom(config *rest.Config) (func(ctx context.Context, namespace, pod, container string) (string, error), error) {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	lines, most := int64(logLines), int64(256<<10)
	return func(ctx context.Context, namespace, pod, container string) (string, error) {
		stream, err := client.CoreV1().Pods(namespace).GetLogs(pod, &corev1.PodLogOptions{
			Container: container, Previous: true, TailLines: &lines, LimitBytes: &most,
		}).Stream(ctx)
		if err != nil {
			return "", err
		}
		defer func() { _ = stream.Close() }()
		text, err := io.ReadAll(stream)
		return string(text), err
	}, nil
}
