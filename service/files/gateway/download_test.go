package gateway

import (
	"context"
	"io"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/service/files/quorum"
	"github.com/chatnode/chatnode/shard"
)

type onlyMap struct {
	Backend
	m *shard.Map
}

func (b onlyMap) Map() *shard.Map { return b.m }

func oneGroup(t *testing.T) Backend {
	t.Helper()
	m, err := shard.New(shard.Map{Cluster: "c-1", Epoch: 1, Level: 3, Groups: []shard.Group{{ID: 0, Epoch: 1}, {ID: 1, Epoch: 1}}}, shard.Spread(1))
	if err != nil {
		t.Fatal(err)
	}
	return onlyMap{m: m}
}

type failingBucket chat.Code

func (b failingBucket) Open(context.Context, rows.File, int64, int64) (io.ReadCloser, error) {
	return nil, chat.E("read file", chat.Code(b), "no", nil)
}

// TestFileThatMayHaveMoved: a backup never asks again for a file that is expired, so a bucket that is away must not say so.
func TestFileThatMayHaveMoved(t *testing.T) {
	for _, code := range []chat.Code{chat.Expired, chat.Unavailable} {
		s := New(Config{}, Deps{Backend: oneGroup(t), Replicas: func(shard.GroupID) []quorum.Replica { return nil }, Bucket: failingBucket(code)})
		if _, err := s.OpenStored(t.Context(), rows.File{Where: rows.OnNodes, Conv: "tea", Size: 1}, false, 0, 1); chat.CodeOf(err) != code {
			t.Errorf("the nodes have no copy and the bucket says %s: %v", code, err)
		}
	}
}
