package fanout

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/shard"
)

// After a leader change, the affected subscribers refresh their conversation lists, in batches of renewAtOnce users.
const (
	renewAtOnce = 100
	renewPause  = 100 * time.Millisecond
)

// Follows tracks which users on this node are subscribed to their conversation list (feed). Without a list index (located.go), it
// registers each subscription with all nodes, because any node may lead some of the user's conversations.
type Follows struct {
	local  *Moves
	others func(chat.UserID, Interest) // updates the subscription on the other nodes; must not block
	again  chan struct{}

	cluster Cluster
	readDue chan struct{}

	mu    sync.Mutex // guards the fields below; held while notifying nodes, so that they see changes in order
	users map[chat.UserID]*subscribers
	stale groupSet // the groups to refresh
	held  groupSet // the groups that have slots

	leaders map[shard.GroupID]shard.NodeID // as last announced
	unread  []chat.UserID                  // whose indexes are to be read
}

// subscribers are the subscriptions to one user's conversation list.
type subscribers struct {
	open     []*ListSubscription // replaced when an element is removed, so that it can be read without the lock
	interest Interest            // as registered with the leaders
	groups   groupSet            // the groups that have sent a notification, which every group with conversations of the user does
	at       *located            // nil if the user is followed on all nodes
}

// wanted returns the interest of the latest subscription that wants updates. The others read for themselves if their interest differs.
func (s *subscribers) wanted() Interest {
	for _, sub := range slices.Backward(s.open) {
		if sub.Interest.hasRows() {
			return sub.Interest
		}
	}
	return Signals
}

type groupSet [shard.GroupsMax/64 + 1]uint64

func (s *groupSet) add(g shard.GroupID)      { s[g/64] |= 1 << (g % 64) }
func (s *groupSet) has(g shard.GroupID) bool { return s[g/64]&(1<<(g%64)) != 0 }

// NewFollows returns the [Follows] for a node, which tracks the subscriptions to users' conversation lists.
func NewFollows(local *Moves, others func(chat.UserID, Interest)) *Follows {
	return &Follows{
		local: local, others: others, again: make(chan struct{}, 1), readDue: make(chan struct{}, 1),
		users: make(map[chat.UserID]*subscribers), leaders: make(map[shard.GroupID]shard.NodeID),
	}
}

// UseIndex makes later subscriptions use list indexes if the cluster has them. Call it before any other method.
func (f *Follows) UseIndex(c Cluster) { f.cluster = c }

// Open subscribes to a user's conversation list (feed) until the returned function `stop` is called. It calls the callback `moved`
// whenever the feed may have changed in a Raft group, and at first for all groups in which it may have changed before the subscription. A
// user without conversations may get no first call. If the callback receives [shard.Meta], the feed may have changed in any group.
// The callback must not block.
func (f *Follows) Open(user chat.UserID, moved func(shard.GroupID)) (stop func()) {
	return f.OpenList(user, ListSubscription{Interest: Signals, Moved: func(g shard.GroupID, _ *Update) { moved(g) }})
}

// Moved is the callback of [Follows.Open], with the update that may have come with the signal.
type Moved func(g shard.GroupID, update *Update)

// ListSubscription has the arguments of [Follows.OpenList].
type ListSubscription struct {
	Interest Interest
	Indexed  uint64 // the [listindex.Index.Seq] as of which the caller has read the list; 0 if it is unknown
	Moved    Moved
}

// OpenList is like [Follows.Open] for a caller that may want updates, or has read the list already.
func (f *Follows) OpenList(user chat.UserID, s ListSubscription) (stop func()) {
	f.mu.Lock()
	subs, registered := f.users[user]
	if !registered { // each leader sends the first notifications for its groups
		subs = new(subscribers)
		f.users[user] = subs
	}
	subs.open = append(subs.open, &s)
	f.register(user, subs, s.Indexed)
	f.mu.Unlock()
	if registered {
		s.Moved(shard.Meta, nil)
	}
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		subs.open = slices.DeleteFunc(slices.Clone(subs.open), func(other *ListSubscription) bool { return other == &s })
		if len(subs.open) > 0 {
			f.register(user, subs, 0)
		} else if f.users[user] == subs {
			delete(f.users, user)
			f.local.Unfollow(user, f)
			if subs.at != nil {
				f.unlocate(user, subs.at)
			} else {
				f.others(user, Unfollowed)
			}
		}
	}
}

// register tells the leaders what a user's subscriptions want, if that has changed. Only the first call uses [ListSubscription.Indexed].
// The caller holds f.mu.
func (f *Follows) register(user chat.UserID, subs *subscribers, indexed uint64) {
	interest, first := subs.wanted(), subs.interest == Unfollowed
	if interest == subs.interest {
		return
	}
	subs.interest = interest
	f.local.Follow(user, f, interest)
	switch {
	case subs.at != nil:
		f.followAt(subs.at.nodes, user, interest)
	case !first || !f.locate(user, subs, indexed):
		f.others(user, interest)
	}
}

// FeedMoved implements [Follower].
func (f *Follows) FeedMoved(user chat.UserID, g shard.GroupID, update *Update) {
	var all []*ListSubscription
	f.mu.Lock()
	if owner, ok := userOfIndex(user); ok {
		if subs := f.users[owner]; subs != nil && subs.at != nil && subs.at.home == g { // the index is also read when its group changes
			f.reread(owner, subs.at)
		}
	} else if subs := f.users[user]; subs != nil && g <= shard.GroupsMax {
		subs.groups.add(g)
		all = subs.open
	}
	f.mu.Unlock()
	for _, s := range all {
		s.Moved(g, update)
	}
}

// Len returns the number of users who are subscribed to their conversation lists.
func (f *Follows) Len() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.users)
}

// Users returns the users and pseudo users who are followed on another node, with the interest in each.
func (f *Follows) Users(node shard.NodeID) map[chat.UserID]Interest {
	f.mu.Lock()
	defer f.mu.Unlock()
	users := make(map[chat.UserID]Interest)
	for user, subs := range f.users {
		if subs.at == nil || slices.Contains(subs.at.nodes, node) {
			users[user] = subs.interest
		}
		if subs.at != nil && subs.at.homeNode == node {
			users[indexOf(user)] = Signals
		}
	}
	return users
}

// LeaderChanged makes the users with conversations in a Raft group read that group again. The new leader notifies them too, but the
// read that followed may have gone to the former leader.
func (f *Follows) LeaderChanged(g shard.GroupID, leader shard.NodeID) {
	if g == shard.Meta || leader == "" {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.leaders[g] = leader
	f.stale.add(g)
	signal(f.again)
}

// SlotsMoved must be called with each placement map that assigns slots differently. The leader of the target group notifies the affected
// users. If that group had no slots before, a notification that preceded the map caused no read, and is therefore repeated.
func (f *Follows) SlotsMoved(m *shard.Map) {
	if m == nil {
		return
	}
	f.mu.Lock()
	var held groupSet
	for _, g := range m.Holders() {
		held.add(g)
		if !f.held.has(g) {
			f.stale.add(g)
			signal(f.again)
		}
	}
	f.held = held
	if m.ListIndex != 0 {
		signal(f.again)
	}
	f.mu.Unlock()
	f.FeedMoved(ChangeStream, shard.Meta, nil)
}

// takeStale returns the groups that each affected user has to read again.
func (f *Follows) takeStale() map[chat.UserID][]shard.GroupID {
	f.mu.Lock()
	defer f.mu.Unlock()
	var groups []shard.GroupID
	for g := range shard.GroupID(shard.GroupsMax + 1) {
		if f.stale.has(g) {
			groups = append(groups, g)
		}
	}
	due := make(map[chat.UserID][]shard.GroupID)
	for u, subs := range f.users {
		for _, g := range groups {
			if subs.groups.has(g) {
				due[u] = append(due[u], g)
			}
		}
		if subs.at != nil {
			f.relocate(f.cluster.Map(), u, subs.at, &f.stale)
		}
	}
	f.stale = groupSet{}
	return due
}

// Run performs the refreshes after leader changes and slot moves, until ctx is canceled.
func (f *Follows) Run(ctx context.Context) {
	var indexes sync.WaitGroup
	defer indexes.Wait()
	indexes.Go(func() { f.readIndexes(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.again:
		}
		if !mono.Sleep(ctx, renewPause) { // the groups of a failed node change their leaders together
			return
		}
		n := 0
		for u, groups := range f.takeStale() {
			for _, g := range groups {
				f.FeedMoved(u, g, nil)
			}
			if n++; n%renewAtOnce == 0 && !mono.Sleep(ctx, renewPause) {
				return
			}
		}
	}
}
