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
)

// Incidents returns an excerpt for each line of a broker's log that has a password or begins a crash report. It skips the
// boot, in which the management API crashes on the requests that wait for it.
func Incidents(log, password string) (incidents []string) {
	if _, booted, found := strings.Cut(log, "Server startup complete"); found {
		log = booted
	}
	lines := strings.Split(log, "\n")
	for i, line := range lines {
		switch {
		case credentials.MatchString(line) || strings.Contains(line, password):
			incidents = append(incidents, "a password: "+line)
		case crash.MatchString(line):
			incidents = append(incidents, "a crash report:\n"+strings.Join(lines[i:min(i+12, len(lines))], "\n"))
		}
	}
	return incidents
}
