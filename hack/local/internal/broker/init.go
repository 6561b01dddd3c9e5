package broker

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/warren-mq/warren/hack/local/internal/linux"
	"github.com/warren-mq/warren/hack/local/internal/rabbit"
	"github.com/warren-mq/warren/hack/local/internal/state"
)

// InitCommand is the hidden command by which this program becomes a broker inside new namespaces.
const InitCommand = "__broker-init"

// initSpec is what the process inside needs to know.
type initSpec struct {
	RootFS string   `json:"rootfs"`
	Dir    string   `json:"dir"`
	Env    []string `json:"env"`
	Cable  bool     `json:"cable,omitempty"` // wait for it: the network is its own
	// Cgroups are the folders of the control groups that it shall be in.
	Cgroups []string `json:"cgroups,omitempty"`
	Pod     *Pod     `json:"pod,omitempty"`
}

// The first thread becomes the broker. While another one replaces the program the kernel shows the process as ending, and on
// a busy machine that takes long enough for a broker that starts to be taken for one that has ended.
func init() {
	if len(os.Args) > 1 && os.Args[1] == InitCommand {
		runtime.LockOSThread()
	}
}

// Init builds the broker's view of the file system and becomes the broker. It only returns on failure.
func Init(specFile string) error {
	var spec initSpec
	if err := state.Read(specFile, &spec); err != nil {
		return err
	}
	for _, group := range spec.Cgroups {
		if err := os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte("0"), 0o644); err != nil {
			return fmt.Errorf("entering the cgroup: %w", err)
		}
	}
	if spec.Cable {
		if err := awaitCable(); err != nil {
			return err
		}
	}
	root := filepath.Join(spec.Dir, "root")
	if err := mounts(spec, root); err != nil {
		return err
	}
	hostname, command := "localhost", []string{"/usr/local/bin/docker-entrypoint.sh", "rabbitmq-server"}
	if spec.Pod != nil {
		hostname, command = spec.Pod.Hostname, spec.Pod.Command
	}
	if err := linux.Sethostname([]byte(hostname)); err != nil {
		return fmt.Errorf("setting the host name: %w", err)
	}
	raiseFileLimit()
	if err := errors.Join(syscall.Chroot(root), syscall.Chdir("/var/lib/rabbitmq")); err != nil {
		return fmt.Errorf("entering %s: %w", root, err)
	}
	err := errors.Join(syscall.Setgroups([]int{rabbit.User}), syscall.Setgid(rabbit.User), syscall.Setuid(rabbit.User))
	if err != nil {
		return fmt.Errorf("becoming user %d: %w", rabbit.User, err)
	}
	return syscall.Exec(command[0], command, spec.Env)
}

// mounts puts the shared root file system, read-only, under the broker's own folders.
func mounts(spec initSpec, root string) error {
	// Nothing mounted here may show outside.
	if err := linux.Mount("", "/", "", linux.MountRecursive|linux.MountPrivate, ""); err != nil {
		return fmt.Errorf("making mounts private: %w", err)
	}
	if spec.Pod != nil {
		return spec.Pod.mount(spec, root)
	}
	if err := bind(spec.RootFS, root, 0); err != nil {
		return err
	}
	if err := linux.Mount("", root, "", linux.MountAgain|linux.MountBind|linux.MountReadOnly, ""); err != nil {
		return fmt.Errorf("making %s read-only: %w", root, err)
	}
	if err := linux.Mount("proc", filepath.Join(root, "proc"), "proc", linux.MountNoSetUID|linux.MountNoDevices|linux.MountNoExec, ""); err != nil {
		return fmt.Errorf("mounting proc: %w", err)
	}
	return errors.Join(
		bind(filepath.Join(spec.Dir, "data"), filepath.Join(root, "var/lib/rabbitmq"), 0),
		bind(filepath.Join(spec.Dir, "etc"), filepath.Join(root, "etc/rabbitmq"), 0),
		bind(filepath.Join(spec.Dir, "tmp"), filepath.Join(root, "tmp"), 0),
		bind("/dev", filepath.Join(root, "dev"), linux.MountRecursive),
		bind("/sys", filepath.Join(root, "sys"), linux.MountRecursive),
	)
}

func bind(from, to string, flags uintptr) error {
	if err := linux.Mount(from, to, "", linux.MountBind|flags, ""); err != nil {
		return fmt.Errorf("mounting %s on %s: %w", from, to, err)
	}
	return nil
}

// raiseFileLimit gives the broker as many open files as this machine allows, up to what it asks for.
func raiseFileLimit() {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) == nil {
		limit.Cur = min(limit.Max, 65536)
		_ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit) // it also runs with the lower limit
	}
}
