package queries_test

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/service/queries"
)

// Two thousand reads wait for a leader. None of them delays another, and each runs once.
func TestSlowReadsDelayNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const crowd = 2000
		budget := backlog.New(1<<20, slog.New(slog.DiscardHandler))
		var begun atomic.Int32
		var reads sync.WaitGroup
		elected := make(chan struct{})
		read := func() (struct{}, int, error) {
			begun.Add(1)
			return <-elected, 8 << 10, nil
		}
		for range crowd {
			reads.Go(func() {
				if _, err := queries.ReadPaced(t.Context(), budget, read, nil); err != nil {
					t.Error(err)
				}
			})
		}
		synctest.Wait()
		before := begun.Load()
		close(elected)
		reads.Wait()
		if before != crowd || begun.Load() != crowd {
			t.Errorf("%d reads began before the election and %d in all, want %d", before, begun.Load(), crowd)
		}
	})
}
