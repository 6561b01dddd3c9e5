package record

import "maps"

// Entry is one exchange, queue or binding.
type Entry struct {
	// Want is the shape that an application declared last. It is empty once the object was removed.
	Want Shape `json:"want,omitempty"`
	// Transient: a restart can delete it.
	Transient bool `json:"transient,omitempty"`
	// Home is the key of the cluster on which a queue without a class is consumed.
	Home string `json:"home,omitempty"`
	// Apart: a class matches the queue, but Home applies.
	Apart bool `json:"apart,omitempty"`
	// Visits is the key of the cluster that is the home of a queue for now, because its consumers are there. That of the source is "".
	Visits *string `json:"visits,omitempty"`
	// Returning: a visit has ended, and some links may still lead there.
	Returning bool `json:"returning,omitempty"`
	// Copies by cluster key.
	Copies map[string]Copy `json:"copies"`
}

// Copy is an object on one cluster.
type Copy struct {
	// Shape is empty if the cluster did not have it.
	Shape Shape `json:"shape,omitempty"`
	// Host is set for a queue on a cluster with several nodes.
	Host Host `json:"host,omitempty"`
	// Written: Warren has written to it since that reading, so a difference is Warren's own.
	Written bool `json:"written,omitempty"`
	// Missing: an application has removed it here, and the other clusters have not followed yet.
	Missing bool `json:"missing,omitempty"`
}

// Missing reports whether an application has removed the object on any cluster.
func (e *Entry) Missing() bool {
	for _, c := range e.Copies {
		if c.Missing {
			return true
		}
	}
	return false
}

// Removed reports whether the removal of the object has been accepted.
func (e *Entry) Removed() bool { return e.Want == "" }

// Wanted reports whether clusters that lack the object are to get it.
func (e *Entry) Wanted() bool { return !e.Removed() && !e.Missing() }

// Fits reports whether a shape is the one that applications want.
func (e *Entry) Fits(shape Shape) bool { return shape != "" && (shape == e.Want || e.Want == AnyShape) }

// FitsOn reports whether the copy on a cluster has the shape that applications want.
func (e *Entry) FitsOn(cluster string) bool { return e.Fits(e.Copies[cluster].Shape) }

// MayExist reports whether any cluster has the object in the wanted shape, or may have it after a write.
func (e *Entry) MayExist() bool {
	for _, c := range e.Copies {
		if c.Written || (!c.Missing && e.Fits(c.Shape)) {
			return true
		}
	}
	return false
}

// Keep overrules the removal of an object, so that the clusters that lack it get it again.
func (e *Entry) Keep() {
	maps.DeleteFunc(e.Copies, func(_ string, c Copy) bool { return c.Missing })
}

// Declare accepts a declaration. It prevails over a removal on another cluster, since a missing object loses messages.
func (e *Entry) Declare(want Shape) {
	e.Keep()
	e.Want = want
}

// Remove accepts the removal of an object.
func (e *Entry) Remove() {
	e.Keep()
	e.Want = ""
}
