package gate

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// BootFailure says why the node in a container of the pod does not come up, where that may be for what it reads when it starts; "" if
// it may yet come up, or something else keeps it: its image, its place, another container.
func BootFailure(pod *corev1.Pod, container string, now time.Time) string {
	if Ready(pod) || !pod.DeletionTimestamp.IsZero() {
		return ""
	}
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.Name == container })
	if i < 0 {
		return ""
	}
	status := pod.Status.ContainerStatuses[i]
	if w := status.State.Waiting; status.Ready || w != nil && w.Reason != "CrashLoopBackOff" {
		return ""
	}

	// A sidecar can fail while RabbitMQ is still booting, which says nothing about RabbitMQ's configuration.
	alone := *pod
	alone.Status.InitContainerStatuses = nil
	alone.Status.ContainerStatuses = []corev1.ContainerStatus{status}

	why := broken(&alone, now)
	if ended := status.LastTerminationState.Terminated; ended != nil && why == "CrashLoopBackOff" {
		why = fmt.Sprintf("it terminated %d times, most recently with exit code %d", status.RestartCount, ended.ExitCode)
	}
	return why
}

// Crashed reports whether RabbitMQ keeps terminating in a pod, so that its previous container has a log.
func Crashed(pod *corev1.Pod, now time.Time) bool {
	failing := BootFailure(pod, rabbitContainer, now) != ""
	return failing && slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == rabbitContainer && c.LastTerminationState.Terminated != nil
	})
}

// InitError is the termination message of an init container whose last run has failed; "" if there is none.
func InitError(pod *corev1.Pod, container string) string {
	for _, c := range pod.Status.InitContainerStatuses {
		ended := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
		if c.Name == container && ended != nil && ended.ExitCode != 0 {
			return quotable(strings.Join(strings.Fields(ended.Message), " "), nil)
		}
	}
	return ""
}

// deniedData matches a permission error next to a path in the data directory.
var deniedData = regexp.MustCompile(`(?is)/var/lib/rabbitmq/mnesia.{0,300}(eacces|permission denied)`)

// DeniedItsData reports whether a node's log has a permission error on its volume.
func DeniedItsData(log string) bool { return deniedData.MatchString(log) }

// logPrefix is what RabbitMQ puts before each line of a log.
var logPrefix = regexp.MustCompile(`^\d{4}-\d\d-\d\d [0-9:.+-]+(?: [0-9:+-]+)? \[(\w+)\] <[0-9.]+> ?`)

const (
	saidMost   = 600
	bootFailed = "BOOT FAILED"
)

// Said is why a node did not start, in its own words: the errors before it says that it failed, or else what it says then. Each
// of hidden is left out of it.
func Said(log string, hidden ...string) string {
	var errors, plain []string
	// A node says that it failed in its log and on standard error, and there it may overtake the errors before it.
	failed, logged := false, strings.Contains(log, "> "+bootFailed)
	for line := range strings.Lines(log) {
		text, level := strings.TrimSpace(line), ""
		if found := logPrefix.FindStringSubmatch(text); found != nil {
			text, level = strings.TrimSpace(text[len(found[0]):]), found[1]
		}
		text = strings.TrimPrefix(text, "- ")
		plain = append(plain, text)
		switch {
		case text == bootFailed:
			failed = failed || level != "" || !logged
		case text == "" || strings.Trim(text, "=") == "":
		case !failed && (level == "error" || level == "critical"):
			errors = append(errors, text)
		}
	}
	if len(errors) == 0 && failed {
		return quotable(startupError(plain), hidden)
	}
	cause, _, _ := strings.Cut(strings.Join(slices.Compact(errors), "; "), "; crasher:") // Erlang's report adds nothing to the cause
	return quotable(cause, hidden)
}

// startupError is the term that a node prints after BOOT FAILED, which may take several lines.
func startupError(lines []string) string {
	begin := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "Error during startup") })
	if begin < 0 {
		return ""
	}
	out := lines[begin]
	for _, line := range lines[begin+1:] {
		if strings.Count(out, "{") <= strings.Count(out, "}") || line == "" {
			break
		}
		out += line
	}
	return out
}

// FailedToBoot reports whether a log ends in a failed boot, as opposed to a later crash.
func FailedToBoot(log string) bool { return strings.Contains(log, bootFailed) }

// quotable is a text without what is hidden, and short enough for a condition.
func quotable(out string, hidden []string) string {
	for _, secret := range hidden {
		if secret != "" {
			out = strings.ReplaceAll(out, secret, "***")
		}
	}
	if len(out) > saidMost {
		out = strings.ToValidUTF8(out[:saidMost], "") + "…"
	}
	return out
}
