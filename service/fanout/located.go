package fanout

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/listindex"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/shard"
)

// With a list index, a user is followed only on the leaders of the Raft groups that have active conversations of the user. The leader of
// the user's own group signals changes of the index, as changes to the list of a pseudo user.

const (
	indexPrefix = "~index:"              // not the start of a valid user ID
	firstWait   = 500 * time.Millisecond // how long the first read of an index waits for that leader's first notification
)

var rereadDelay = backoff.Policy{Min: 2 * time.Second, Max: 30 * time.Second, Jitter: true}

// Cluster is what [Follows] needs in order to use list indexes.
type Cluster struct {
	Map func() *shard.Map
	// Index reads a user's list index. It reports whether the user's Raft group has responded.
	Index func(ctx context.Context, m *shard.Map, user chat.UserID) (_ listindex.Answer, ok bool)
	// Follow updates a subscription on one other node. It must not block.
	Follow func(node shard.NodeID, user chat.UserID, interest Interest)
}

// located is where a user is followed. It is guarded by Follows.mu.
type located struct {
	seq    uint64          // the subscribers have been notified of the changes to the index up to this one; 0 if unknown
	active []shard.Slot    // from the latest index
	behind []shard.GroupID // the groups whose changes that index may have lacked

	groups   []shard.GroupID // followed, in ascending order
	nodes    []shard.NodeID  // their leaders, in ascending order
	home     shard.GroupID
	homeNode shard.NodeID

	reading, again bool
	rereads        int // consecutive reads with an incomplete result
	timer          *time.Timer
}

func indexOf(user chat.UserID) chat.UserID { return indexPrefix + user }

// userOfIndex is the inverse of indexOf.
func userOfIndex(pseudo chat.UserID) (chat.UserID, bool) {
	user, ok := strings.CutPrefix(string(pseudo), indexPrefix)
	return chat.UserID(user), ok
}

// ListIndexChanged implements [listindex.Sink].
func (s GroupMoves) ListIndexChanged(index uint64, user chat.UserID) {
	s.Marked(index, "", indexOf(user), 0, 0)
}

// locate starts to follow a user by the list index, if the cluster has one. The caller must hold f.mu.
func (f *Follows) locate(user chat.UserID, subs *subscribers, since uint64) bool {
	if f.cluster.Map == nil || user == ChangeStream {
		return false
	}
	m := f.cluster.Map()
	if m == nil || m.ListIndex == 0 {
		return false
	}
	subs.at = &located{seq: since}
	f.local.Follow(indexOf(user), f, Signals)
	f.place(m, user, subs.at)
	f.rereadAfter(firstWait, user, subs.at)
	return true
}

// unlocate ends all subscriptions of a user on other nodes. The caller must hold f.mu.
func (f *Follows) unlocate(user chat.UserID, at *located) {
	at.timer.Stop()
	f.local.Unfollow(indexOf(user), f)
	f.cluster.Follow(at.homeNode, indexOf(user), Unfollowed)
	f.followAt(at.nodes, user, Unfollowed)
}

// followAt updates a subscription on several other nodes.
func (f *Follows) followAt(nodes []shard.NodeID, user chat.UserID, interest Interest) {
	for _, node := range nodes {
		f.cluster.Follow(node, user, interest)
	}
}

// place brings the subscriptions on other nodes in line with the map and the known leaders. A node that is added sends a first
// notification for each of its groups, which covers the changes until then. The caller must hold f.mu.
func (f *Follows) place(m *shard.Map, user chat.UserID, at *located) {
	if at.home = m.GroupOfKey(string(user)); f.leaders[at.home] != at.homeNode {
		f.cluster.Follow(at.homeNode, indexOf(user), Unfollowed)
		at.homeNode = f.leaders[at.home]
		f.cluster.Follow(at.homeNode, indexOf(user), Signals)
	}
	groups := at.groupsIn(m)
	nodes := make([]shard.NodeID, len(groups))
	for i, g := range groups {
		nodes[i] = f.leaders[g]
	}
	slices.Sort(nodes)
	nodes = slices.Compact(nodes)
	f.followAt(without(at.nodes, nodes), user, Unfollowed)
	f.followAt(without(nodes, at.nodes), user, f.users[user].interest)
	at.groups, at.nodes = groups, nodes
}

func (at *located) groupsIn(m *shard.Map) []shard.GroupID {
	groups := slices.Clone(at.behind)
	for _, s := range at.active {
		groups = append(groups, m.GroupOf(s))
	}
	slices.Sort(groups)
	return slices.Compact(groups)
}

// without returns the elements of a that are not in the sorted slice b.
func without(a, b []shard.NodeID) []shard.NodeID {
	return slices.DeleteFunc(slices.Clone(a), func(v shard.NodeID) bool { _, found := slices.BinarySearch(b, v); return found })
}

// reread schedules a read of a user's index. The caller must hold f.mu.
func (f *Follows) reread(user chat.UserID, at *located) {
	at.again = at.reading
	if !at.reading {
		at.reading = true
		f.unread = append(f.unread, user)
		signal(f.readDue)
	}
}

func (f *Follows) rereadAfter(delay time.Duration, user chat.UserID, at *located) {
	at.timer = time.AfterFunc(delay, func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		if subs := f.users[user]; subs != nil && subs.at == at {
			f.reread(user, at)
		}
	})
}

// readIndexes runs the scheduled reads until ctx is canceled. Each user has at most one, so an unavailable Raft group delays no other user.
func (f *Follows) readIndexes(ctx context.Context) {
	var reads sync.WaitGroup
	defer reads.Wait()
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.readDue:
		}
		f.mu.Lock()
		for _, user := range f.unread {
			if subs := f.users[user]; subs != nil && subs.at != nil {
				at := subs.at
				reads.Go(func() { f.readIndex(ctx, user, at) })
			}
		}
		f.unread = nil
		f.mu.Unlock()
	}
}

func (f *Follows) readIndex(ctx context.Context, user chat.UserID, at *located) {
	a, ok := f.cluster.Index(ctx, f.cluster.Map(), user)
	f.mu.Lock()
	if subs := f.users[user]; subs == nil || subs.at != at {
		f.mu.Unlock()
		return
	}
	m := f.cluster.Map()
	ok = ok && a.Seq >= at.seq // otherwise it is from a former leader
	changed := at.take(m, &a, ok)
	f.place(m, user, at)
	at.timer.Stop()
	at.reading = false
	at.rereads++
	if ok && len(at.behind) == 0 {
		at.rereads = 0
	}
	if at.again {
		f.reread(user, at)
	} else if at.rereads > 0 {
		f.rereadAfter(rereadDelay.Delay(at.rereads), user, at)
	}
	f.mu.Unlock()
	for _, g := range changed {
		f.FeedMoved(user, g, nil)
	}
}

// take records the result of reading the index, and returns the Raft groups in which the list has changed.
func (at *located) take(m *shard.Map, a *listindex.Answer, ok bool) (changed []shard.GroupID) {
	if !ok {
		at.behind = m.Holders()
		return nil
	}
	at.active, at.behind = nil, nil
	for s := range a.Behind.All() {
		at.behind = append(at.behind, m.GroupOf(s))
	}
	slices.Sort(at.behind)
	at.behind = slices.Clone(slices.Compact(at.behind))
	for i := range a.Entries {
		e := &a.Entries[i]
		if e.Active {
			at.active = append(at.active, e.Slot)
		}
		if at.seq != 0 && e.Changed > at.seq {
			changed = append(changed, m.GroupOf(e.Slot))
		}
	}
	if at.seq == 0 {
		changed = append(changed, shard.Meta)
	}
	at.seq = a.Seq
	return changed
}

// relocate follows a change of leaders or slots. The caller must hold f.mu.
func (f *Follows) relocate(m *shard.Map, user chat.UserID, at *located, stale *groupSet) {
	home := m.GroupOfKey(string(user))
	if home != at.home || stale.has(home) {
		f.reread(user, at)
	}
	if home != at.home || stale.has(home) || slices.ContainsFunc(at.groups, stale.has) ||
		slices.ContainsFunc(at.active, func(s shard.Slot) bool { return !slices.Contains(at.groups, m.GroupOf(s)) }) {
		f.place(m, user, at)
	}
}
