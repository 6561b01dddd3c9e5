package desired

import (
	"regexp"
	"strconv"
	"time"
)

// DefaultStatisticsInterval is how often RabbitMQ collects statistics unless it is configured otherwise.
const DefaultStatisticsInterval = 5 * time.Second

var statisticsInterval = regexp.MustCompile(`(?m)(?:^|\{\s*)collect_statistics_interval\s*[=,]\s*([0-9]{1,9})\b`)

// StatisticsInterval is how old the management API's report on a node may be. The last setting counts: advanced.config wins.
func (c Configuration) StatisticsInterval() time.Duration {
	interval := DefaultStatisticsInterval
	for _, found := range statisticsInterval.FindAllStringSubmatch(c.files.settings(), -1) {
		milliseconds, _ := strconv.Atoi(found[1]) // nine digits at most
		interval = time.Duration(milliseconds) * time.Millisecond
	}
	return interval
}
