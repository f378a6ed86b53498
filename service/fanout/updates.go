package fanout

import (
	"context"
	"math"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

// This file notifies the followers of conversation lists. A notification is a signal that a list has changed, and may come with an [Update]
// that saves the follower the read.

// Beyond these limits, followers get only the signal.
const (
	updatesAtOnce  = 256 // per Raft group and pass, because all groups share one goroutine
	updateBytesMax = 8 << 10

	// A session combines the changes of a list that changes faster than this, and would discard the updates.
	UpdateEvery = 100 * time.Millisecond
	UpdateBurst = 4
)

// Interest is what a follower wants to learn about a conversation list. Its values are sent between nodes.
type Interest uint8

// The bits of an [Interest].
const (
	Unfollowed Interest = 0
	Signals    Interest = 1 << 0 // set in every other interest

	withRows     Interest = 1 << 1
	withOpenOnly Interest = 1 << 2
	withDetails  Interest = 1 << 3

	// InterestMax has all bits that this release knows.
	InterestMax = Signals | withRows | withOpenOnly | withDetails
)

// InterestOf returns the interest in the responses to a query. It is [Signals] for a filtered query, because leaders do not store filters.
func InterestOf(q *reads.FeedQuery) Interest {
	if q.Filter != nil {
		return Signals
	}
	interest := Signals | withRows
	if q.OpenOnly {
		interest |= withOpenOnly
	}
	if q.Details {
		interest |= withDetails
	}
	return interest
}

func (i Interest) hasRows() bool { return i&withRows != 0 }

// query is the inverse of [InterestOf].
func (i Interest) query(user chat.UserID, after uint64) reads.FeedQuery {
	return reads.FeedQuery{User: user, After: after, OpenOnly: i&withOpenOnly != 0, Details: i&withDetails != 0}
}

// Update is a Raft group's response to the read that a signal would cause. It is immutable.
type Update struct {
	Interest Interest // stands for the query
	After    uint64   // the response has the rows that changed after this log index, which is that of the user's previous notification
	Index    uint64   // the response is at least as recent as this log index
	SlotSum  uint64   // of the group in the leader's placement map
	Base     uint64   // by which the versions of the rows exceed the log indexes of their changes
	Response []byte   // an encoded [reads.Feed]
}

// Answers reports whether the update can replace a read of the group, for a client that has the changes up to the log index `position`. It
// cannot if the client has missed a notification, or has already read further.
func (u *Update) Answers(q *reads.FeedQuery, position, slotSum uint64) bool {
	sameRead := u.Interest == InterestOf(q) && u.SlotSum == slotSum
	return sameRead && u.After <= position && position < u.Index
}

// Known reports whether a client at that position already has a row of the response, so that a read would have omitted it.
func (u *Update) Known(row *reads.FeedRow, position uint64) bool {
	return row.Version <= u.Base+position
}

// ReadLed executes read requests in a Raft group that this node leads, and returns the responses with their [Update.SlotSum] and
// [Update.Base]. It may omit any response by leaving it nil, or by returning fewer.
type ReadLed func(g shard.GroupID, requests [][]byte) (responses [][]byte, slotSum, base uint64)

// SendUpdates makes m add updates to its signals. Call it before [Moves.Run].
func (m *Moves) SendUpdates(read ReadLed) { m.readLed = read }

// notice is a notification that is about to be sent to the followers of one user.
type notice struct {
	user      chat.UserID
	followers []following
	after     uint64 // see [Update.After]; 0 if no update is to be sent
}

// tell notifies the subscribers whose conversation lists (feeds) have changed, once the changes are visible to reads.
func (m *Moves) tell(ctx context.Context, g *ledGroup) {
	users, index := m.take(g, mono.Now())
	if len(users) == 0 || m.source.WaitApplied(ctx, g.id, index) != nil {
		return // leadership has moved: the new leader sends notifications, and subscribers refresh
	}
	var batch updateBatch
	for number, updatable := range users {
		n := m.noticeFor(g, number, index)
		if !updatable || m.readLed == nil || len(batch.requests) >= updatesAtOnce {
			n.after = 0
		}
		if n.after != 0 && m.updateRate.Take(string(n.user)) > 0 {
			n.after = 0
		}
		for _, f := range n.followers {
			if !batch.add(n, f) {
				f.FeedMoved(n.user, g.id, nil)
			}
		}
	}
	if len(batch.requests) > 0 {
		responses, slotSum, base := m.readLed(g.id, batch.requests)
		batch.send(g.id, responses, Update{Index: index, SlotSum: slotSum, Base: base})
	}
}

// noticeFor records that a user is being notified of the changes up to a log index.
func (m *Moves) noticeFor(g *ledGroup, number uint32, index uint64) notice {
	m.mu.Lock()
	defer m.mu.Unlock()
	u := m.byNumber[number]
	if u == nil {
		return notice{}
	}
	n := notice{user: u.id, followers: u.followers, after: g.toldAt[number]}
	g.toldAt[number] = index
	return n
}

// updateBatch collects the updates of one pass over a Raft group, so that they are read from one view.
type updateBatch struct {
	requests   [][]byte
	recipients []recipient // one for each request
}

type recipient struct {
	following
	user  chat.UserID
	after uint64
}

// add reports whether the follower will get an update.
func (b *updateBatch) add(n notice, f following) bool {
	if n.after == 0 || !f.interest.hasRows() {
		return false
	}
	q := f.interest.query(n.user, n.after)
	if sabotage.UpdateSkip() {
		q.After = math.MaxInt32
	}
	request, err := q.Request()
	if err != nil {
		return false // the follower's own read will report it
	}
	b.requests, b.recipients = append(b.requests, request), append(b.recipients, recipient{f, n.user, n.after})
	return true
}

// send notifies the recipients. `shared` has the fields that all updates have in common.
func (b *updateBatch) send(g shard.GroupID, responses [][]byte, shared Update) {
	for i, r := range b.recipients {
		var u *Update
		if i < len(responses) && len(responses[i]) > 0 && len(responses[i]) <= updateBytesMax {
			u = new(shared)
			u.Interest, u.After, u.Response = r.interest, r.after, responses[i]
		}
		r.FeedMoved(r.user, g, u)
	}
}
