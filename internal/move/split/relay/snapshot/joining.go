package snapshot

// Joins reports whether a vhost gets its first relays. Its sites lack their markers and copies then, although they have lost nothing.
func (s *Snapshot) Joins(v *VHost) bool {
	_, recorded := s.Record.VHosts[v.Name]
	return !recorded && !v.AnySite(func(site *Site) bool {
		durable, _ := v.Names.Markers(site.Key)
		return site.Readable() && site.Exchange(durable.Name) != nil
	})
}
