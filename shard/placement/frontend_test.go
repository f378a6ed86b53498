package placement

import (
	"context"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// frontend is a router without replicas, in front of the nodes of a [sim]. A second router answers reads in the name of any node.
type frontend struct {
	s      *sim
	router *router.Router
	chunks *shard.Chunked

	mu       sync.Mutex // guards the fields below
	server   *router.Router
	serving  replicas
	requests int
}

func newFrontend(t *testing.T, s *sim) *frontend {
	t.Helper()
	f := &frontend{s: s, chunks: shard.Chunk(nil), serving: replicas{s: s}}
	start := func(deps router.Deps) *router.Router {
		r, err := router.New(router.DefaultConfig(), deps)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(r.Close)
		return r
	}
	f.router = start(router.Deps{Self: "front", Local: &replicas{}, Remote: f})
	f.server = start(router.Deps{Self: "server", Local: &f.serving, Remote: f, Answer: func(dst []byte, _ fsm.Reader, g shard.GroupID, _ []byte) ([]byte, error) {
		return strconv.AppendInt(dst, int64(g), 10), nil
	}})
	return f
}

// fetch obtains a newer map as a delta, and returns the bytes that were sent in both directions.
func (f *frontend) fetch(m *shard.Map) int {
	if have := f.router.Map(); have != nil && have.Epoch == m.Epoch {
		return 0
	}
	signature := f.chunks.Signature()
	delta := shard.Chunk(m.Append(nil)).Delta(signature)
	encoded, err := f.chunks.Patch(delta)
	if err != nil {
		f.s.t.Fatal(err)
	}
	received, err := shard.Decode(encoded)
	if err != nil {
		f.s.t.Fatal(err)
	}
	f.chunks = shard.Chunk(encoded)
	f.router.SetMap(received)
	f.server.SetMap(m)
	return len(signature) + len(delta)
}

// checkRoutes requires that a write for every slot reaches the leader of its group, and that a read of all groups takes one
// request per leader.
func (f *frontend) checkRoutes() {
	t, m := f.s.t, f.server.Map()
	t.Helper()
	leaders := map[shard.NodeID]bool{}
	for _, g := range m.ConvGroups() {
		f.router.LeaderChanged(g, f.s.conf[g].Leader)
		leaders[f.s.conf[g].Leader] = true
	}
	var written shard.SlotSet
	for i := 0; written.Len() < shard.Slots; i++ {
		key := strconv.Itoa(i)
		if written.Has(shard.SlotOf(key)) {
			continue
		}
		written.Add(shard.SlotOf(key))
		res, err := f.router.ProposeWait(t.Context(), key, fsm.Encode(nil, conv.Append{Conv: chat.ConvID(key)}))
		if err != nil || res.Ack.Seq != chat.Seq(m.GroupOfKey(key)) {
			t.Fatalf("a write for group %d reached group %d: %v", m.GroupOfKey(key), res.Ack.Seq, err)
		}
	}
	f.requests = 0
	reads := router.ToEach(m.Holders(), []byte("read"))
	if err := router.ReadAll(t.Context(), f.router, reads, time.Minute); err != nil || f.requests != len(leaders) {
		t.Fatalf("reading from %d leaders took %d requests: %v", len(leaders), f.requests, err)
	}
	for _, read := range reads {
		if string(read.Answer) != strconv.Itoa(int(read.Group)) {
			t.Fatalf("group %s answered for group %d", read.Answer, read.Group)
		}
	}
}

func (f *frontend) Up(node shard.NodeID) bool { return f.s.up[node] }

func (f *frontend) Propose(node shard.NodeID, g shard.GroupID, _ []byte, c router.Caller, token uint64) error {
	if node != f.s.conf[g].Leader {
		return chat.E("propose", chat.NotLeader, "this node does not lead the group", nil)
	}
	c.Answered(token, fsm.Result{Ack: chat.Ack{Seq: chat.Seq(g)}}, nil)
	return nil
}

func (f *frontend) Read(ctx context.Context, node shard.NodeID, g shard.GroupID, req []byte) ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.requests++
	f.serving.node = node
	return f.server.ServeRead(ctx, g, req, nil)
}

// replicas is the [router.Local] of one node of a [sim]. The zero value has no replicas.
type replicas struct {
	s    *sim
	node shard.NodeID
}

func (r *replicas) IsLeader(g shard.GroupID) bool { return r.s != nil && r.s.conf[g].Leader == r.node }
func (*replicas) Groups() []shard.GroupID         { return nil }

func (*replicas) Propose(shard.GroupID, []byte, func(fsm.Result, error)) {}
func (*replicas) ReadIndex(context.Context, shard.GroupID) error         { return nil }
func (*replicas) Leader(shard.GroupID) (shard.NodeID, bool)              { return "", false }
func (*replicas) View(shard.GroupID) (fsm.View, error)                   { return emptyView{&fsmtest.Void{}}, nil }

type emptyView struct{ fsm.Reader }

func (emptyView) Close() error { return nil }
