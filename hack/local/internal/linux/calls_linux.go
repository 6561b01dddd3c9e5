package linux

import "syscall"

// Mount calls mount(2).
func Mount(source, target, filesystem string, flags uintptr, data string) error {
	return syscall.Mount(source, target, filesystem, flags, data)
}

// Detach unmounts a file system, even if it is busy.
func Detach(target string) error { return syscall.Unmount(target, syscall.MNT_DETACH) }

// Sethostname calls sethostname(2).
func Sethostname(name []byte) error { return syscall.Sethostname(name) }

// Attributes returns the value for exec.Cmd.SysProcAttr.
func (p Process) Attributes() *syscall.SysProcAttr {
	attributes := &syscall.SysProcAttr{Setsid: p.OwnSession, Cloneflags: p.Clone, Unshareflags: p.Unshare}
	if p.DiesWithParent {
		attributes.Pdeathsig = syscall.SIGKILL
	}
	return attributes
}
