package users

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOnlyALossOfAccessClosesConnections(t *testing.T) {
	for name, c := range map[string]struct {
		edit edit
		want string
	}{
		"a new user":                  {absent, ""},
		"a new password":              {otherPassword, ""},
		"wider permissions":           {otherRead, ""},
		"the loss of administrator":   {administrator, ""},
		"another marker":              {func(in *Input) { in.Have.Tags[0] = markerPrefix + "a/b" }, ""},
		"a removed topic permission":  {func(in *Input) { in.Object.Spec.VHosts[0].TopicPermissions = nil }, ""},
		"a vhost that is new to it":   {func(in *Input) { in.Have.Permissions, in.Have.TopicPermissions = nil, nil }, ""},
		"a removed vhost":             {func(in *Input) { in.Object.Spec.VHosts = nil }, "a/b"},
		"narrower permissions":        {func(in *Input) { in.Object.Spec.VHosts[0].Permissions.Read = "^r" }, "a/b"},
		"a new topic permission":      {func(in *Input) { in.Have.TopicPermissions = nil }, "a/b"},
		"a narrower topic permission": {func(in *Input) { in.Have.TopicPermissions[0].Write = "^w|^v" }, "a/b"},
		"the loss of impersonator":    {func(in *Input) { in.Have.Tags = append(in.Have.Tags, "impersonator") }, "*"},
		"a vhost that allVHosts takes over": {func(in *Input) {
			in.Object.Spec.VHosts, in.Object.Spec.AllVHosts = nil, &v1alpha1.UserAllVHosts{}
		}, "a/b"},
		"too many vhosts to record": {func(in *Input) {
			for i := range maxRevoked + 1 {
				in.Have.Permissions = append(in.Have.Permissions, broker.Permission{VHost: fmt.Sprint(i)})
			}
		}, "*"},
	} {
		plan := PlanOf(edited("mq", []edit{c.edit}))
		if got := strings.Join(Revoked(nil, plan.Actions), " "); got != c.want || len(plan.Actions) == 0 {
			t.Errorf("%s closes %q, want %q: %+v", name, got, c.want, plan.Actions)
		}
	}
}

func TestAnOutstandingRevocationClosesNothing(t *testing.T) {
	type actions = []broker.LoginAction
	a, b := broker.LoginAction{Revokes: "a"}, broker.LoginAction{Revokes: "b"}
	for _, c := range []struct {
		recorded      string
		planned, done actions
		want          string
	}{
		{"a b", actions{a, b}, actions{a, b}, "[a b] []"},
		{"a b", nil, nil, "[a b] []"}, // after a crash
		{"a b", actions{a, b}, actions{a}, "[a] [b]"},
		{"a b", actions{b}, nil, "[a] [b]"},
		{"b", actions{b}, nil, "[] [b]"},
		{"*", actions{a, b}, actions{a}, "[a] [*]"},
		{"*", actions{b}, nil, "[] [*]"},
	} {
		if now, later := Due(strings.Fields(c.recorded), c.planned, c.done); fmt.Sprint(now, later) != c.want {
			t.Errorf("%+v: now %v, later %v", c, now, later)
		}
	}
}

func TestCoversNeverMissesALoss(t *testing.T) {
	for _, pair := range [][2]string{
		{".*", "^a"}, {"^a", ""}, {"^a|^b", "^b"}, {`^(a\.|b$|c)`, `^(a\.|b$)`}, {"^(a|b)$", "^a$"}, {"^([a-c]+|d)$", "^[a-c]+$"},
	} {
		if !covers(pair[0], pair[1]) || covers(pair[1], pair[0]) {
			t.Errorf("%q is wider than %q", pair[0], pair[1])
		}
	}
	expressions := []string{
		"", "^$", ".*", "a", "a|", "a|b", "^a$", "^(a|b)$", "^(a|b)+$", "^a+$", "^(a|b){2}$", "^a{2}$", `a\|b`, "[a|b]", "[a-b]", "b]",
		"^(?i:a|b)$", "^b$", "(a)|b", "^(a|b)$|c", "^a(|b)$", "^a(|b)?$", "^a?$", "^(a|b)(c|d)$", "^a(b|c)*$",
	}
	names := []string{"a", "b", "c", "aa", "ab", "ac", "A", "a|b", "|", "b]", "abb"}
	matches := func(expression, name string) bool {
		return expression != "" && regexp.MustCompile(expression).MatchString(name)
	}
	for _, wide := range expressions {
		for _, narrow := range expressions {
			lost := slices.IndexFunc(names, func(name string) bool { return matches(narrow, name) && !matches(wide, name) })
			if covers(wide, narrow) && lost >= 0 {
				t.Errorf("%q does not match %q, and %q does", wide, names[lost], narrow)
			}
		}
	}
}
