package clustersplit

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAFollowedPermissionKeepsOnlyJustifiedGrants(t *testing.T) {
	grant := definitions.InletGrant("warren-0123456789ab-", "ab")
	login := broker.Login{Permissions: []broker.Permission{{VHost: "v", Write: "^orders" + grant}}}

	for write, want := range map[string]string{"^orders": grant, "^mail": "", "": ""} {
		if got := keptGrants(login, "v", write); got != want {
			t.Errorf("%q keeps %q, want %q", write, got, want)
		}
	}

	login.Permissions[0].Write = grant
	if got := keptGrants(login, "v", ""); got != "" {
		t.Errorf("an empty permission keeps %q, with which it would match every exchange", got)
	}
}

func TestAFollowedUserIsNotQuoted(t *testing.T) {
	err := withoutQuote(follow.Key{Kind: follow.User, User: "app"}, &broker.Error{Kind: broker.Invalid, Reason: "c2VjcmV0"})
	if !broker.IsInvalid(err) || strings.Contains(err.Error(), "c2VjcmV0") {
		t.Error(err)
	}
}

func TestDifferencesOfFollowedObjectsLeaveRoomForOtherWarnings(t *testing.T) {
	warnings := differenceWarnings(slices.Repeat([]string{"a user differs"}, 20))
	if len(warnings) != 4 || !strings.Contains(warnings[3], "and 8 more") {
		t.Errorf("%q", warnings)
	}
}
