package broker

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/warren-mq/warren/hack/local/internal/cache"
	"github.com/warren-mq/warren/hack/local/internal/host"
	"github.com/warren-mq/warren/hack/local/internal/linux"
	"github.com/warren-mq/warren/hack/local/internal/rabbit"
)

// Pod is a container that runs the image with the caller's files and variables, in a network of its own.
type Pod struct {
	Hostname string   `json:"hostname"`
	Env      []string `json:"env"`
	// Mounts are mounted in their order. From is a directory of this machine, and To a path in the container.
	Mounts  []struct{ From, To string } `json:"mounts"`
	Command []string                    `json:"command"`
	// Address is set by StartPod. As in Kubernetes, /etc/hosts has it for the hostname.
	Address string `json:"address"`
}

// StartPod runs a pod. It does not wait for RabbitMQ, whose users and listeners only the caller knows.
func StartPod(built rabbit.Built, name, owner string, pod Pod) (Broker, error) {
	if len(pod.Command) == 0 || pod.Hostname == "" {
		return Broker{}, errors.New("a pod needs a hostname and a command")
	}
	dir, unlock, err := open(name)
	if err != nil {
		return Broker{}, err
	}
	defer unlock()
	if _, _, err := running(name); err == nil {
		return Broker{}, fmt.Errorf("broker %s runs: stop it first, or choose another --name", name)
	}
	if err := errors.Join(host.RemoveTree(dir), folders(dir)); err != nil {
		return Broker{}, err
	}
	release, err := cache.Lock(filepath.Join(filepath.Dir(dir), ".addresses.lock")) // until the cable has the address
	if err != nil {
		return Broker{}, err
	}
	defer release()
	address, err := freeAddress()
	if err != nil {
		return Broker{}, err
	}
	pod.Address = address
	rec := record{
		Broker: Broker{Name: name, Version: built.Version, Dir: dir, Management: "http://" + address + ":15672"},
		Owner:  owner, Address: address, LinkRate: "1gbit", Pod: &pod,
	}
	err = launch(&rec, built)
	return rec.Broker, err
}

// mount lays a writable layer over the image, in which the mount points are created, and then makes it read-only.
func (p Pod) mount(spec initSpec, root string) error {
	layers := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", spec.RootFS, filepath.Join(spec.Dir, "data"), filepath.Join(spec.Dir, "tmp"))
	if err := linux.Mount("overlay", root, "overlay", 0, layers); err != nil {
		return fmt.Errorf("mounting the image: %w", err)
	}
	for _, m := range p.Mounts {
		target := filepath.Join(root, m.To)
		if err := os.MkdirAll(target, 0o755); err != nil {
			return err
		}
		if err := bind(m.From, target, 0); err != nil {
			return err
		}
	}
	return errors.Join(
		os.WriteFile(filepath.Join(root, "etc/hosts"), fmt.Appendf(nil, "127.0.0.1\tlocalhost\n%s\t%s\n", p.Address, p.Hostname), 0o644),
		linux.Mount("proc", filepath.Join(root, "proc"), "proc", linux.MountNoSetUID|linux.MountNoDevices|linux.MountNoExec, ""),
		bind("/dev", filepath.Join(root, "dev"), linux.MountRecursive),
		bind("/sys", filepath.Join(root, "sys"), linux.MountRecursive),
		linux.Mount("", root, "", linux.MountAgain|linux.MountBind|linux.MountReadOnly, ""),
	)
}
