package offload

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/testkit/clockstep"
	"github.com/chatnode/chatnode/shard"
)

// withFiles returns a fixture with n attachments in Raft group 1, and their keys in the order of a scan.
func withFiles(t *testing.T, n int) (*fixture, []rows.FileKey) {
	t.Helper()
	fx := newFixture(t)
	close(fx.firstPut)
	fx.attach("g", n)
	return fx, fx.filesIn(rows.OnNodes)
}

// attach creates a conversation with n attachments.
func (fx *fixture) attach(id chat.ConvID, n int) {
	fx.Helper()
	fx.must(1, fsmtest.Group(id, "ann", fsmtest.IDv4(1)))
	for i := range n {
		message := fsmtest.Send(id, "ann", fsmtest.IDv4(uint64(10+i)), "")
		message.Attachments = []chat.Attachment{{Name: "a", Size: 100, SHA256: strings.Repeat("ab", 32), File: fsmtest.IDv4(uint64(100 + i)).String()}}
		fx.must(1, message)
	}
}

func (fx *fixture) filesIn(where rows.Where) (keys []rows.FileKey) {
	fx.check(rows.ScanFiles(fx.view(1), 1, rows.FileKey{}, func(f rows.File) bool {
		if f.Where == where {
			keys = append(keys, f.Key)
		}
		return true
	}))
	return keys
}

func TestRejectedFilesDoNotBlockOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, keys := withFiles(t, 30)
		fx.rejected = map[rows.FileKey]bool{}
		for _, key := range keys[:20] {
			fx.rejected[key] = true
		}
		job := fx.lead(1)
		fx.wantInAMinute("while 20 files are rejected", 10)
		if got := job.Health.Status(); got.FailedFiles != 20 || got.Fault != "AccessDenied" {
			t.Errorf("the status is %+v, want 20 failed files", got)
		}
		time.Sleep(time.Hour)
		fx.with(func() {
			if fx.puts > 10+20*15 {
				t.Errorf("%d uploads in an hour, want backoff", fx.puts)
			}
			fx.rejected = nil
		})
		time.Sleep(retryDelayMax)
		fx.wantInAMinute("after the bucket accepts all files", 30)
		if got := job.Health.Status(); got != (shard.BucketStatus{}) {
			t.Errorf("the status is still %+v", got)
		}
	})
}

func TestJobsSkipInactiveConversations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const old = 300
		time.Sleep(time.Until(time.UnixMilli(fsmtest.Epoch)))
		fx, _ := withFiles(t, old)
		fx.lead(1)
		fx.background(func(ctx context.Context) { Expire(ctx, fx.host(1), time.Hour) })
		time.Sleep(2*expireIntervalMax - time.Second)
		fx.logs[1].Reads.Store(0)
		fx.attach("a", 2)
		fx.attach("b", 2)
		fx.wantInAMinute("after new messages", old+4)
		if n := fx.logs[1].Reads.Load(); n >= old {
			t.Errorf("the jobs read %d rows for 4 new files", n)
		}
		time.Sleep(time.Hour - expireIntervalMax)
		if got := fx.filesIn(rows.Expired); len(got) != old+4 {
			t.Errorf("%d files have expired, want all", len(got))
		}
	})
}

func TestOutageIsReportedUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fx, _ := withFiles(t, 2)
		fx.outage = chat.Plain("bucket", chat.Unavailable, "connection refused", nil)
		job := fx.lead(1)
		fx.wantInAMinute("during the outage", 0)
		during := job.Health.Status()
		fx.with(func() { fx.outage = nil })
		fx.wantInAMinute("after the outage", 2)
		if after := job.Health.Status(); during != (shard.BucketStatus{Fault: "connection refused"}) || after != (shard.BucketStatus{}) {
			t.Errorf("the status is %+v during the outage and %+v afterwards", during, after)
		}
	})
}

func TestFailingFileDoesNotBlockExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.UnixMilli(fsmtest.Epoch)))
		fx, keys := withFiles(t, 3)
		fx.rejected = map[rows.FileKey]bool{keys[0]: true}
		fx.background(func(ctx context.Context) { Expire(ctx, fx.host(1), time.Minute) })
		time.Sleep(2 * time.Minute)
		if got := fx.filesIn(rows.Expired); len(got) != 2 {
			t.Errorf("%d files have expired, want 2", len(got))
		}
		fx.with(func() { fx.rejected = nil })
		time.Sleep(time.Minute)
		if left := fx.filesIn(rows.OnNodes); len(left) > 0 {
			t.Error("the failed file was not retried")
		}
	})
}

func TestFilesWithFutureTimestampsExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // virtual time begins decades before the timestamps
		fx, _ := withFiles(t, 3)
		fx.must(1, fsm.RaiseLevel{To: fsm.LevelMax})
		host := fx.host(1)
		host.Level, host.Clock = func() fsm.Level { return fsm.LevelMax }, clockstep.New()
		fx.background(func(ctx context.Context) { Expire(ctx, host, 3*time.Hour) })
		for _, step := range []struct {
			ahead time.Duration
			want  int
		}{{0, 0}, {48 * time.Hour, 0}, {0, 3}} {
			clockstep.Ahead(host.Clock, step.ahead)
			time.Sleep(85 * time.Minute)
			if got := fx.filesIn(rows.Expired); len(got) != step.want {
				t.Errorf("%+v: %d files have expired", step, len(got))
			}
		}
	})
}
