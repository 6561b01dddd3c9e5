package rabbit

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/warren-mq/warren/hack/local/internal/linux"
)

// condaDir is where the packages of conda-forge are in the image, and where they are installed: they have their own path in them.
const condaDir = "/srv/rabbitmq"

// exchange is the script that puts RabbitMQ and Erlang of condaDir in the places of Debian's, inside the root file system.
const exchange = `set -e
cd ` + condaDir + `
sed -i 's|^SYS_PREFIX=.*|SYS_PREFIX=|' lib/rabbitmq/sbin/rabbitmq-defaults
rm -rf bin conda-meta include libexec man share var lib/perl5 lib/*.a
rm -rf /usr/lib/erlang /usr/lib/rabbitmq/lib/* /opt/rabbitmq
ln -s ` + condaDir + `/lib/erlang /usr/lib/erlang
ln -s ` + condaDir + `/lib/rabbitmq /usr/lib/rabbitmq/lib/rabbitmq_server-%[1]s
ln -s ` + condaDir + `/lib/rabbitmq /opt/rabbitmq
erl -noinput -eval 'halt(0).'
`

// overDebian is the root file system of the first line with RabbitMQ and Erlang of conda-forge instead of its own.
func overDebian(cacheDir string) func(line Line, root string) (string, error) {
	return func(line Line, root string) (string, error) {
		program, err := conda()
		if err != nil {
			return "", err
		}
		below, err := Ensure(cacheDir, Lines[0])
		if err != nil {
			return "", err
		}
		if said, err := exec.Command("cp", "-a", below.RootFS, root).CombinedOutput(); err != nil {
			return "", fmt.Errorf("copying %s: %w\n%s", below.RootFS, err, said)
		}
		// In a mount namespace of its own the folder of the image is at its own path, and this machine's is not touched.
		create := exec.Command("sh", append([]string{"-c", `mount --bind "$0" "$1" && shift && exec "$@"`, filepath.Join(root, filepath.Dir(condaDir)), filepath.Dir(condaDir),
			program, "create", "--yes", "--quiet", "--prefix", condaDir, "--override-channels", "--channel", "conda-forge"}, line.Packages...)...)
		create.SysProcAttr = linux.Process{Unshare: linux.NewMounts}.Attributes()
		if said, err := create.CombinedOutput(); err != nil {
			return "", fmt.Errorf("%s create: %w\n%s", program, err, said)
		}
		script := exec.Command("chroot", root, "/bin/sh", "-c", fmt.Sprintf(exchange, line.Want))
		script.Env = []string{"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LANG=C"}
		if said, err := script.CombinedOutput(); err != nil {
			return "", fmt.Errorf("putting RabbitMQ %s in its place: %w\n%s", line.Want, err, said)
		}
		return line.Want, nil
	}
}

// conda is a program that installs packages of conda-forge.
func conda() (path string, err error) {
	for _, name := range []string{"micromamba", "conda"} {
		if path, err = exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", errors.New("this version comes from conda-forge: install micromamba (or conda), so that it is in PATH")
}
