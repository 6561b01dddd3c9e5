package convert

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var (
	// erlangFlag is a flag with its values.
	erlangFlag   = regexp.MustCompile(`(^|\s)[-+]\S+(\s+[^-+\s]\S*)*`)
	schedulerArg = regexp.MustCompile(`^\+S ?(\d{1,3})(?::(\d{1,3}))?$`)
)

// erlangFlags carries +S to spec.erlang.schedulers, and the flags that Warren accepts to spec.erlang.additionalFlags.
func (c *conversion) erlangFlags(v envVar) {
	flags := erlangFlag.FindAllString(v.value, -1)
	if len(flags) == 0 || strings.TrimSpace(erlangFlag.ReplaceAllString(v.value, "")) != "" {
		c.note(NotCarried, v.from, "it is not a plain list of flags: add them to spec.erlang.additionalFlags")
		return
	}
	var left []string
	for _, flag := range flags {
		words := strings.Fields(flag)
		flag = strings.Join(words, " ")
		match := schedulerArg.FindStringSubmatch(flag)
		switch fault := broker.ErlangFlagFault(flag); {
		case match != nil:
			count, _ := strconv.ParseInt(cmp.Or(match[2], match[1]), 10, 32) // at most three digits
			c.schedulers(int32(count))
		case c.passwords.secretArguments(words):
			left = append(left, "one may contain a password")
		case fault != "":
			left = append(left, fault)
		default:
			c.spec.Erlang.AdditionalFlags = append(c.spec.Erlang.AdditionalFlags, flag)
		}
	}
	if len(left) == 0 {
		c.carryVariable("spec.erlang", v.from)
	} else {
		c.note(Changed, v.from, "%d of %d flags are not carried over to spec.erlang: %s", len(left), len(flags), strings.Join(left, "; "))
	}
}
