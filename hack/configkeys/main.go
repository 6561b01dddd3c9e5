// Command configkeys updates the table of rabbitmq.conf keys from the schemas of real brokers, one for each release series that is
// named. It leaves the other series as they are, and the patch release in which a key first appeared.
package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

const file = "internal/rabbitmq/broker/configkeys.txt"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "configkeys:", err)
		os.Exit(1)
	}
}

func run(series []string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	keys, err := parse(string(text))
	if err != nil {
		return err
	}
	for _, name := range series {
		version, accepted, err := ask(name)
		if err != nil {
			return err
		}
		keys.update(version, accepted)
		fmt.Printf("RabbitMQ %s accepts %d keys\n", version, len(accepted))
	}
	return os.WriteFile(file, []byte(keys.String()), 0o644)
}

func ask(series string) (version broker.Version, keys []brokers.ConfigKey, err error) {
	node, err := brokers.Start(series, fmt.Sprint("keys-", os.Getpid()), "--plugins", "rabbitmq_management,rabbitmq_prometheus")
	defer func() { err = errors.Join(err, node.Stop()) }()
	if err != nil {
		return version, nil, err
	}
	if version, err = broker.ParseVersion(node.Version); err != nil {
		return version, nil, err
	}
	keys, err = node.ConfigKeys()
	return version, keys, err
}

// table has, for each key, the first version of each release series that accepts it.
type table map[brokers.ConfigKey]map[string]broker.Version

func parse(text string) (table, error) {
	out := table{}
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		if len(words) != 3 {
			return nil, fmt.Errorf("%s: %q is not a key, a plugin and versions", file, line)
		}
		versions := strings.Split(words[2], ",")
		if words[2] == "all" {
			versions = broker.Series()
		}
		for _, name := range versions {
			version, err := broker.ParseVersion(name)
			if err != nil {
				return nil, err
			}
			out.add(brokers.ConfigKey{Pattern: words[0], Owner: words[1]}, version)
		}
	}
	return out, nil
}

func (t table) add(key brokers.ConfigKey, first broker.Version) {
	if t[key] == nil {
		t[key] = map[string]broker.Version{}
	}
	t[key][first.Line()] = first
}

func (t table) has(key brokers.ConfigKey, v broker.Version) bool {
	first, found := t[key][v.Line()]
	return found && first.Patch <= v.Patch
}

// update makes the table agree with one broker.
func (t table) update(v broker.Version, accepted []brokers.ConfigKey) {
	var listed []brokers.ConfigKey
	for key := range t {
		switch {
		case !t.has(key, v):
		case slices.ContainsFunc(accepted, func(k brokers.ConfigKey) bool { return k.Covers(key.Pattern) }):
			listed = append(listed, key)
		default:
			delete(t[key], v.Line())
		}
	}
	for _, key := range accepted {
		if !slices.ContainsFunc(listed, func(k brokers.ConfigKey) bool { return k.Covers(key.Pattern) }) {
			t.add(key, v)
		}
	}
}

func (t table) String() string {
	var lines []string
	for key := range t {
		var versions []string
		for _, series := range broker.Series() {
			if first, found := t[key][series]; found {
				versions = append(versions, first.String())
			}
		}
		if slices.Equal(versions, broker.Series()) {
			versions = []string{"all"}
		}
		if len(versions) > 0 {
			lines = append(lines, fmt.Sprintf("%s %s %s\n", key.Pattern, key.Owner, strings.Join(versions, ",")))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}
