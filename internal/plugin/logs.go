package plugin

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// logFlags say which lines are wanted.
type logFlags struct {
	follow, previous bool
	tail             int64
	since            time.Duration
}

func (s session) logsCommand() *cobra.Command {
	var f logFlags
	command := s.onCluster(cobra.Command{
		Use:   "logs CLUSTER",
		Short: "Print the logs of all nodes, merged by time",
		Example: `  kubectl warren logs runtime
  kubectl warren logs runtime --follow     # continues across node restarts
  kubectl warren logs runtime --since 1h --tail -1 | grep -i error`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		pods, err := a.pods(command.Context(), c)
		if err != nil {
			return err
		}
		if f.follow {
			return a.follow(command.Context(), command.OutOrStdout(), pods, f)
		}
		return a.printLogs(command.Context(), command.OutOrStdout(), pods, f)
	})
	flags := command.Flags()
	flags.BoolVarP(&f.follow, "follow", "f", false, "stream new log lines")
	flags.BoolVar(&f.previous, "previous", false, "print the logs of the previous container instances")
	flags.Int64Var(&f.tail, "tail", 100, "number of recent lines per node; -1 for all")
	flags.DurationVar(&f.since, "since", 0, "only lines newer than this duration, such as 30m")
	command.MarkFlagsMutuallyExclusive("follow", "previous")
	return command
}

func (f logFlags) options() *corev1.PodLogOptions {
	out := &corev1.PodLogOptions{Container: desired.ContainerName, Follow: f.follow, Previous: f.previous, Timestamps: true}
	if f.tail >= 0 {
		out.TailLines = &f.tail
	}
	if f.since > 0 {
		seconds := int64(f.since.Seconds())
		out.SinceSeconds = &seconds
	}
	return out
}

// line of a node's log.
type line struct {
	at         time.Time
	node, text string
}

func (l line) String() string { return l.node + "  " + printable.Text(l.text) }

// read calls each with every line of a pod.
func (a access) read(ctx context.Context, pod corev1.Pod, options *corev1.PodLogOptions, each func(line)) error {
	stream, err := a.kube.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }()
	for from := bufio.NewReader(stream); ; {
		text, err := from.ReadString('\n')
		if text != "" {
			each(lineOf(pod.Name, strings.TrimSuffix(text, "\n")))
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// lineOf takes the time off that Kubernetes puts before each line.
func lineOf(node, text string) line {
	stamp, rest, _ := strings.Cut(text, " ")
	at, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		return line{node: node, text: text}
	}
	return line{at: at, node: node, text: rest}
}

// printLogs of all pods in order of time. One whose log cannot be had does not keep those of the others back.
func (a access) printLogs(ctx context.Context, out io.Writer, pods []corev1.Pod, f logFlags) error {
	var lines []line
	var failed []error
	for _, pod := range pods {
		if err := a.read(ctx, pod, f.options(), func(l line) { lines = append(lines, l) }); err != nil {
			failed = append(failed, fmt.Errorf("the log of %s: %w", pod.Name, err))
		}
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.node, b.node)) })
	for _, l := range lines {
		if _, err := fmt.Fprintln(out, l); err != nil {
			return err
		}
	}
	return errors.Join(failed...)
}

// follow all pods until the context ends.
func (a access) follow(ctx context.Context, out io.Writer, pods []corev1.Pod, f logFlags) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var mu sync.Mutex
	print := func(l line) {
		mu.Lock()
		defer mu.Unlock()
		if _, err := fmt.Fprintln(out, l); err != nil { // nobody reads any more
			stop()
		}
	}
	ended := make(chan error)
	for _, pod := range pods {
		go func() { ended <- a.followOne(ctx, pod, f.options(), print) }()
	}
	var failed []error
	for range pods {
		failed = append(failed, <-ended)
	}
	return errors.Join(failed...)
}

// followOne goes on with the log of the next container, and the next pod of that name, when one has ended.
func (a access) followOne(ctx context.Context, pod corev1.Pod, options *corev1.PodLogOptions, each func(line)) error {
	var last time.Time
	err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		said := last // SinceTime is in whole seconds, so that some lines come again
		err := a.read(ctx, pod, options, func(l line) {
			if l.at.IsZero() || l.at.After(said) {
				last = l.at
				each(l)
			}
		})
		if apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err) {
			return false, err
		}
		if !last.IsZero() {
			since := metav1.NewTime(last)
			options.TailLines, options.SinceSeconds, options.SinceTime = nil, nil, &since
		}
		return false, nil // the pod is on its way
	})
	if wait.Interrupted(err) {
		return nil
	}
	return err
}
