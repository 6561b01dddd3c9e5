package execution

import (
	"reflect"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
)

func TestWhichPlanIsMaintained(t *testing.T) {
	plan := &split.Plan{Relays: &split.Relays{}}
	held := func(why string) *Course { return &Course{Plan: plan, Obstacle: why} }
	for name, c := range map[string]struct {
		approved *split.Plan
		planning *Planning
		want     *Course
	}{
		"no approved plan":      {nil, &Planning{Begun: true}, nil},
		"a plan without relays": {&split.Plan{}, &Planning{Stands: true, Executable: true}, nil},
		"no new plan":           {plan, nil, held("the source to be readable")},
		"prepared":              {plan, &Planning{Stands: true, Executable: true}, &Course{Plan: plan, Prepared: true}},
		"the first preparation": {plan, &Planning{Stands: true, Executable: true, Preparing: "a"}, nil},
		"a later preparation":   {plan, &Planning{Stands: true, Executable: true, Preparing: "a", Begun: true}, held("a")},
		"stale before relays":   {plan, &Planning{Executable: true}, nil},
		"stale":                 {plan, &Planning{Executable: true, Begun: true}, held("the approval of the plan")},
		"a problem":             {plan, &Planning{Stands: true, Problem: "p", Begun: true}, held("a fix: p")},
		"blockers":              {plan, &Planning{Stands: true, Begun: true}, held(PlanBlockers)},
	} {
		if got := Maintained(c.approved, c.planning); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
