package ratelimit

import (
	"context"
	"errors"
	"io"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestBytesLimitsTheCombinedRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		limit, start := NewBytes(1000), time.Now()
		var streams sync.WaitGroup
		for range 2 {
			streams.Go(func() {
				if _, err := limit.Writer(t.Context(), io.Discard).Write(make([]byte, 5000)); err != nil {
					t.Error(err)
				}
			})
		}
		streams.Wait()
		if took := time.Since(start); took != 10*time.Second-burstMax {
			t.Errorf("10,000 bytes at 1,000 per second took %v", took)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := limit.Wait(ctx, 5000); !errors.Is(err, context.Canceled) {
			t.Errorf("a canceled wait returned %v", err)
		}
		if err := NewBytes(0).Wait(ctx, 5000); err != nil {
			t.Errorf("a wait without a limit returned %v", err)
		}
	})
}
