package writes_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/warren-mq/warren/internal/reconciler/writes"
)

func TestManyWritesToOneBrokerDoNotHoldUpAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const budget = 20 * time.Second
		slow := func(context.Context) error {
			time.Sleep(time.Second)
			return nil
		}

		var list writes.List
		for range 1000 {
			list.Add(slow).To("busy").Within(budget)
		}
		var last *writes.Write
		for range 10 {
			last = list.Add(slow).To("other").Within(budget).After(last)
		}

		if err := list.Run(t.Context(), time.Now); err != nil || !last.Succeeded() {
			t.Errorf("the writes to the other broker have not ended: %v", err)
		}
	})
}
