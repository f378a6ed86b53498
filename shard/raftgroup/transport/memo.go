package transport

import (
	"encoding/binary"
	"errors"
	"math"
	"time"

	"github.com/chatnode/chatnode/shard"
)

// A memo is a message between two replicas that is not part of Raft. Its payload is group u32 ‖ text. The frame itself is addressed to
// a group that cannot exist.
const memoGroup shard.GroupID = math.MaxUint32

func encodeMemo(g shard.GroupID, text []byte) func([]byte) []byte {
	return func(b []byte) []byte { return append(binary.BigEndian.AppendUint32(b, uint32(g)), text...) }
}

// unheeded is a call whose answer does not matter.
type unheeded struct{}

func (unheeded) answer(kind, []byte) {}
func (unheeded) fail(error)          {}

// memoDelayMax is the longest that a memo waits for other frames. A replica stops if it lacks the digests of its peers for a few seconds
// during a dispute, so the delay must not grow with the election timeout.
const memoDelayMax = 500 * time.Millisecond

// Tell sends a memo with the next frames or heartbeats, or at once if heartbeats are rare. The memo is lost if there is no connection.
func (g *Group) Tell(to shard.NodeID, text []byte) {
	if p, err := g.hub.peer(to); err == nil {
		urgent := g.hub.tick.every > memoDelayMax
		_ = p.start(kindMemo, memoGroup, unheeded{}, urgent, encodeMemo(g.id, text))
	}
}

// sendPrelude sends [Options.Prelude], which the peer handles before all later frames.
func (g *Group) sendPrelude(p *peer, c call) error {
	var text []byte
	if g.opts.Prelude != nil {
		text = g.opts.Prelude()
	}
	return p.start(kindMemo, memoGroup, c, true, encodeMemo(g.id, text))
}

// awaitPrelude is like sendPrelude, for a snapshot, which uses another connection.
func (g *Group) awaitPrelude(p *peer) error {
	c := &syncCall{from: p.id, want: kindMemoResp, done: make(chan error, 1)}
	if err := g.sendPrelude(p, c); err != nil {
		return err
	}
	err := g.wait(p, c, nil)
	if _, older := errors.AsType[refusal](err); older {
		return nil
	}
	return err
}

func (in *inbound) memo(f frame) error {
	if len(f.payload) < 4 {
		return errFrame
	}
	if g := in.hub.group(shard.GroupID(binary.BigEndian.Uint32(f.payload))); g != nil && g.opts.Hear != nil {
		g.opts.Hear(in.from, f.payload[4:])
	}
	_ = in.link.send(kindMemoResp, f.group, f.req, true, nil) // a failed link ends the read loop by itself
	return nil
}
