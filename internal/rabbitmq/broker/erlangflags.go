package broker

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// emulatorFlag has at most one value. RabbitMQ's start script splits at spaces and knows no quotes.
	emulatorFlag = regexp.MustCompile(`^\+[A-Za-z][!-~]*( [^-+\s][!-~]*)?$`)
	// settingFlag sets something of one of Erlang's applications that start before advanced.config is read.
	settingFlag = regexp.MustCompile(`^-(kernel|ssl|crypto) ([a-z]\w*) [^-+\s][!-~]*$`)
)

// tunedFlags are emulator flags that the operator sets or that override those.
var tunedFlags = []struct {
	flag *regexp.Regexp
	why  string
}{
	{regexp.MustCompile(`^\+S($|[^D])`), "sets the number of schedulers: use erlang.schedulers"},
	{regexp.MustCompile(`^\+(stbt|sbt|sct)`), "sets the binding of schedulers: use erlang.bindType"},
	{regexp.MustCompile(`^\+Q`), "sets the limit of Erlang ports: use connections.maxPerNode"},
}

// distributionSettings of the kernel decide how nodes find and reach each other.
var distributionSettings = []string{
	"connect_all", "dist_auto_connect", "dist_listen", "epmd_module", "erl_epmd_node_listen_port", "inet_dist_listen_max",
	"inet_dist_listen_min", "inet_dist_use_interface", "inetrc", "net_setuptime", "prevent_overlapping_partitions", "start_distribution",
}

// ErlangFlagFault is why nodes must not start with a flag and its values; "" if they may. It quotes no value.
func ErlangFlagFault(flag string) string {
	name, _, _ := strings.Cut(flag, " ")
	for _, tuned := range tunedFlags {
		if tuned.flag.MatchString(flag) {
			return name + " " + tuned.why
		}
	}
	switch setting := settingFlag.FindStringSubmatch(flag); {
	case setting != nil && setting[1] == "kernel" && slices.Contains(distributionSettings, setting[2]):
		return "-kernel " + setting[2] + " changes how the nodes reach each other, which the operator configures: remove it"
	case setting != nil || emulatorFlag.MatchString(flag):
		return ""
	}
	return name + ` is not accepted in this form: an item is "+FLAG", "+FLAG VALUE", or -kernel, -ssl or -crypto with a key and a value. ` +
		"Other settings belong in config or advancedConfig"
}
