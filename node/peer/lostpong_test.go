package peer

import (
	"testing"
	"testing/synctest"
	"time"
)

// A node of release 0.4.0 drops a pong if its outbox is full.
func TestPingIsRepeatedBeforeTheNodeCountsAsSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := DefaultConfig()
		s := newSession(new(bytePool), cfg, "a", nil)
		s.tick(&cfg, time.Now(), 0)
		for onePing := s.bytes; s.bytes == onePing; {
			time.Sleep(cfg.PingEvery)
			s.tick(&cfg, time.Now(), 0)
			if s.silent.Load() {
				t.Fatal("the node counts as silent after one ping")
			}
		}
	})
}
