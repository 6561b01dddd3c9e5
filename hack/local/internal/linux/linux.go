// Package linux holds the system calls that only Linux has. On other systems they fail, so that hack/local compiles there and its other
// commands work.
package linux

// Flags of Mount and of new namespaces, as the kernel defines them for every architecture.
const (
	MountReadOnly  = 0x1
	MountNoSetUID  = 0x2
	MountNoDevices = 0x4
	MountNoExec    = 0x8
	MountAgain     = 0x20
	MountBind      = 0x1000
	MountRecursive = 0x4000
	MountPrivate   = 0x40000
	MountShared    = 0x100000

	NewMounts   = 0x20000
	NewHostname = 0x4000000
	NewIPC      = 0x8000000
	NewPIDs     = 0x20000000
	NewNetwork  = 0x40000000
)

// Process describes how a child process is isolated.
type Process struct {
	// Clone and Unshare are its new namespaces.
	Clone, Unshare uintptr
	// OwnSession detaches it from the terminal.
	OwnSession bool
	// DiesWithParent kills it when the thread that started it ends.
	DiesWithParent bool
}
