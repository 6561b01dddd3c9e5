package snapshot

import "time"

// ReadAt is the earliest time that the reading of a site may show. A slow reading began long before the decision.
func (s *Snapshot) ReadAt(site *Site) time.Time {
	if !site.Readable() || site.ReadAt.IsZero() {
		return s.Now
	}
	return site.ReadAt
}

// ReadAfter is how long after an event a site was read, at least. Unlike Age, it tells whether the reading can show the event's effect.
func (s *Snapshot) ReadAfter(site *Site, event time.Time) time.Duration {
	return s.ReadAt(site).Sub(event)
}
