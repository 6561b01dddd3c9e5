package brokers

import (
	"regexp"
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
	for i, line := range lines {
		switch {
		case credentials.MatchString(line) || strings.Contains(line, password):
			incidents = append(incidents, "a password: "+line)
		case crash.MatchString(line):
			if !sweptShovel.MatchString(strings.Join(lines[i:min(i+6, len(lines))], "\n")) {
				incidents = append(incidents, "a crash report:\n"+strings.Join(lines[i:min(i+12, len(lines))], "\n"))
			}
		}
	}
	return incidents
}
