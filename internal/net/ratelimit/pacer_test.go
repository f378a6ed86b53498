package ratelimit

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestPacerAllowsABurstAfterEachRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Pacer
		for range 2 {
			var pauses []time.Duration
			for range 5 {
				pause := p.Pause(time.Second, 3)
				pauses = append(pauses, pause)
				time.Sleep(pause)
			}
			if want := []time.Duration{0, 0, time.Second, time.Second, time.Second}; !slices.Equal(pauses, want) {
				t.Errorf("the pauses are %v, want %v", pauses, want)
			}
			time.Sleep(time.Minute)
		}
	})
}
