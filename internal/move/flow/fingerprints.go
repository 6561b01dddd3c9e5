package flow

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostMarks are kept of each channel and process.
const mostMarks = 6

// fingerprints has the first counts of reductions of each channel and each process, by name.
//
// A channel reports that count once in each interval of statistics. The Prometheus endpoint shows it at once, and the management API a
// little later, so consecutive readings have the same numbers in both. They differ even between channels with equal rates.
type fingerprints map[string][]float64

func isFingerprint(counter broker.Counter) bool {
	return counter.Kind == broker.ChannelReductions || counter.Kind == broker.ProcessReductions
}

func (f fingerprints) add(channel string, mark float64) {
	marks := f[channel]
	if mark > 0 && len(marks) < mostMarks && !slices.Contains(marks, mark) {
		f[channel] = append(marks, mark)
	}
}

// identify gives a process the application of the channel that has its fingerprint, and returns the other channels.
func identify(channels []measured, processes []*process) (unidentified []measured) {
	owners := map[float64][]*process{}
	for _, p := range processes {
		for _, mark := range p.marks {
			owners[mark] = append(owners[mark], p)
		}
	}

	for _, channel := range channels {
		if p := bestMatch(channel, owners); p != nil {
			p.application = channel.application
		} else {
			unidentified = append(unidentified, channel)
		}
	}
	return unidentified
}

// bestMatch returns the process that alone has most of a channel's marks, since a single one can be equal by chance; nil in a tie.
func bestMatch(channel measured, owners map[float64][]*process) (best *process) {
	matches := map[*process]int{}
	most := 0
	for _, mark := range channel.marks {
		if len(owners[mark]) != 1 {
			continue
		}

		p := owners[mark][0]
		matches[p]++
		if matches[p] > most {
			best = p
			most = matches[p]
		} else if matches[p] == most {
			best = nil
		}
	}
	return best
}
