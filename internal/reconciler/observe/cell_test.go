package observe

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestAPanicInAReadBlocksNoLaterReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, c := NewSnapshots(time.Now, time.Minute), &Cell[int]{}
		func() {
			defer func() { _ = recover() }()
			_, _, _ = c.Get(t.Context(), s, time.Now(), anything[int], func(context.Context) (int, error) { panic("in a read") })
		}()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if got, _, err := c.Get(ctx, s, time.Now(), anything[int], func(context.Context) (int, error) { return 1, nil }); got != 1 ||
			err != nil {
			t.Errorf("got %d, %v", got, err)
		}
	})
}
