package main

import (
	"fmt"
	"slices"
	"strings"
)

// exchange is the one direct exchange of each workload, so that its name does not reveal a publisher's queues.
const exchange = "events"

// workload is a set of applications whose messages keep fixed proportions.
type workload struct {
	name   string
	routes []route
	idle   []string
	// consumers has the application of each queue that has no consumer application of its own.
	consumers map[string]string

	// divisible is the number of clusters among which the traffic can be divided evenly; 0 if it cannot.
	divisible int
	// badLayout replaces the suggestion by the classes a and b.
	badLayout bool
}

// route is one kind of message. Its routing key is the name of its first queue.
type route struct {
	publisher string
	weight    int
	queues    []string
}

func workloads() []workload {
	bus := []route{{"shop", 1, []string{"a.orders", "b.billing", "b.mail", "b.search", "b.stock"}}}
	return []workload{
		skewed(),
		{name: "bus", routes: bus},
		story(),
		// An application has one address, so half of its messages cross.
		{name: "one-service", badLayout: true, routes: []route{{"web", 1, []string{"a.jobs"}}, {"web", 1, []string{"b.jobs"}}}},
		// The publisher consumes the queue of a, so four of its five copies cross.
		{name: "divided-bus", badLayout: true, routes: bus, consumers: map[string]string{"a.orders": "shop"}},
	}
}

// skewed has five independent busy queues. Dividing the queues by number would give each group of idle ones a cluster.
func skewed() workload {
	w := workload{name: "skewed", divisible: 3}
	weights := []int{10, 7, 6, 4, 3}
	for i, name := range []string{"orders", "mail", "search", "billing", "images"} {
		w.routes = append(w.routes, route{name + "-publisher", weights[i], []string{name + ".jobs"}})
	}

	for _, group := range []string{"archive", "legacy", "reports"} {
		for i := range 3 {
			w.idle = append(w.idle, fmt.Sprint(group, ".", i))
		}
	}
	return w
}

// story has four classes with equal load. Each publisher sends a tenth of its messages to the next class.
func story() workload {
	classes := []string{"runtime", "worker", "analytics", "admin"}
	w := workload{name: "story", divisible: len(classes)}
	for i, class := range classes {
		next := classes[(i+1)%len(classes)]
		w.routes = append(w.routes,
			route{class + "-publisher", 9, []string{class + ".jobs"}},
			route{class + "-publisher", 1, []string{next + ".jobs"}})
	}
	return w
}

func workloadNames() (names []string) {
	for _, w := range workloads() {
		names = append(names, w.name)
	}
	return names
}

func selectWorkloads(list string) (selected []workload, err error) {
	for name := range strings.SplitSeq(list, ",") {
		i := slices.Index(workloadNames(), name)
		if i < 0 {
			return nil, fmt.Errorf("there is no workload %q: choose from %s", name, strings.Join(workloadNames(), ", "))
		}
		selected = append(selected, workloads()[i])
	}
	return selected, nil
}

// vhost is also the namespace of the split. The bad layouts have the same classes, and share a split to save its cutovers.
func (w workload) vhost() string {
	if w.badLayout {
		return "bad-layouts"
	}
	return w.name
}

func byVHost(all []workload) (groups [][]workload) {
	for _, w := range all {
		i := slices.IndexFunc(groups, func(group []workload) bool { return group[0].vhost() == w.vhost() })
		if i < 0 {
			groups = append(groups, []workload{w})
		} else {
			groups[i] = append(groups[i], w)
		}
	}
	return groups
}

// keys returns the routing key of each busy queue.
func (w workload) keys() map[string]string {
	keys := map[string]string{}
	for _, r := range w.routes {
		for _, queue := range r.queues {
			keys[queue] = r.queues[0]
		}
	}
	return keys
}

func (w workload) consumerOf(queue string) string {
	if application, shared := w.consumers[queue]; shared {
		return application
	}
	return queue + "-consumer"
}

func (w workload) applications() (names []string) {
	for _, r := range w.routes {
		names = append(names, r.publisher)
		for _, queue := range r.queues {
			names = append(names, w.consumerOf(queue))
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}
