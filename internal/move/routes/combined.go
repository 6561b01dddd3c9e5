package routes

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Layout says where the queues of several migrations from one cluster go, all of one vhost.
type Layout struct {
	Source Where
	// Targets by class.
	Targets map[string]Where
	// Queues, and exchanges that lead to them, with their classes.
	Queues, Exchanges map[string]string
	// Stay are queues that stay on the source for good, with their classes.
	Stay map[string]string
	// Cutovers by class, in a split with relays.
	Cutovers map[string]Cutover
	// From are the clusters of the classes that do not come from the source, and QueuesFrom those of the queues that do not come from
	// the cluster of their class.
	From, QueuesFrom map[string]Where
}

// Combined is one routes file for several migrations. was is the one that applications have, "" for none: what it knows stays in it, since they refuse
// a file that does not know any more what they asked for. layout may be nil, when nothing new is known of it. parts are the files of the migrations.
func Combined(was string, layout *Layout, parts []string) (string, error) {
	out, err := Parse(was)
	if err != nil {
		return "", err
	}
	if layout != nil {
		out.lay(*layout)
	}
	queues, exchanges := map[string]Route{}, map[string]Route{}
	for _, text := range parts {
		part, err := Parse(text)
		if err != nil {
			return "", err
		}
		furthest(queues, part.Queues)
		furthest(exchanges, part.Exchanges)
	}
	return out.following(queues, exchanges)
}

// Undone changes the routes files of a split, by key, as a migration says that brings some of its queues back; key is the file of their vhost. A class turns
// round in all files at once, as it went: variables are one for all vhosts.
func Undone(files map[string][]byte, key, part string) error {
	back, err := Parse(part)
	if err != nil {
		return err
	}
	here, err := Parse(string(files[key]))
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	way, classes, err := here.wayBack(back)
	if err != nil {
		return err
	}
	for name, was := range files {
		if name == key {
			continue
		}
		f, err := Parse(string(was))
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		has := f.busy()
		f.turn(way, slices.DeleteFunc(slices.Clone(classes), func(class string) bool { return !has[class] }))
		text, err := f.following(nil, nil)
		if err != nil {
			return err
		}
		files[name] = []byte(text)
	}
	maps.Copy(here.Clusters, back.Clusters)
	here.turn(way, classes)
	text, err := here.following(back.Queues, back.Exchanges)
	files[key] = []byte(text)
	return err
}

// wayBack that a migration takes, and the classes of all that it brings: those that had publishers in common went together.
func (f *File) wayBack(back File) (way Class, classes []string, err error) {
	for name, c := range back.Classes { // it has one
		way, classes = c, append(classes, name)
	}
	for name := range back.Queues {
		if r, known := f.Queues[name]; known {
			classes = append(classes, r.Class)
		}
	}
	slices.Sort(classes)
	for _, name := range classes {
		if was, known := f.Classes[name]; known && !was.between(way) {
			return way, nil, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: fmt.Sprintf(
				"undoneSplit: the routes name the clusters of class %s %s and %s, but this migration would move it from %s to %s: give each connection "+
					"Secret the name that its cluster has in the routes",
				name, was.Cluster, was.Old, way.Old, way.Cluster)}
		}
	}
	for name := range back.Exchanges {
		switch r, known := f.Exchanges[name]; {
		case !known:
		case f.Classes[r.Class].between(way):
			classes = append(classes, r.Class)
		default: // another cluster has one of that name
			delete(back.Exchanges, name)
		}
	}
	slices.Sort(classes)
	return way, slices.Compact(classes), nil
}

// between tells whether a class goes one way or the other between the same two clusters.
func (c Class) between(way Class) bool {
	return c.Cluster == way.Cluster && c.Old == way.Old || c.Cluster == way.Old && c.Old == way.Cluster
}

// turn classes round. Those without queues, which no migration brings, go with the others when all go back that have left.
func (f *File) turn(way Class, classes []string) {
	for _, name := range classes {
		f.direct(name, way.Cluster, way.Old)
	}
	for name := range f.busy() {
		if c := f.Classes[name]; c.Cluster != way.Cluster && c.Phase != Before {
			return
		}
	}
	for name, c := range f.Classes {
		if c.Old == way.Cluster {
			f.direct(name, way.Cluster, c.Cluster)
		}
	}
}

// busy are the classes with queues that move.
func (f *File) busy() map[string]bool {
	out := map[string]bool{}
	for _, r := range f.Queues {
		if r.Old == "" {
			out[r.Class] = true
		}
	}
	return out
}

// following is the file with the steps that migrations say of queues and exchanges.
func (f *File) following(queues, exchanges map[string]Route) (string, error) {
	follow(f.Queues, queues)
	follow(f.Exchanges, exchanges)
	f.agree()
	text, err := json.Marshal(f)
	return string(text), err
}

// lay down where queues go. Those that a file knows keep their phase as long as they are of the same class.
func (f *File) lay(l Layout) {
	f.know(l.Source)
	for name, to := range l.Targets {
		from, moved := l.From[name]
		if !moved {
			from = l.Source
		}
		if f.know(from); from.Name == f.know(to) {
			from.Name = ""
		}
		f.direct(name, to.Name, from.Name)
	}
	for into, wanted := range map[*map[string]Route]map[string]string{&f.Queues: l.Queues, &f.Exchanges: l.Exchanges} {
		for name, of := range wanted {
			if there, known := (*into)[name]; !known || there.Class != of || there.Old != "" {
				(*into)[name] = Route{Class: of, Phase: Before}
			}
		}
	}
	for name, of := range l.Stay {
		f.Queues[name] = Route{Class: of, Old: l.Source.Name, Phase: Before}
	}
	for name, c := range l.Cutovers {
		f.cutOver(name, c)
	}
	for name, from := range l.QueuesFrom {
		f.moveAlone(name, f.know(from), l)
	}
}

// know adds a cluster, unless it is gone, and returns its name.
func (f *File) know(w Where) string {
	if w.Name != "" {
		f.Clusters[w.Name] = w.Cluster()
	}
	return w.Name
}

// direct a class from one cluster to another. Where it went the other way before, its queues stay where they are: what has gone furthest has not begun, and so on.
func (f *File) direct(name, to, from string) {
	was := f.Classes[name]
	f.Classes[name] = Class{Cluster: to, Old: from, Phase: was.Phase}
	if was.Cluster != from || was.Old != to {
		return
	}
	f.Classes[name] = Class{Cluster: to, Old: from, Phase: mirrored(was.Phase)}
	for _, all := range []map[string]Route{f.Queues, f.Exchanges} {
		for object, r := range all {
			switch {
			case r.Class != name:
			case r.Old == "":
				r.Phase = mirrored(r.Phase)
				all[object] = r
			case r.Old == to: // it never left
				all[object] = Route{Class: name, Phase: Settled}
			}
		}
	}
}

func mirrored(phase string) string { return order[len(order)-1-slices.Index(order, phase)] }

// furthest adds what one migration says. Another may know the same queue, which it has given back, or queues behind the same exchange.
func furthest(into, from map[string]Route) {
	for name, next := range from {
		if was, known := into[name]; !known || slices.Index(order, was.Phase) < slices.Index(order, next.Phase) {
			into[name] = next
		}
	}
}

// follow takes the steps of the migrations over. The class is that of the whole. What has settled goes back only when messages came to the old
// queue: a migration that was made anew begins at the beginning, and publishers need not.
func follow(into, from map[string]Route) {
	for name, next := range from {
		was, known := into[name]
		back := was.Phase == Flipped && next.Phase == Before
		if back || (was.Phase == Settled && slices.Index(order, next.Phase) < slices.Index(order, Flipped)) {
			continue
		}
		if known {
			next.Class = was.Class
		}
		into[name] = next
	}
}

// agree on the phases of the classes, which are those of queues that the file does not know, as applications make them for themselves: consumers are on
// both sides when the first queue of the class is, and publishers go when all have gone. A class without queues goes with the whole.
func (f *File) agree() {
	phases := map[string][]int{}
	for _, r := range f.Queues {
		if r.Old == "" {
			phase := slices.Index(order, r.Phase)
			phases[r.Class], phases[""] = append(phases[r.Class], phase), append(phases[""], phase)
		}
	}
	for name, c := range f.Classes {
		all := phases[name]
		if len(all) == 0 {
			all = phases[""]
		}
		was := c.Phase
		c.Phase = Before
		switch {
		case c.Old == "", len(phases[name]) == 0 && was == Settled: // whatever becomes of others
			c.Phase = Settled
		case len(all) == 0:
		case slices.Min(all) >= slices.Index(order, Flipped):
			c.Phase = order[slices.Min(all)]
		case slices.Max(all) > 0:
			c.Phase = Watching
		}
		f.Classes[name] = c
	}
	for _, all := range []map[string]Route{f.Queues, f.Exchanges} { // a file has a limited size
		for name, r := range all {
			if c := f.Classes[r.Class]; r.Old == "" && (r.Phase == c.Phase || c.Old == "") {
				r.Phase = ""
				all[name] = r
			}
		}
	}
}

// VariablesOf a class begin with this.
func VariablesOf(class string) string {
	return "RMQ_" + strings.ToUpper(strings.ReplaceAll(class, "-", "_"))
}

// Variables for applications that read no routes file: where the queues of each class are, over all files of a split. While a class moves they publish to the
// new cluster, which has all of its queues, and consume from both. The vhosts count in which a class has queues, if there are any.
func Variables(files []string) (map[string]string, error) {
	out, begun, moved, busy := map[string]string{}, map[string]bool{}, map[string]bool{}, map[string]bool{}
	var all []File
	for _, text := range files {
		f, err := Parse(text)
		if err != nil {
			return nil, err
		}
		all = append(all, f)
		maps.Copy(busy, f.busy())
	}
	for _, f := range all {
		here := f.busy()
		maps.DeleteFunc(f.Classes, func(name string, _ Class) bool { return busy[name] && !here[name] })
		for name, c := range f.Classes {
			begun[name] = begun[name] || c.Phase != Before
			if known, there := moved[name]; !there || known {
				moved[name] = c.Phase == Settled
			}
		}
	}
	for _, f := range all {
		for name, c := range f.Classes {
			prefix := VariablesOf(name)
			now, old := f.Clusters[c.Cluster], f.Clusters[c.Old]
			withTLS := now.TLS != nil || old.TLS != nil
			if !begun[name] {
				now = old
			}
			now.variables(prefix, withTLS, out)
			if begun[name] && !moved[name] {
				old.variables(prefix+"_OLD", withTLS, out)
			}
		}
	}
	return out, nil
}

// variables of a cluster under a prefix. Those of another one do not hold for it when only one of the two has TLS.
func (c Cluster) variables(prefix string, withTLS bool, into map[string]string) {
	into[prefix+"_HOSTS"] = strings.Join(c.Hosts, ",")
	if c.servesBoth() { // applications without the client library may rely on a port
		into[prefix+"_HOSTS"] = c.addresses(plainPort)
		into[prefix+"_TLS_ADDRESSES"] = c.addresses(tlsPort)
	}
	if withTLS {
		into[prefix+"_TLS"] = strconv.FormatBool(c.TLS != nil)
	}
}
