//go:build !linux

package linux

import (
	"errors"
	"syscall"
)

// Mount is not supported.
func Mount(_, _, _ string, _ uintptr, _ string) error { return errors.ErrUnsupported }

// Detach is not supported.
func Detach(string) error { return errors.ErrUnsupported }

// Sethostname is not supported.
func Sethostname([]byte) error { return errors.ErrUnsupported }

// Attributes has no namespaces here. host.Root stops the commands that need them.
func (p Process) Attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: p.OwnSession} }
