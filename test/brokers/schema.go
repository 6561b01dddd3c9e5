package brokers

import (
	"fmt"
	"slices"
	"strings"
)

// ConfigKey is a key of rabbitmq.conf, in which $word stands for any one segment, and the plugin that it belongs to.
type ConfigKey struct{ Pattern, Owner string }

// Covers reports whether a key, or a pattern of keys, matches.
func (k ConfigKey) Covers(key string) bool {
	matches := func(want, got string) bool { return want == got || strings.HasPrefix(want, "$") }
	return slices.EqualFunc(strings.Split(k.Pattern, "."), strings.Split(key, "."), matches)
}

// schemaKeys prints the keys in the schemas of all plugins that a node ships with. A plugin's schema builds on that of the broker.
// A schema can have a key only to reject it: its translation then fails without reading the configuration, here a mere atom.
const schemaKeys = `
{ok, Path} = application:get_env(rabbit, plugins_dir),
Files = lists:append([filelib:wildcard(Dir ++ "/*/priv/schema/*.schema") || Dir <- string:tokens(Path, ":")]),
Owner = fun(File) -> filename:basename(File, ".schema") end,
{Own, Others} = lists:partition(fun(File) -> Owner(File) =:= "rabbit" end, Files),
Names = fun(Mapping) -> [cuttlefish_mapping:variable(Mapping) |
  case erlang:function_exported(cuttlefish_mapping, aliases, 1) of true -> cuttlefish_mapping:aliases(Mapping); false -> [] end] end,
Rejects = fun(Translation) ->
  try (cuttlefish_translation:func(Translation))(unreadable), false catch throw:{invalid, _} -> true; _:_ -> false end end,
Keys = fun(Some) -> {Translations, Mappings, _} = cuttlefish_schema:files(Some),
  Rejected = [cuttlefish_translation:mapping(T) || T <- Translations, Rejects(T)],
  [lists:flatten(lists:join(".", Name)) ||
    Mapping <- Mappings, not lists:member(cuttlefish_mapping:mapping(Mapping), Rejected), Name <- Names(Mapping)] end,
Show = fun(Who, Found) -> [io:format("key ~s ~s~n", [Key, Who]) || Key <- Found] end,
Base = Keys(Own),
Show("rabbit", Base),
[Show(Owner(File), Keys(Own ++ [File]) -- Base) || File <- Others],
ok.`

// backported reports whether a key is only in Debian's build of a version, with a fix of a later one.
func backported(version, key string) bool {
	return strings.HasPrefix(version, "3.10.") && key == "management.http.max_body_size"
}

// ConfigKeys are the keys of rabbitmq.conf that the broker's version accepts.
func (b *Broker) ConfigKeys() (keys []ConfigKey, err error) {
	answer, err := b.Run("rabbitmqctl", "-q", "eval", schemaKeys)
	if err != nil {
		return nil, err
	}
	for line := range strings.Lines(string(answer)) {
		if words := strings.Fields(line); len(words) == 3 && words[0] == "key" && !backported(b.Version, words[1]) {
			keys = append(keys, ConfigKey{Pattern: words[1], Owner: words[2]})
		}
	}
	const fewest = 500
	if len(keys) < fewest {
		return nil, fmt.Errorf("the node names only %d keys: %.300s", len(keys), answer)
	}
	return keys, nil
}
