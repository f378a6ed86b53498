package stall

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyAStalledSourceCancelsTheTransfer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stalled := errors.New("stalled")
		ctx, watchdog := Watch(t.Context(), time.Second, stalled)
		defer watchdog.Stop()
		source, sender := io.Pipe()
		context.AfterFunc(ctx, func() { sender.CloseWithError(context.Cause(ctx)) })
		go func() {
			for range 3 {
				time.Sleep(900 * time.Millisecond)
				if _, err := sender.Write([]byte("x")); err != nil {
					t.Error(err)
				}
			}
		}()
		r := watchdog.Reader(source)
		for range 3 {
			if _, err := r.Read(make([]byte, 1)); err != nil {
				t.Fatalf("a slow source or consumer was treated as a stall: %v", err)
			}
			time.Sleep(time.Minute)
		}
		if _, err := r.Read(make([]byte, 1)); !errors.Is(err, stalled) {
			t.Errorf("reading from a silent source returned %v", err)
		}
	})
}

func TestPauseDoesNotCancelATransfer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, watchdog := Watch(t.Context(), time.Minute, io.ErrNoProgress)
		defer watchdog.Stop()
		watchdog.timer.Reset(time.Hour) // a pause delays the timer
		begin := time.Now()
		<-ctx.Done()
		if left := time.Since(begin) - time.Hour; left != 45*time.Second {
			t.Errorf("the transfer had %v after the pause, want 45s", left)
		}
	})
}

func TestMeterExcludesPauses(t *testing.T) {
	for name, steps := range map[string][]struct{ gap, age, want int }{
		"hang":                  {{1, 1, 1}, {1, 2, 2}, {1, 3, 3}},
		"pause during a hang":   {{1, 1, 1}, {20, 21, 2}, {1, 22, 3}},
		"pause after measuring": {{20, 0, 0}, {0, 20, 1}},
		"hang after a pause":    {{20, 20, 1}, {1, 0, 0}, {1, 1, 1}, {1, 2, 2}},
		"every poll is late":    {{5, 5, 1}, {5, 10, 2}, {5, 15, 3}},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := Meter{Every: time.Second}
			m.Observe(0)
			for i, s := range steps {
				time.Sleep(time.Duration(s.gap) * time.Second)
				if got := m.Observe(time.Duration(s.age) * time.Second); got != time.Duration(s.want)*time.Second {
					t.Errorf("%s, poll %d: got %v, want %ds", name, i, got, s.want)
				}
			}
		})
	}
}

func TestSilentOperationLastsWhileItsServerResponds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin := time.Now()
		ctx, stop := WhileAlive(t.Context(), time.Minute, io.ErrNoProgress, func(ctx context.Context) error {
			if time.Since(begin) > time.Hour {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		defer stop()
		<-ctx.Done()
		if took := time.Since(begin); took <= time.Hour || took > time.Hour+time.Minute {
			t.Errorf("canceled after %v", took)
		}
	})
}
