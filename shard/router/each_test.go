package router

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
)

// echoEach lets every node answer with what it was asked for.
func echoEach(c *cluster) {
	for _, n := range c.nodes {
		n.r.deps.Answer = func(dst []byte, _ fsm.Reader, _ shard.GroupID, req []byte) ([]byte, error) {
			if string(req) == "bad" {
				return dst, chat.E("read", chat.Busy, "not yet", nil)
			}
			return append(dst, req...), nil
		}
	}
}

func TestReadEach(t *testing.T) {
	t.Parallel()
	c := newCluster(t, DefaultConfig(), Metrics{})
	echoEach(c)
	for _, from := range []shard.NodeID{"a", "b"} { // here, and from another node
		reads := []GroupRead{{Group: 1, Request: []byte("one")}, {Group: 2, Request: []byte("two")}, {Group: 1, Request: []byte("three")}}
		if err := c.nodes[from].r.ReadEach(t.Context(), reads, time.Minute); err != nil {
			t.Fatal(err)
		}
		for _, q := range reads {
			if !q.Answered || string(q.Answer) != string(q.Request) {
				t.Errorf("from %s: group %d answered %q, want %q", from, q.Group, q.Answer, q.Request)
			}
		}
		if open, err := c.nodes[from].r.readRound(t.Context(), []GroupRead{{Group: 1}, {Group: 2}}); open || err != nil {
			t.Errorf("from %s: after all have answered there is another round: %v", from, err)
		}
		err := c.nodes[from].r.ReadEach(t.Context(), []GroupRead{{Group: 1, Request: []byte("bad")}}, time.Minute)
		if chat.CodeOf(err) != chat.Busy {
			t.Errorf("from %s: %v, want the refusal of the group", from, err)
		}
		reads = []GroupRead{{Group: 1, Request: []byte("bad"), Optional: true}, {Group: 1, Request: []byte("one")}}
		if err := c.nodes[from].r.ReadEach(t.Context(), reads, time.Minute); err != nil || !reads[0].Answered || string(reads[1].Answer) != "one" {
			t.Errorf("from %s: with a refusal that is no error: %+v, %v", from, reads, err)
		}
	}
	c.lead("")
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	err := c.nodes["b"].r.ReadEach(ctx, []GroupRead{{Group: 1}, {Group: 2}}, time.Millisecond)
	if chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("without a leader: %v, want unavailable", err)
	}
	late := make(chan error, 1)
	go func() { late <- c.nodes["b"].r.ReadEach(t.Context(), []GroupRead{{Group: 1}}, time.Millisecond) }()
	c.lead("a")
	if err := <-late; err != nil {
		t.Errorf("with a leader that comes late: %v", err)
	}
}

// withoutReplicas is the local side of a front-end.
type withoutReplicas struct{ *testNode }

func (withoutReplicas) Leader(shard.GroupID) (shard.NodeID, bool) { return "", false }

func TestReadEachFindsANewLeaderWithoutAPing(t *testing.T) {
	t.Parallel()
	virtually(t, func(t *testing.T) {
		c := newCluster(t, DefaultConfig(), Metrics{})
		echoEach(c)
		n := &testNode{c: c, id: "front"}
		front, err := New(DefaultConfig(), Deps{Self: n.id, Local: withoutReplicas{n}, Remote: testRemote{n}, Answer: answer})
		if err != nil {
			t.Fatal(err)
		}
		defer front.Close()
		front.SetMap(c.m)
		for _, leader := range []shard.NodeID{"a", "b", "c"} {
			c.lead("")
			time.AfterFunc(100*time.Millisecond, func() { c.lead(leader) })
			front.LeaderChanged(1, "a")
			front.LeaderChanged(2, leader)
			if err := ReadAll(t.Context(), front, []GroupRead{{Group: 1}, {Group: 2}}, 300*time.Millisecond); err != nil {
				t.Errorf("after the election of %s: %v", leader, err)
			}
		}
	})
}

func TestNothingIsReadForACallerWhoIsGone(t *testing.T) {
	t.Parallel()
	r := newCluster(t, DefaultConfig(), Metrics{}).nodes["a"].r
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	read := 0
	r.deps.Answer = func(dst []byte, _ fsm.Reader, _ shard.GroupID, _ []byte) ([]byte, error) {
		read++
		leave()
		return dst, nil
	}
	each, _ := (&fsm.ReadHeader{Kind: fsm.QueryEach, Options: [2]byte{withSums}}).Append(nil)
	for i := range 3 {
		each = appendPart(each, i, binary.LittleEndian.AppendUint64([]byte{1 << 1}, r.Map().SlotSum(1)), nil)
	}
	single, _ := (&fsm.ReadHeader{Kind: 1}).Append(nil)
	for _, req := range [][]byte{each, single} {
		_, _ = r.ServeRead(ctx, shard.Meta, req, nil)
	}
	if read != 1 {
		t.Errorf("%d reads, want only the one during which the caller left", read)
	}
}

func FuzzEachPart(f *testing.F) {
	f.Add(appendPart(appendPart(nil, 1, []byte("o"), []byte("ne")), 2, nil, nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		var again []byte
		err := eachPart(b, func(i int, part []byte) error {
			again = appendPart(again, i, nil, part)
			return nil
		})
		if err == nil && len(again) > len(b) {
			t.Errorf("%x became %x", b, again)
		}
		if stop := errors.New("stop"); len(again) > 0 && !errors.Is(eachPart(b, func(int, []byte) error { return stop }), stop) {
			t.Error("the error of a part is lost")
		}
	})
}

func TestIrrelevantGroupsAreSkipped(t *testing.T) {
	t.Parallel()
	c := newCluster(t, DefaultConfig(), Metrics{})
	echoEach(c)
	ann := fsm.KeyOfUser("ann")
	for _, n := range c.nodes {
		n.r.deps.Irrelevant = func(g shard.GroupID, about Member) bool { return g == 1 && about == MemberOf(ann, 7) }
	}
	want := []string{"", "list", "list", "list", "other"}
	for _, from := range []shard.NodeID{"a", "b"} {
		reads := []GroupRead{
			{Group: 1, Request: []byte("list"), Member: MemberOf(ann, 7)},
			{Group: 2, Request: []byte("list"), Member: MemberOf(ann, 7)},
			{Group: 1, Request: []byte("list"), Member: MemberOf(ann, 8)},
			{Group: 1, Request: []byte("list")},
			{Group: 2, Request: []byte("other")},
		}
		if err := c.nodes[from].r.ReadEach(t.Context(), reads, time.Minute); err != nil {
			t.Fatal(err)
		}
		for i, q := range reads {
			if !q.Answered || string(q.Answer) != want[i] {
				t.Errorf("from %s, read %d: got %q (answered: %v), want %q", from, i, q.Answer, q.Answered, want[i])
			}
		}
	}
}

func FuzzGroupRequest(f *testing.F) {
	f.Add(byte(withMembers), append(make([]byte, 18), "list"...))
	f.Fuzz(func(t *testing.T, option byte, b []byte) {
		var q groupRequest
		if q.decode(option, b) == nil && (q.group > shard.GroupsMax || len(q.request) >= len(b)) {
			t.Errorf("%x decodes as %+v", b, q)
		}
	})
}
