package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// disk is what a node has on it, and notes what is done with that.
type disk struct {
	began    time.Time
	waiting  map[shard.GroupID]store.Erasures
	erased   bool          // there are texts to purge
	lagging  shard.GroupID // a member of it lacks entries
	full     int           // hours until there is space for a log
	happened []string
	paced    []time.Duration
}

func (d *disk) hours() int { return int(time.Since(d.began).Hours()) }

func (d *disk) note(format string, args ...any) {
	d.happened = append(d.happened, fmt.Sprintf("%dh ", d.hours())+fmt.Sprintf(format, args...))
}

func (d *disk) Groups() []shard.GroupID                 { return []shard.GroupID{0, 1, 2} }
func (d *disk) Erasures(g shard.GroupID) store.Erasures { return d.waiting[g] }

func (d *disk) LastErasure(g shard.GroupID, match func(uint64, time.Time) bool) uint64 {
	if e := d.waiting[g]; match(e.Index, e.Oldest) {
		return e.Index
	}
	return 0
}

func (d *disk) CutBehind(g shard.GroupID, index, due, _ uint64) (uint64, error) {
	if due == 0 && g == d.lagging {
		return 1, nil
	}
	if d.hours() >= d.full {
		d.note("cut %d behind %d", g, index)
	}
	return index, nil
}

func (d *disk) purgeLogs() error {
	if d.hours() < d.full {
		return errors.New("no space")
	}
	d.note("logs")
	return nil
}

func (d *disk) Purge(_ context.Context, g shard.GroupID, index uint64, paced time.Duration) error {
	d.note("tables of %d up to %d", g, index)
	d.paced = append(d.paced, paced)
	delete(d.waiting, g)
	return nil
}

type logs func() error

func (l logs) Purge() error { return l() }

// TestPurge lets days pass: what is erased is gathered for half of the time that there is, who
// lags is waited for until three quarters, and the logs go first.
func TestPurge(t *testing.T) {
	for _, tt := range []struct {
		name string
		disk disk
		want string
	}{
		{"nothing erased", disk{}, "0h logs, 12h logs, 24h logs"},
		{"one that lags", disk{erased: true, lagging: 2}, "0h logs, 12h cut 1 behind 7, 12h logs, 12h tables of 1 up to 7, " +
			"18h cut 2 behind 9, 18h logs, 18h tables of 2 up to 9"},
		{"no space for logs until the evening", disk{erased: true, full: 20},
			"20h cut 1 behind 7, 20h cut 2 behind 9, 20h logs, 20h tables of 1 up to 7, 20h tables of 2 up to 9"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := &tt.disk
				d.began = time.Now()
				if d.erased {
					d.waiting = map[shard.GroupID]store.Erasures{
						1: {Waiting: 2, Oldest: d.began, Index: 7}, 2: {Waiting: 1, Oldest: d.began, Index: 9},
					}
				}
				p := Purge{
					Within: 24 * time.Hour, Replicas: d,
					Logs: logs(d.purgeLogs), Logger: slog.New(slog.DiscardHandler),
				}
				ctx, cancel := context.WithTimeout(t.Context(), 25*time.Hour)
				defer cancel()
				p.Run(ctx)
				if got := strings.Join(d.happened, ", "); got != tt.want {
					t.Errorf("it did %s\nwant %s", got, tt.want)
				}
			})
		})
	}
}

// After a restart, deletions that are due are purged at once, and at full speed unless there is time to spare.
func TestPurgeAfterRestart(t *testing.T) {
	for age, want := range map[time.Duration]string{time.Hour: "[]", 12 * time.Hour: "[1h29m59s]", 14 * time.Hour: "[0s]", 30 * time.Hour: "[0s]"} {
		synctest.Test(t, func(t *testing.T) {
			d := &disk{began: time.Now(), waiting: map[shard.GroupID]store.Erasures{1: {Waiting: 1, Oldest: time.Now().Add(-age), Index: 7}}}
			p := Purge{Within: 24 * time.Hour, Replicas: d, Logs: logs(d.purgeLogs)}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			p.Run(ctx)
			if got := fmt.Sprint(d.paced); got != want {
				t.Errorf("%v after the deletion, purges were paced for %s, want %s", age, got, want)
			}
		})
	}
}
