package queries_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/service/queries"
)

// Twenty reads arrive at a process with memory for four pages, and then wait for a leader. Only four begin at once, but the others do not
// wait for that leader.
func TestReadsTakeTurnsUnlessTheyWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		shedder := queries.NewShedder(nil, nil)
		shedder.LimitMemory(128 << 20)
		var begun atomic.Int32
		var reads sync.WaitGroup
		elected := make(chan struct{})
		for range 20 {
			reads.Go(func() {
				_, err := queries.ReadOrShed(t.Context(), shedder, func(context.Context) (struct{}, error) {
					begun.Add(1)
					return <-elected, nil
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		if n := begun.Load(); n != 4 {
			t.Errorf("%d reads have begun at once, want 4", n)
		}
		<-time.After(100 * time.Millisecond)
		if n := begun.Load(); n != 20 {
			t.Errorf("%d reads have begun, want all 20", n)
		}
		close(elected)
		reads.Wait()
	})
}
