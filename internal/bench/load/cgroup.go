package load

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/procfs"

	"github.com/warren-mq/warren/internal/bench"
)

// cgroups are the folders of one process's control groups, of either version.
type cgroups struct {
	root    string // what the folders are below
	unified bool   // version 2: one folder for all
	cpu     string // of version 1, only this controller is read
}

const cgroupRoot = "/sys/fs/cgroup"

// cgroupsOf finds the control groups of a process by /proc. Folders that cannot be found are those of the root.
func cgroupsOf(pid int) cgroups {
	var memberships []procfs.Cgroup
	process, err := procfs.NewProc(pid)
	if err == nil {
		memberships, err = process.Cgroups()
	}
	if err != nil {
		return cgroups{root: cgroupRoot, cpu: cgroupRoot}
	}
	return locateCgroups(cgroupRoot, memberships)
}

func locateCgroups(root string, memberships []procfs.Cgroup) cgroups {
	for _, m := range memberships {
		if slices.Contains(m.Controllers, "cpu") {
			together := filepath.Join(root, strings.Join(m.Controllers, ","), m.Path)
			return cgroups{root: root, cpu: firstThere(together, filepath.Join(root, "cpu", m.Path), filepath.Join(root, "cpu"))}
		}
	}
	for _, m := range memberships {
		if len(m.Controllers) == 0 {
			return cgroups{root: root, unified: true, cpu: filepath.Join(root, m.Path)}
		}
	}
	return cgroups{root: root}
}

// firstThere is the first folder that is there, else the last one. In a container of version 1 the kernel names a group by the
// path that it has outside, and inside it is the controller's own folder.
func firstThere(folders ...string) string {
	for _, at := range folders {
		if _, err := os.Stat(at); err == nil {
			return at
		}
	}
	return folders[len(folders)-1]
}

// Probe reads what the kernel says of one broker node: of its control groups, or, where the node has none of its own, of its
// processes.
type Probe struct {
	// Node is the Erlang name of the broker node.
	Node string
	// Cgroup is the folder of the node's control group (version 2), as /sys/fs/cgroup/kubepods.slice/….
	Cgroup string
	// PID is a process of the node; its descendants count too. 0 when Cgroup alone is known.
	PID int
}

// Read gives the figures that can be had. It is an error when none can.
func (p Probe) Read() (bench.Sample, error) {
	s := bench.Sample{Node: p.Node}
	found := false
	if p.Cgroup != "" {
		found = readCgroup(&s, cgroups{root: cgroupRoot, unified: true, cpu: p.Cgroup})
	}
	if p.PID != 0 {
		own := cgroupsOf(p.PID)
		if p.Cgroup == "" && own.unified && own.cpu != cgroupRoot && own.cpu != cgroupsOf(os.Getpid()).cpu {
			found = readCgroup(&s, own)
		}
		if !found {
			if found = readProcesses(&s, p.PID); found {
				readLimits(&s, own)
			}
		}
		if receive, transmit, ok := networkBytes(readText(fmt.Sprintf("/proc/%d/net", p.PID), "dev")); ok {
			s.NetworkReceiveBytesTotal, s.NetworkTransmitBytesTotal = &receive, &transmit
		}
	}
	if !found {
		return s, fmt.Errorf("cannot read the cgroup or the processes of node %q", p.Node)
	}
	return s, nil
}

// readLimits adds how many CPUs the groups of a process allow it, and of a group of its own in version 1 how long it was throttled.
func readLimits(s *bench.Sample, own cgroups) {
	if quota, ok := cpuQuota(own); ok {
		s.CPULimitCores = new(min(*s.CPULimitCores, quota))
	}
	if !own.unified && own.cpu != cgroupsOf(os.Getpid()).cpu {
		throttlingV1(s, pairs(readText(own.cpu, "cpu.stat")))
	}
}

// readCgroup reads version 2. It tells whether there was a figure.
func readCgroup(s *bench.Sample, g cgroups) bool {
	found := cgroupFigures(s, func(name string) string { return readText(g.cpu, name) })
	s.MemoryUsedBytes = plain(readText(g.cpu, "memory.current"))
	limit := float64(runtime.NumCPU())
	if quota, ok := cpuQuota(g); ok {
		limit = min(limit, quota)
	}
	s.CPULimitCores = &limit
	return found
}

// cgroupFigures reads the figures of version 2, and tells whether there was one. What is not there stays unknown.
func cgroupFigures(s *bench.Sample, read func(name string) string) bool {
	stat := pairs(read("cpu.stat"))
	s.CPUSecondsTotal = scaled(stat, "usage_usec", 1e-6)
	s.CPUThrottledSecondsTotal = scaled(stat, "throttled_usec", 1e-6)
	s.CPUPeriodsTotal, s.CPUThrottledPeriodsTotal = scaled(stat, "nr_periods", 1), scaled(stat, "nr_throttled", 1)
	s.ContainerMemoryBytes = withoutCache(read("memory.current"), pairs(read("memory.stat")), "inactive_file")
	s.MemoryLimitBytes = plain(read("memory.max"))
	if io := read("io.stat"); io != "" {
		read, written, writes := parseIOStat(io)
		s.DiskReadBytesTotal, s.DiskWriteBytesTotal, s.DiskWritesTotal = &read, &written, &writes
	}
	if total, ok := parsePressure(read("cpu.pressure")); ok {
		s.CPUPressureSecondsTotal = &total
	}
	if total, ok := parsePressure(read("io.pressure")); ok {
		s.IOPressureSecondsTotal = &total
	}
	return s.CPUSecondsTotal != nil || s.ContainerMemoryBytes != nil
}

// noLimit is more than any machine has: version 1 writes a number near to 2^63 where there is no limit.
const noLimit = 1 << 60

// cgroupFiguresV1 are those of version 1, whose files are in folders of their own.
func cgroupFiguresV1(s *bench.Sample, read func(name string) string) bool {
	if usage := plain(read("cpuacct/cpuacct.usage")); usage != nil {
		s.CPUSecondsTotal = new(*usage * 1e-9)
	}
	throttlingV1(s, pairs(read("cpu/cpu.stat")))
	s.ContainerMemoryBytes = withoutCache(read("memory/memory.usage_in_bytes"), pairs(read("memory/memory.stat")), "total_inactive_file")
	if most := plain(read("memory/memory.limit_in_bytes")); most != nil && *most < noLimit {
		s.MemoryLimitBytes = most
	}
	return s.CPUSecondsTotal != nil || s.ContainerMemoryBytes != nil
}

func throttlingV1(s *bench.Sample, stat map[string]float64) {
	s.CPUThrottledSecondsTotal = scaled(stat, "throttled_time", 1e-9)
	s.CPUPeriodsTotal, s.CPUThrottledPeriodsTotal = scaled(stat, "nr_periods", 1), scaled(stat, "nr_throttled", 1)
}

// withoutCache is what cannot be dropped when memory runs short; all of it where the cache is not known.
func withoutCache(used string, stat map[string]float64, cache string) *float64 {
	value := plain(used)
	if value != nil {
		*value = max(*value-stat[cache], 0)
	}
	return value
}

// plain number; nil for anything else, as "max".
func plain(text string) *float64 {
	value, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
	if err != nil {
		return nil
	}
	return &value
}

// CgroupScript prints, for each line that it reads, the files of the control group in which its container is, of either version, and
// the counters of its network, and then CgroupEnd. The name of each file comes before it. Before its first answer it says on which
// machine it is.
const CgroupScript = `cd /sys/fs/cgroup || exit 1
files=
for f in cpu.stat cpu.max memory.current memory.max memory.stat io.stat cpu.pressure io.pressure \
	cpuacct/cpuacct.usage cpu/cpu.stat cpu/cpu.cfs_quota_us cpu/cpu.cfs_period_us \
	memory/memory.usage_in_bytes memory/memory.limit_in_bytes memory/memory.stat; do
	[ -r "$f" ] && files="$files $f"
done
[ -n "$files" ] || exit 2
[ -r ` + networkFile + ` ] && files="$files ` + networkFile + `"
echo "==> ` + cpuFile + ` <=="
sed '/^$/q' ` + cpuFile + ` 2>/dev/null
tail -n +1 /dev/null ` + kernelFile + ` 2>/dev/null
while read -r _; do
	tail -n +1 /dev/null $files 2>/dev/null
	echo "` + CgroupEnd + `"
done`

const (
	// CgroupEnd is the last line of an answer of CgroupScript.
	CgroupEnd   = "==> end <=="
	networkFile = "/proc/net/dev"
)

// answered are the files of an answer of CgroupScript.
func answered(text string) func(name string) string {
	files := map[string]string{}
	name := ""
	for line := range strings.Lines(text) {
		if head, found := strings.CutPrefix(strings.TrimSpace(line), "==> "); found {
			name = strings.TrimSuffix(head, " <==")
			continue
		}
		files[name] += line
	}
	return func(name string) string { return strings.TrimSpace(files[name]) }
}

// CgroupMachine reads the first answer of CgroupScript.
func CgroupMachine(text string) Machine { return machineOf(answered(text)) }

// CgroupSample reads an answer of CgroupScript. It is false when there is no figure of the control group in it.
func CgroupSample(node, text string) (bench.Sample, bool) {
	read := answered(text)
	s := bench.Sample{Node: node}
	found := cgroupFigures(&s, read)
	if !found {
		found = cgroupFiguresV1(&s, read)
	}
	if quota, ok := quotaOf(read("cpu.max"), read("cpu/cpu.cfs_quota_us"), read("cpu/cpu.cfs_period_us")); ok {
		s.CPULimitCores = &quota
	}
	if receive, transmit, ok := networkBytes(read(networkFile)); ok {
		s.NetworkReceiveBytesTotal, s.NetworkTransmitBytesTotal = &receive, &transmit
	}
	return s, found
}

// quotaOf is the number of cores by cpu.max, or else by the two files of version 1.
func quotaOf(most, quota, period string) (float64, bool) {
	if fields := strings.Fields(most); len(fields) == 2 {
		quota, period = fields[0], fields[1]
	}
	q, p := plain(quota), plain(period)
	if q == nil || p == nil || *q <= 0 || *p <= 0 {
		return 0, false
	}
	return *q / *p, true
}

// pairs are lines "key number".
func pairs(text string) map[string]float64 {
	values := map[string]float64{}
	for line := range strings.Lines(text) {
		key, number, _ := strings.Cut(strings.TrimSpace(line), " ")
		if value, err := strconv.ParseFloat(strings.TrimSpace(number), 64); err == nil {
			values[key] = value
		}
	}
	return values
}

func scaled(values map[string]float64, key string, by float64) *float64 {
	value, ok := values[key]
	if !ok {
		return nil
	}
	value *= by
	return &value
}

// parseIOStat sums io.stat over devices: "8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=0 dios=0".
func parseIOStat(text string) (read, written, writes float64) {
	for field := range strings.FieldsSeq(text) {
		key, number, _ := strings.Cut(field, "=")
		value, err := strconv.ParseFloat(number, 64)
		if err != nil {
			continue
		}
		switch key {
		case "rbytes":
			read += value
		case "wbytes":
			written += value
		case "wios":
			writes += value
		}
	}
	return read, written, writes
}

// parsePressure reads "some avg10=0.00 avg60=0.00 avg300=0.00 total=123": microseconds in which a task waited.
func parsePressure(text string) (float64, bool) {
	first, _, _ := strings.Cut(text, "\n")
	if _, total, found := strings.Cut(first, "total="); found && strings.HasPrefix(first, "some ") {
		value, err := strconv.ParseFloat(total, 64)
		return value * 1e-6, err == nil
	}
	return 0, false
}

// clockTick is the unit of /proc/PID/stat: USER_HZ, which is 100 on every architecture that Go supports.
const clockTick = 0.01

// readProcesses sums CPU time, memory and disk over a process and its descendants.
func readProcesses(s *bench.Sample, root int) bool {
	members := descendants(root)
	if len(members) == 0 {
		return false
	}
	var cpu, memory, read, written float64
	io := false
	for _, process := range members {
		cpu += process.stat.CPUTime() + float64(process.stat.CUTime+process.stat.CSTime)*clockTick // with its ended children
		if statm, err := process.Statm(); err == nil {
			memory += float64(statm.ResidentBytes())
		}
		if counters, err := process.IO(); err == nil {
			io = true
			read, written = read+float64(counters.ReadBytes), written+float64(counters.WriteBytes)
		}
	}
	limit := float64(runtime.NumCPU())
	s.CPUSecondsTotal, s.CPULimitCores, s.MemoryUsedBytes = &cpu, &limit, &memory
	if io {
		s.DiskReadBytesTotal, s.DiskWriteBytesTotal = &read, &written
	}
	return true
}

type process struct {
	procfs.Proc
	stat procfs.ProcStat
}

// descendants of a process, with itself; none if it has exited.
func descendants(root int) []process {
	all, err := procfs.AllProcs()
	if err != nil {
		return nil
	}
	var found []process
	children := map[int][]process{}
	for _, p := range all {
		stat, err := p.Stat()
		switch {
		case err != nil: // it has exited since
		case p.PID == root:
			found = append(found, process{p, stat})
		default:
			children[stat.PPID] = append(children[stat.PPID], process{p, stat})
		}
	}
	for i := 0; i < len(found); i++ {
		found = append(found, children[found[i].PID]...)
	}
	return found
}

// networkBytes sums those of /proc/net/dev over devices but loopback, or over all when there is no other traffic: a broker on
// loopback is a broker under test. It is false when no device is told.
func networkBytes(text string) (receive, transmit float64, ok bool) {
	var loop [2]float64
	for line := range strings.Lines(text) {
		name, rest, found := strings.Cut(line, ":")
		fields := strings.Fields(rest)
		if !found || len(fields) < 9 {
			continue
		}
		in, err1 := strconv.ParseFloat(fields[0], 64)
		out, err2 := strconv.ParseFloat(fields[8], 64)
		if err1 != nil || err2 != nil {
			continue
		}
		ok = true
		if strings.TrimSpace(name) == "lo" {
			loop = [2]float64{in, out}
			continue
		}
		receive, transmit = receive+in, transmit+out
	}
	if receive == 0 && transmit == 0 {
		receive, transmit = loop[0], loop[1]
	}
	return receive, transmit, ok
}
