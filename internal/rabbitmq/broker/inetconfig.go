package broker

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// inetSettings are those that Erlang's name resolver takes from a file, and what follows their name. Erlang reads no further than to one
// that it does not know, and says so in the log alone.
// Source: https://www.erlang.org/doc/apps/erts/inet_cfg.html
var inetSettings = map[string][]inetShape{
	"alt_nameserver":         {inetAddress},
	"cache_refresh":          {inetNumber},
	"cache_size":             {inetCount},
	"domain":                 {inetText},
	"edns":                   {inetVersion},
	"host":                   {inetAddress, inetTexts},
	"lookup":                 {inetLookup},
	"retry":                  {inetNumber},
	"servfail_retry_timeout": {inetCount},
	"timeout":                {inetNumber},
	"udp_payload_size":       {inetSize},
	"usevc":                  {inetBoolean},
}

// ownedInetSettings are refused, with the reason.
var ownedInetSettings = map[string]string{
	"clear_hosts": "would remove the node's own host name, which Warren adds there",
	"hosts_file":  "is set by Warren, with the node's own host name: add hosts with {host, Address, [Name]}",
	"inet6":       "is set by Warren: use network.ipFamilies",
	"nameserver":  "comes from the pod's DNS settings, which nodes need to find each other: add another with alt_nameserver",
	"resolv_conf": "comes from the pod's DNS settings, which nodes need to find each other",
	"search":      "comes from the pod's DNS settings, which nodes need to find each other",
}

// mostInetTerms is more than any name resolver needs.
const mostInetTerms = 1000

type inetShape struct {
	what string
	is   func(term) bool
}

var (
	inetText    = inetShape{"a string without spaces, such as \"cluster.local\"", func(t term) bool { return t.kind == stringTerm && !strings.ContainsAny(t.text, " \t\n") }}
	inetNumber  = inetShape{"a number of 1 or more", isNumber(1, math.MaxInt32)}
	inetCount   = inetShape{"a number", isNumber(0, math.MaxInt32)}
	inetSize    = inetShape{"a number from 512 to 65535", isNumber(512, math.MaxUint16)}
	inetBoolean = inetShape{"true or false", func(t term) bool { return t.isAtom("true", "false") }}
	inetVersion = inetShape{"false or 0", func(t term) bool { return t.isAtom("false") || isNumber(0, 0)(t) }}
	inetTexts   = inetShape{"a list of strings, such as [\"cluster.local\"]", func(t term) bool { return t.kind == listTerm && len(t.parts) > 0 && all(t.parts, inetText.is) }}
	inetAddress = inetShape{"an address of 4 or 8 numbers, such as {10,0,0,10}", func(t term) bool {
		return t.kind == tupleTerm && (len(t.parts) == 4 && all(t.parts, isNumber(0, math.MaxUint8)) || len(t.parts) == 8 && all(t.parts, isNumber(0, math.MaxUint16)))
	}}
	inetLookup = inetShape{"file, where Warren adds the node's own host name, and then native, dns or both, such as [file, dns]", func(t term) bool {
		return t.kind == listTerm && len(t.parts) > 1 && t.parts[0].isAtom("file") &&
			all(t.parts[1:], func(way term) bool { return way.isAtom("native", "dns") })
	}}
)

func (t term) isAtom(names ...string) bool {
	return t.kind == atomTerm && slices.Contains(names, t.text)
}

func isNumber(least, most int) func(term) bool {
	return func(t term) bool {
		n, err := strconv.Atoi(t.text)
		return t.kind == numberTerm && err == nil && n >= least && n <= most
	}
}

func all(terms []term, is func(term) bool) bool {
	return !slices.ContainsFunc(terms, func(t term) bool { return !is(t) })
}

// InetConfigFaults says why a text must not be the configuration of Erlang's name resolver: nothing if it may.
func InetConfigFaults(text string) (faults []string) {
	terms, err := parseTerms(text, mostInetTerms)
	if err != nil {
		return []string{"it is not valid Erlang terms, so Erlang would ignore the whole file, including the lines that Warren adds: " + err.Error()}
	}
	for _, t := range terms {
		if fault := inetFault(t); fault != "" {
			faults = append(faults, fault)
		}
	}
	return faults
}

func inetFault(t term) string {
	var values []term
	if t.kind == tupleTerm && len(t.parts) > 0 {
		t, values = t.parts[0], t.parts[1:]
	}
	name := t.text
	if why := ownedInetSettings[name]; why != "" {
		return name + " " + why
	}
	shapes, known := inetSettings[name]
	if !known {
		return fmt.Sprintf("%q is not a setting of Erlang's name resolver, and Erlang would ignore the rest of the file%s", name, suggestion(name, slices.Sorted(maps.Keys(inetSettings))))
	}
	if t.kind != atomTerm {
		return name + " is an atom: remove the quotes"
	}
	if len(values) != len(shapes) {
		return fmt.Sprintf("%s takes %d values, not %d", name, len(shapes), len(values))
	}
	for i, shape := range shapes {
		if !shape.is(values[i]) {
			return fmt.Sprintf("%s takes %s", name, shape.what)
		}
	}
	return ""
}
