package main

import (
	"fmt"
	"os"
	"strconv"
	"strings"
)

// ticksPerSecond is the unit of CPU times in /proc.
const ticksPerSecond = 100

// cpuTimes are CPU seconds, or CPUs in use when they are divided by a duration.
type cpuTimes struct {
	brokers   map[string]float64
	generator float64
	// idle is what no process of the machine has used.
	idle float64
}

func readCPUTimes(clusters map[string]*node) (times cpuTimes, err error) {
	times.brokers = map[string]float64{}
	for name, n := range clusters {
		times.brokers[name], err = groupSeconds(strconv.Itoa(n.PID))
		if err != nil {
			return times, err
		}
	}

	times.generator, err = processSeconds("self")
	if err != nil {
		return times, err
	}

	machine, err := os.ReadFile("/proc/stat")
	if err != nil {
		return times, err
	}
	times.idle, err = seconds(strings.Fields(string(machine))[4:6]) // idle and iowait
	return times, err
}

// since returns the CPUs that were in use after an earlier reading.
func (t cpuTimes) since(earlier cpuTimes, elapsed float64) cpuTimes {
	used := cpuTimes{brokers: map[string]float64{}, generator: (t.generator - earlier.generator) / elapsed, idle: (t.idle - earlier.idle) / elapsed}
	for name, total := range t.brokers {
		used.brokers[name] = (total - earlier.brokers[name]) / elapsed
	}
	return used
}

// groupSeconds is the CPU time of the process group that a broker runs in.
func groupSeconds(group string) (total float64, err error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return 0, err
	}

	for _, entry := range entries {
		fields, err := statOf(entry.Name())
		if err != nil || fields[2] != group { // not a process, or one that has ended
			continue
		}
		used, err := seconds(fields[11:13])
		if err != nil {
			return 0, err
		}
		total += used
	}

	if total == 0 {
		return 0, fmt.Errorf("process group %s has no CPU time: its broker has ended", group)
	}
	return total, nil
}

func processSeconds(pid string) (float64, error) {
	fields, err := statOf(pid)
	if err != nil {
		return 0, err
	}
	return seconds(fields[11:13])
}

// statOf returns the fields of a process that follow its name. Field 2 is its group, and 11 and 12 are its user and system time.
func statOf(pid string) ([]string, error) {
	text, err := os.ReadFile("/proc/" + pid + "/stat")
	if err != nil {
		return nil, err
	}
	return strings.Fields(string(text[strings.LastIndex(string(text), ")")+1:])), nil
}

func seconds(ticks []string) (total float64, err error) {
	for _, field := range ticks {
		n, err := strconv.ParseFloat(field, 64)
		if err != nil {
			return 0, err
		}
		total += n / ticksPerSecond
	}
	return total, nil
}
