package wake

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestMutexLetsVirtualTimeAdvance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const users = 20
		var m Mutex
		var all sync.WaitGroup
		start := time.Now()
		for range users {
			all.Go(func() {
				m.Lock()
				defer m.Unlock()
				if m.TryLock() {
					t.Error("TryLock acquired a lock that is held")
				}
				time.Sleep(time.Second)
			})
		}
		all.Wait()
		if took := time.Since(start); took != users*time.Second || !m.TryLock() {
			t.Errorf("%d turns of one second took %v, or the lock is still held", users, took)
		}
	})
}
