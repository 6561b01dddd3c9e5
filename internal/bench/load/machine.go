package load

import (
	"os"
	"strings"
)

// Machine is that on which a process runs. What is "" is not known.
type Machine struct {
	// CPUModel by /proc/cpuinfo, and Kernel as `uname -r`.
	CPUModel, Kernel string
}

const (
	cpuFile    = "/proc/cpuinfo"
	kernelFile = "/proc/sys/kernel/osrelease"
)

// ThisMachine is that of this process.
func ThisMachine() Machine {
	read := func(name string) string {
		text, err := os.ReadFile(name)
		if err != nil {
			return ""
		}
		return string(text)
	}
	return machineOf(read)
}

func machineOf(read func(name string) string) Machine {
	return Machine{CPUModel: cpuModel(read(cpuFile)), Kernel: strings.TrimSpace(read(kernelFile))}
}

// cpuModel of the first processor in a cpuinfo. ARM has no name for it, but two numbers.
func cpuModel(text string) string {
	fields := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, found := strings.Cut(line, ":")
		if name = strings.TrimSpace(name); found && fields[name] == "" {
			fields[name] = strings.TrimSpace(value)
		}
	}
	implementer, part := fields["CPU implementer"], fields["CPU part"]
	if fields["model name"] == "" && implementer != "" && part != "" {
		return "ARM " + implementer + " " + part
	}
	return fields["model name"]
}
