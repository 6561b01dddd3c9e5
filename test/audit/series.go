package audit

import (
	"io"
	"os"

	"k8s.io/apimachinery/pkg/types"
)

// Series is a set of Events that have repeated. client-go patches an Event at its second occurrence, and counts later ones in memory.
// It writes the final count 6 to 12 minutes after the last occurrence, even if the Event's namespace has been deleted.
type Series map[types.NamespacedName]bool

// Contains reports whether the request concerns one of the Events.
func (s Series) Contains(request Request) bool {
	return request.Resource == "events" && s[objectOf(request)]
}

// EarlierSeries returns the Events that a user repeated before the log's offset.
func (l Log) EarlierSeries(user string) (Series, error) {
	file, err := os.Open(l.File)
	if err != nil {
		return nil, err
	}
	defer file.Close()

	requests, err := parse(io.LimitReader(file, l.From), user)
	if err != nil {
		return nil, err
	}

	series := Series{}
	for _, request := range requests {
		if request.Resource == "events" && request.Verb == "patch" {
			series[objectOf(request)] = true
		}
	}

	return series, nil
}

func objectOf(request Request) types.NamespacedName {
	return types.NamespacedName{Namespace: request.Namespace, Name: request.Name}
}
