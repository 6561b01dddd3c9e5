package convert

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

const mebi = 1 << 20

var byteSize = regexp.MustCompile(`(?i)^([0-9]{1,18})(?:([kmgt])(i?)(b?))?$`)

// bytes reads a size of rabbitmq.conf; nil for an absent or invalid line.
func (c *conversion) bytes(l line) *resource.Quantity {
	if l.from == nil {
		return nil
	}
	match := byteSize.FindStringSubmatch(l.plain())
	if match == nil {
		c.note(NotCarried, l.from, "it is not a size that RabbitMQ reads, such as 2GB or 512MiB, so Warren's default applies")
		return nil
	}
	unit := strings.ToUpper(match[2]) + strings.ToLower(match[3])
	if unit != "" && match[3]+match[4] == "" {
		c.note(Changed, l.from, "%s is read as a power of 1000; RabbitMQ up to 3.12 read it as a power of 1024", unit)
	}
	if unit == "K" {
		unit = "k"
	}
	return new(resource.MustParse(match[1] + unit))
}

// fraction reads a relative limit; 0 for an absent or invalid line.
func (c *conversion) fraction(l line) float64 {
	if l.from == nil {
		return 0
	}
	value, err := strconv.ParseFloat(l.plain(), 64)
	if err != nil || !(value > 0 && value < 1000) {
		c.note(NotCarried, l.from, "it is not a positive number such as 0.6, so Warren's default applies")
		return 0
	}
	return value
}

// sized is the spec with the defaults that the alarms depend on.
func (c *conversion) sized() v1alpha1.WorkloadClusterSpec {
	spec := *c.spec.DeepCopy()
	if spec.Resources.Limits.Memory.IsZero() {
		spec.Resources.Limits.Memory = resource.MustParse("4Gi")
	}
	if spec.Storage.Size.IsZero() {
		spec.Storage.Size = resource.MustParse("10Gi")
	}
	return spec
}

const absoluteWins = "it had no effect, because an absolute limit takes precedence"

// applyWatermark keeps the memory alarm at the same number of bytes, as far as spec.memory.highWatermark allows.
func (c *conversion) applyWatermark() {
	absolute, relative := c.takeLine("vm_memory_high_watermark.absolute"), c.takeLine("vm_memory_high_watermark.relative")
	override := c.takeLine("total_memory_available_override_value")
	spec := c.sized()
	spec.Memory.HighWatermark = 1
	usable, total := float64(*tuning.Decide(spec).MemoryHighWatermark), spec.Resources.Limits.Memory.AsApproximateFloat64()
	if size := c.bytes(override); size != nil {
		total = size.AsApproximateFloat64()
		c.note(Changed, override.from, "Warren derives the available memory from spec.resources.limits.memory: %.0f MiB", usable/mebi)
	} else if c.old.headroom || c.old.service == "" {
		total = usable
	}
	alarm, from := c.fraction(relative)*total, relative.from
	if size := c.bytes(absolute); size != nil {
		c.note(Redundant, relative.from, absoluteWins)
		alarm, from = size.AsApproximateFloat64(), absolute.from
	}
	if alarm == 0 {
		c.remark(Changed, "memory alarm", "publishers are blocked at %.0f MiB: 0.6 of the memory limit less a headroom. RabbitMQ's "+
			"default is 0.4 up to 3.13 and 0.6 from 4.0; set spec.memory.highWatermark for another", 0.6*usable/mebi)
		return
	}
	wanted := math.Round(alarm/usable*100) / 100
	c.spec.Memory.HighWatermark = min(max(wanted, 0.1), 0.9)
	if c.spec.Memory.HighWatermark != wanted {
		c.note(Changed, from, "publishers are blocked at %.0f MiB instead of %.0f MiB: spec.memory.highWatermark is 0.1 to 0.9 "+
			"of the memory limit less a headroom", c.spec.Memory.HighWatermark*usable/mebi, alarm/mebi)
		return
	}
	c.carry("spec.memory.highWatermark", from)
	if from == absolute.from {
		c.remark(Changed, "memory alarm", "it is at %.0f MiB as before, but is now a fraction of the memory limit: adjust "+
			"spec.memory.highWatermark if you change spec.resources.limits.memory", alarm/mebi)
	}
}

func (c *conversion) applyDiskLimit() {
	absolute, relative := c.takeLine("disk_free_limit.absolute"), c.takeLine("disk_free_limit.relative")
	spec := c.sized()
	limit, from := c.bytes(absolute), absolute.from
	switch factor := c.fraction(relative); {
	case factor == 0:
	case limit != nil:
		c.note(Redundant, relative.from, absoluteWins)
	case c.old.diskLimit != "":
		limit, from = new(resource.MustParse(c.old.diskLimit)), relative.from
		c.note(Changed, from, "it had no effect, because the operator's absolute limit of %s takes precedence; "+
			"that limit is converted instead", limit)
	default:
		size := math.Round(factor * spec.Resources.Limits.Memory.AsApproximateFloat64() / mebi)
		limit, from = resource.NewQuantity(int64(size)*mebi, resource.BinarySI), relative.from
		c.note(Changed, from, "it becomes a fixed %s, and no longer follows the memory limit", limit)
	}
	byDefault := *tuning.Decide(spec).DiskFreeLimit / mebi
	switch {
	case limit == nil:
		c.remark(Changed, "disk alarm", "publishers are blocked below %d MiB of free space instead of %s: set spec.disk.freeLimit "+
			"for another", byDefault, cmp.Or(c.old.diskLimit, "50M"))
	case limit.Sign() <= 0 || limit.Cmp(spec.Storage.Size) >= 0:
		c.note(Changed, from, "%s does not fit a volume of %s, so Warren's default of %d MiB applies", limit, &spec.Storage.Size, byDefault)
	default:
		c.spec.Disk.FreeLimit = limit
		c.carry("spec.disk.freeLimit", from)
	}
}
