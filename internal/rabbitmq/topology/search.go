package topology

import "math"

// stop is a place that messages pass: an exchange, or the bindings of a Fan to other exchanges.
type stop struct {
	exchange string
	fan      *Fan
}

// outcome is what lies behind a stop.
type outcome struct {
	reach *Reach
	// dependsOnKey is false if every routing key has the same reach.
	dependsOnKey bool
}

// search follows the bindings that messages with one routing key take. Exchanges that are bound to each other reach the same queues,
// so it finds them as strongly connected components, by Tarjan's algorithm.
type search struct {
	router *Router
	// key is nil for any.
	key *string
	// certain leaves out the bindings that a message may not take.
	certain bool

	done map[stop]outcome
	// open are the stops whose component is not complete, and place is the index of each.
	open  []stop
	place map[stop]int
	// found is what the open stops lead to.
	found []outcome
}

func (r *Router) newSearch(key *string, certain bool) *search {
	return &search{router: r, key: key, certain: certain, done: map[stop]outcome{}, place: map[stop]int{}}
}

// complete is the place of a stop that leads back to no open one.
const complete = math.MaxInt

func (s *search) from(start stop) outcome {
	s.visit(start)
	result := s.found[0]
	s.found = s.found[:0]
	return result
}

// visit adds what a stop leads to, and returns the lowest place of the open stops among that.
func (s *search) visit(at stop) (lowest int) {
	if known, isKnown := s.known(at); isKnown {
		s.found = append(s.found, known)
		return complete
	}
	if place, isOpen := s.place[at]; isOpen {
		return place
	}

	own, firstFound := len(s.open), len(s.found)
	s.open = append(s.open, at)
	s.place[at] = own

	lowest = own
	for _, next := range s.leave(at) {
		lowest = min(lowest, s.visit(next))
	}
	if lowest < own {
		return lowest
	}

	result := joined(s.found[firstFound:])
	for _, member := range s.open[own:] {
		s.done[member] = result
		delete(s.place, member)
	}
	s.open = s.open[:own]
	s.found = append(s.found[:firstFound], result)
	return complete
}

// known returns an earlier outcome. Where the routing key makes no difference, all keys share that of any key.
func (s *search) known(at stop) (_ outcome, isKnown bool) {
	if s.key != nil && !s.router.anyKey[false].from(at).dependsOnKey {
		return s.router.anyKey[s.certain].from(at), true
	}
	known, isKnown := s.done[at]
	return known, isKnown
}

// leave adds the queues that are bound to a stop, and returns the stops that follow it.
func (s *search) leave(at stop) (next []stop) {
	if at.fan != nil {
		for _, name := range at.fan.Exchanges {
			next = append(next, stop{exchange: name})
		}
		return next
	}

	e := s.router.exchange(at.exchange)
	if e == nil {
		return nil
	}

	// taken: a binding takes the message, as far as this search is concerned, so that the alternate exchange does not get it.
	taken := false
	for _, fan := range s.router.leaving(e, s.key) {
		if Never(e.Type, fan.Binding, s.key) {
			continue
		}

		sure := Surely(e.Type, fan.Binding, s.key)
		taken = taken || sure || s.certain
		if s.certain && !sure {
			continue
		}

		s.found = append(s.found, outcome{reach: fan.reach(), dependsOnKey: keyed(e) && !sure})
		if len(fan.Exchanges) > 0 {
			next = append(next, stop{fan: fan})
		}
	}

	if alternate, given := s.router.Alternate(e); given && !taken {
		next = append(next, stop{exchange: alternate})
	}
	return next
}

func joined(all []outcome) (result outcome) {
	parts := make([]*Reach, len(all))
	for i, one := range all {
		parts[i] = one.reach
		result.dependsOnKey = result.dependsOnKey || one.dependsOnKey
	}
	result.reach = Union(parts...)
	return result
}
