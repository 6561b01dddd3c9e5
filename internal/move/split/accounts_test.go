package split

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAnAdministratorArrivesWithItsStandIns(t *testing.T) {
	var has definitions.Document
	for _, name := range []string{"admin", "withheld", "guest", "warren"} {
		has.Users = append(has.Users, definitions.User{Name: name, Tags: []string{"team", broker.Administrator}})
		has.Permissions = append(has.Permissions, definitions.Permission{User: name, VHost: "/"})
	}

	users := Accounts(has, map[string]bool{"/": true}, []string{"management"}, "withheld").Users
	if len(users) != 1 || fmt.Sprint(users[0].Tags) != "[management team]" {
		t.Errorf("the copies are %+v", users)
	}
}

func TestOnlyAFencedUserArrivesWithoutItsConnectionLimit(t *testing.T) {
	limits := map[string]any{broker.MaxConnections: int64(0), "max-channels": int64(9)}
	users := Unfenced([]definitions.User{{Name: "fenced", Limits: limits}, {Name: "locked", Limits: limits}},
		[]v1alpha1.SplitClass{{Name: "a", FencedUsers: []string{"fenced"}}})
	if got := fmt.Sprint(users[0].Limits, users[1].Limits); got != "map[max-channels:9] map[max-channels:9 max-connections:0]" {
		t.Errorf("the limits are %s", got)
	}
}
