package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const serverFlags = "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"

var (
	// flagsVariable matches the variables that pass flags to the Erlang of a node or of its CLI tools.
	flagsVariable = regexp.MustCompile(`^RABBITMQ_(\w+_ERL|SERVER_START)_ARGS$|^ERL_[AZ]?FLAGS$`)
	// erlangFlag is a flag with its values.
	erlangFlag   = regexp.MustCompile(`(^|\s)[-+]\S+(\s+[^-+\s]\S*)*`)
	schedulerArg = regexp.MustCompile(`^\+S ?(\d{1,3})(?::(\d{1,3}))?$`)
)

// erlangFlags carries +S to spec.erlang.schedulers, and the flags that Warren accepts to spec.erlang.additionalFlags.
func (c *conversion) erlangFlags(v envVar) {
	flags := erlangFlag.FindAllString(v.value, -1)
	if v.reference.kind != "" {
		c.unread(v.from, "its value was not read: put it into the input, and convert again")
		return
	}
	if len(flags) == 0 || strings.TrimSpace(erlangFlag.ReplaceAllString(v.value, "")) != "" {
		c.note(NotCarried, v.from, "it is not a plain list of flags: add them to spec.erlang.additionalFlags")
		return
	}
	var left []string
	outcome := Changed
	for _, flag := range flags {
		words := strings.Fields(flag)
		flag = strings.Join(words, " ")
		leftBefore := len(left)
		match := schedulerArg.FindStringSubmatch(flag)
		switch fault := broker.ErlangFlagFault(flag); {
		case match != nil && v.name != "RABBITMQ_CTL_ERL_ARGS":
			count, _ := strconv.ParseInt(cmp.Or(match[2], match[1]), 10, 32) // at most three digits
			c.schedulers(int32(count))
		case c.distributionFlag(flag):
		case v.name != serverFlags:
			left = append(left, "Warren sets this variable")
		case c.passwords.secretArguments(words):
			left = append(left, "one may contain a password")
		case fault != "":
			left = append(left, fault)
		default:
			c.spec.Erlang.AdditionalFlags = append(c.spec.Erlang.AdditionalFlags, flag)
		}
		if len(left) > leftBefore && essentialTopic(&node{value: flag, isPart: true}) != "" {
			outcome = Blocker
		}
	}
	if len(left) == 0 {
		c.carryVariable("spec.erlang", v.from)
	} else {
		c.note(outcome, v.from, "%d of %d flags are not carried over to spec.erlang: %s", len(left), len(flags),
			strings.Join(slices.Compact(left), "; "))
	}
}
