//go:build !linux

package load

import "time"

// nap is late by up to a millisecond here, which the pacing error shows.
func nap(d time.Duration) { time.Sleep(d) }
