package rtt

import (
	"testing"
	"time"
)

const ms = time.Millisecond

func TestLimitsFollowTheEstimate(t *testing.T) {
	for _, c := range []struct {
		trip    *Estimate
		timeout time.Duration
		overlap int
	}{{nil, 50 * ms, 1}, {Of(19 * ms), 50 * ms, 1}, {Of(100 * ms), 250 * ms, 11}, {Of(time.Minute), 1050 * ms, OverlapMax}} {
		if timeout, overlap := c.trip.Timeout(50*ms), c.trip.Overlap(); timeout != c.timeout || overlap != c.overlap {
			t.Errorf("at %v: timeout %v and overlap %d, want %v and %d", c.trip.Get(), timeout, overlap, c.timeout, c.overlap)
		}
	}
}
