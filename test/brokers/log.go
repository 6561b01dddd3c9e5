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

// Incidents returns an excerpt for each line of a broker's log that has a password or begins a crash report.
func Incidents(log, password string) (found []string) {
	lines := strings.Split(log, "\n")
	for i, line := range lines {
		switch {
		case credentials.MatchString(line) || strings.Contains(line, password):
			found = append(found, "a password: "+line)
		case crash.MatchString(line):
			found = append(found, "a crash report:\n"+strings.Join(lines[i:min(i+12, len(lines))], "\n"))
		}
	}
	return found
}
