package load

import (
	"errors"
	"syscall"
	"time"
)

const prSetTimerSlack = 29

// nap sleeps in the kernel: the runtime's timers are late by up to a millisecond when a process is idle.
func nap(d time.Duration) {
	// The kernel may be 50 µs late by default, to wake once for several sleepers.
	_, _, _ = syscall.RawSyscall(syscall.SYS_PRCTL, prSetTimerSlack, 1, 0)
	left := syscall.NsecToTimespec(int64(d))
	for {
		var rest syscall.Timespec
		if err := syscall.Nanosleep(&left, &rest); !errors.Is(err, syscall.EINTR) {
			return
		}
		left = rest
	}
}
