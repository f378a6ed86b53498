package webhooks

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// unreadable is a cluster in which every read fails. It records the failures that a delivery saves.
type unreadable struct {
	changestream.Router
	placement *shard.Map
	code      chat.Code

	mu    sync.Mutex // guards saved
	saved []webhook.Failure
}

func (u *unreadable) Map() *shard.Map { return u.placement }

func (*unreadable) Level() fsm.Level { return fsm.LevelMax }

func (u *unreadable) ReadEach(context.Context, []router.GroupRead, time.Duration) error {
	return chat.E("read", u.code, "the index is unreadable", nil)
}

func (u *unreadable) ProposeWait(_ context.Context, _ string, cmd []byte) (fsm.Result, error) {
	_, body, _ := fsm.Split(cmd)
	save, err := fsm.Read[webhook.Save](body)
	u.mu.Lock()
	defer u.mu.Unlock()
	u.saved = save.Failures
	return fsm.Result{}, err
}

func TestLaneReportsPermanentReadErrors(t *testing.T) {
	placement, err := shard.New(shard.Map{Cluster: "c-1", Epoch: 1, Level: 4, Groups: []shard.Group{{ID: 0, Epoch: 1}, {ID: 1, Epoch: 1}}}, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	secret, err := auth.NewHS256([]byte("an auth secret of 26 bytes"), "")
	if err != nil {
		t.Fatal(err)
	}
	for code, want := range map[chat.Code]string{chat.Unavailable: "", chat.Corrupt: "cannot read the change stream: the index is unreadable"} {
		synctest.Test(t, func(t *testing.T) {
			cluster := &unreadable{placement: placement, code: code}
			stream := changestream.New(cluster, func(func(shard.GroupID)) func() { return func() {} })
			defer stream.Close()
			deps := &Deps{Cluster: "c-1", Stream: stream, Router: cluster, Logger: slog.New(slog.DiscardHandler), Secret: func() *auth.HS256 { return secret }}
			hook := webhook.Webhook{Name: "archive", Settings: webhook.Settings{Lanes: 1}, Offsets: make([]changes.Offset, shard.Slots)}
			d := startDelivery(t.Context(), deps, newMetrics(prometheus.NewRegistry()), hook)
			synctest.Wait()
			d.stop(t.Context())
			got := ""
			for _, f := range cluster.saved {
				got += f.Error
			}
			if got != want {
				t.Errorf("after reads that failed with %s, the lane's failure is %q, want %q", code, got, want)
			}
		})
	}
}
