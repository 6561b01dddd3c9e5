package brokers

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// credentials are an authorization header, an address with a password, and a password as Warren generates it for a link.
	credentials = regexp.MustCompile(`(?i:Basic) [A-Za-z0-9+/=]{12,}|amqps?://[^/\s:"]+:[^/\s@"]+@|\b[A-Z2-7]{26}\b`)
	// crash matches the first line of the report of a process that has crashed.
	crash = regexp.MustCompile(`crasher:|\*\* Generic server .* terminating|Ranch listener .* had its request process .* exit`)
	// sweptShovel matches a crash that no client can avoid. Once a minute, the broker removes the workers of deleted shovels, and a
	// request that is removing the same worker then crashes. The shovel is deleted all the same.
	sweptShovel = regexp.MustCompile(`\{error,not_found\}.*\n?.*rabbit_shovel_dyn_worker_sup_sup[:,]stop_and_delete_child`)
	// notRunning matches the crash of a request that waits for the boot. Its report can follow the boot's last line.
	notRunning = regexp.MustCompile(`\{proplists,get_keys,\[undefined,.*\{rabbit_mgmt_wm_nodes,all_nodes_raw,`)
	// closedChannel captures the process of another crash that no client can avoid. A shovel that starts opens and closes a channel,
	// and on a busy machine the broker's own client can take that channel's end for an error. The report quotes the shovel's addresses.
	closedChannel = regexp.MustCompile(`\[error\] (<[0-9.]+>) .*\{internal_error,541,<<"<[0-9.]+>:noproc">>\}`)
)

// Incidents returns an excerpt for each line of a broker's log that has a password or begins a crash report. It skips the
// boot, in which the management API crashes on the requests that wait for it.
func Incidents(log, password string) (incidents []string) {
	for _, end := range []string{"Server startup complete", "Time to start RabbitMQ"} { // only newer versions log the second
		if _, booted, found := strings.Cut(log, end); found {
			log = booted
		}
	}
	lines := strings.Split(log, "\n")
	for _, process := range closedChannel.FindAllStringSubmatch(log, -1) {
		lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, "[error] "+process[1]) })
	}
	for i, line := range lines {
		switch {
		case credentials.MatchString(line) || strings.Contains(line, password):
			incidents = append(incidents, "a password: "+line)
		case crash.MatchString(line) && !notRunning.MatchString(line):
			if !sweptShovel.MatchString(strings.Join(lines[i:min(i+6, len(lines))], "\n")) {
				incidents = append(incidents, "a crash report:\n"+strings.Join(lines[i:min(i+12, len(lines))], "\n"))
			}
		}
	}
	return incidents
}
