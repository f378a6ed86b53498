package seglog_test

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// TestLogWaitsForSpace: entries that find no space wait for it, or for the end of the log;
// the process goes on, and so does the log from where it was.
func TestLogWaitsForSpace(t *testing.T) {
	t.Parallel()
	for _, op := range []string{"create", "write", "rename"} {
		for _, freed := range []bool{true, false} {
			synctest.Test(t, func(t *testing.T) {
				fs := storetest.NewCrashFS()
				var full atomic.Bool
				fs.Fail = func(what, _ string) error {
					if what == op && full.Load() {
						return syscall.EDQUOT
					}
					return nil
				}
				reserve, err := store.NewReserve(store.ReserveConfig{Free: func(string) (uint64, error) { return 1 << 40, nil }})
				if err != nil {
					t.Fatal(err)
				}
				o := medium(fs)
				o.Reserve, o.OnFatal = reserve, func(err error) { t.Errorf("%s: the process has to end: %v", op, err) }
				l, err := seglog.Open("log", o)
				if err != nil {
					t.Fatal(err)
				}
				g, err := l.Group(1)
				if err != nil {
					t.Fatal(err)
				}
				write(t, g, 1, batch)
				full.Store(true)
				const last = 100 * batch
				if err := g.Append(storetest.Entries(1+batch, 1, last-batch)); err != nil {
					t.Fatal(err)
				}
				durable := make(chan error, 1)
				go func() { durable <- g.WaitDurable(last) }()
				time.Sleep(time.Minute)
				if !reserve.Full() || g.DurableIndex() == last {
					t.Errorf("%s: %d entries are durable without space", op, g.DurableIndex())
				}
				var e store.LogEntry
				if err := g.Entry(last, &e); err != nil {
					t.Errorf("%s: a read while it waits: %v", op, err)
				}
				if freed {
					full.Store(false)
					if err := <-durable; err != nil {
						t.Errorf("%s: with space: %v", op, err)
					}
				}
				if err := l.Close(); err != nil {
					t.Errorf("%s: Close = %v", op, err)
				}
				if !freed {
					if err := <-durable; !errors.Is(err, store.ErrClosed) {
						t.Errorf("%s: what waited for space until the end got %v", op, err)
					}
					full.Store(false)
				}
				l = mustOpen(t, fs)
				if g, err = l.Group(1); err != nil {
					t.Fatal(err)
				}
				if got := g.LastIndex(); freed && got != last || got < batch {
					t.Errorf("%s: after a restart the log ends with %d", op, got)
				}
				if err := l.Close(); err != nil {
					t.Error(err)
				}
			})
		}
	}
}
