package account

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
)

// Revocations remembers the recent revocations of each replica on a node. They are kept only in memory. The zero value is ready to use.
type Revocations struct {
	records sync.Map // maps a shard.GroupID to a *record
}

// Record returns the record that a Raft group's state machine must pass to [user.Machine.Track].
func (r *Revocations) Record(g shard.GroupID) user.RevocationRecord {
	rec, _ := r.records.LoadOrStore(g, new(record))
	return rec.(*record)
}

// Answer executes a [user.RevokedQuery] on a read view that knows its Raft log index, and appends the response to dst.
func (r *Revocations) Answer(dst []byte, view fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	indexed, ok := view.(reads.FeedView)
	rec, tracked := r.records.Load(g)
	if !ok || !tracked {
		return dst, fsm.ErrRead()
	}
	return user.AnswerRevocations(dst, rec.(*record), indexed.Index(), req)
}

// record implements [user.RevocationRecord].
type record struct {
	mu     sync.Mutex // guards the following fields
	id     uint64     // never 0 once the record is tracked
	after  uint64     // `recent` has every revocation after this index
	recent []revocation
}

type revocation struct{ index, user uint64 }

func (r *record) Add(index, hash uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	next := revocation{index, hash}
	if n := len(r.recent); n > 0 && r.recent[n-1] == next { // one command often ends several sessions
		return
	}
	if len(r.recent) == user.RevokedMax {
		r.after, r.recent = max(r.after, r.recent[0].index), r.recent[1:]
	}
	r.recent = append(r.recent, next)
}

func (r *record) Forget(index uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.id, r.after, r.recent = rand.Uint64()|1, index, nil
}

func (r *record) Between(since user.Position, index uint64) user.Revoked {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := user.Revoked{Position: user.Position{Record: r.id, Index: index}}
	// The first condition covers a replica that has applied nothing since it started, and so does not know where its record begins.
	out.Complete = since == out.Position || since.Record == r.id && r.after <= since.Index && since.Index < index
	for _, rev := range slices.Backward(r.recent) {
		if !out.Complete || rev.index <= since.Index {
			break
		}
		if rev.index <= index { // a later response reports the others, when reads can see them
			out.Users = append(out.Users, rev.user)
		}
	}
	return out
}
