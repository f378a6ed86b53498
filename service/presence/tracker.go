package presence

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	keepWatched = time.Minute // how long a user stays watched after the last viewer left, so that scrolling back needs no request
	retryAfter  = time.Second // delay before trying again to reach an owner
)

// TrackerDeps holds the dependencies of a [Tracker].
type TrackerDeps struct {
	GroupOf func(user chat.UserID) (shard.GroupID, error) // replaced by [Tracker.Regroup]
	Leader  func(g shard.GroupID) (shard.NodeID, bool)    // the group's leader, as far as this process knows
	// Heard lets the tracker detect missed member removals. It returns a number that stays the same as long as [Tracker.Removed] has been
	// called for every member removed from the conversation. It returns 0 if removals are not being reported. The function may be nil.
	Heard func(conv chat.ConvID) uint64
	// InUse is called about once per second while the tracker needs streams to the leaders. It must not block, and may be nil.
	InUse func()

	RoundTrip *rtt.Estimate // to the nodes
}

// Tracker is the client-facing side of presence. It tracks the devices connected to this process and the users that they watch.
type Tracker struct {
	cfg    Config
	deps   TrackerDeps
	id     uint64
	wake   wake.Signal
	checks chan struct{} // semaphore for the checks that [Tracker.IfShown] runs in the background

	pollsMu sync.Mutex // guards polls; acquire it before mu
	polls   map[chat.UserID]*poller

	mu     sync.Mutex // guards the fields below, and all members and viewers
	last   uint64     // the last session number assigned
	links  map[shard.NodeID]Stream
	groups map[shard.GroupID]*groupState
	lists  map[chat.ConvID]map[*Viewer]struct{} // the viewers that have a watch list for each conversation
}

// groupState holds a tracker's sessions and watches for one Raft group.
type groupState struct {
	group    shard.GroupID
	owner    Stream // the stream to the owner that received the tracker's full state; nil if there is none
	synced   bool   // the owner has confirmed the resync
	lost     int64  // the time since which the tracker has not been synchronized with an owner
	retry    int64  // do not look for an owner before this time
	sessions map[uint64]*Member
	watched  map[chat.UserID]*subject
}

// subject is a watched user. A client of this tracker is watching the user's presence, or did so recently.
type subject struct {
	user       chat.UserID
	groupState *groupState
	state      State
	reach      Reach
	seen       uint64
	paused     bool // do not disturb is active
	viewers    map[*Viewer]struct{}
	listeners  map[*func()]Topic // see [Tracker.Listen]
	left       int64             // when the last viewer stopped watching
	asked      int64             // when the owner was asked to reload the user's visibility; 0 if it was not
	told       chan struct{}     // closed, and set to nil, when the first state arrives
}

// NewTracker returns the Tracker for a process. Start it with [Tracker.Run].
func NewTracker(cfg Config, deps TrackerDeps) *Tracker {
	return &Tracker{
		cfg: cfg, deps: deps, id: rand.Uint64(), wake: wake.New(), checks: make(chan struct{}, checksMax),
		links: make(map[shard.NodeID]Stream), groups: make(map[shard.GroupID]*groupState),
		lists: make(map[chat.ConvID]map[*Viewer]struct{}), polls: make(map[chat.UserID]*poller),
	}
}

// Linked reports that a stream to the [Owners] of a node has opened.
func (f *Tracker) Linked(node shard.NodeID, s Stream) {
	f.mu.Lock()
	f.links[node] = s
	f.mu.Unlock()
	f.LeadersChanged()
}

// Unlinked reports that a stream to a node's presence tables ([Owners]) has closed. The states received over that stream remain until
// states from another Raft leader replaces them.
func (f *Tracker) Unlinked(node shard.NodeID, s Stream) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.links[node] == s {
		delete(f.links, node)
	}
	for _, d := range f.groups {
		if d.owner == s {
			f.lose(d)
		}
	}
}

func (f *Tracker) lose(d *groupState) {
	d.owner, d.synced = nil, false
	if d.lost == 0 {
		d.lost = f.cfg.Now()
	}
}

// LeadersChanged makes the tracker look up the leaders of all Raft groups again.
func (f *Tracker) LeadersChanged() { f.wake.Notify() }

// Run keeps the tracker synchronized with the Raft leaders, which decide each user's presence state, until ctx is canceled.
func (f *Tracker) Run(ctx context.Context) {
	look := time.NewTicker(retryAfter)
	defer look.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-f.wake:
		case <-look.C:
		}
		f.mu.Lock()
		now := f.cfg.Now()
		for _, d := range f.groups {
			if f.deps.InUse != nil && len(d.sessions)+len(d.watched) > 0 {
				f.deps.InUse()
			}
			f.align(d, now)
			for _, s := range d.watched {
				if d.synced && now-s.asked > int64(keepWatched) {
					s.asked = 0
				}
				if len(s.viewers)+len(s.listeners) == 0 && now-s.left > int64(keepWatched) {
					delete(d.watched, s.user)
					d.put(Item{Kind: Unwatch, Group: d.group, User: s.user})
				}
			}
		}
		f.mu.Unlock()
	}
}

// align sends the tracker's full state for a Raft group to the node that leads the group, if the leader has changed.
func (f *Tracker) align(d *groupState, now int64) {
	node, ok := f.deps.Leader(d.group)
	next := f.links[node]
	if !ok || next == nil || next == d.owner || now < d.retry {
		return
	}
	f.lose(d)
	if len(d.sessions) == 0 && len(d.watched) == 0 {
		return
	}
	d.owner = next
	d.put(Item{Kind: Open, Group: d.group, Session: f.id})
	for _, m := range d.sessions {
		m.report(now)
	}
	for _, s := range d.watched {
		d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state})
	}
	d.put(Item{Kind: Synced, Group: d.group})
	for _, s := range d.watched { // repeat visibility changes, which may have been lost with the old stream
		if s.asked != 0 {
			d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state, Session: visibilityChanged})
		}
	}
}

func (d *groupState) put(it Item) {
	if d.owner != nil {
		d.owner.Put(it)
	}
}

// groupState returns the state for a user's Raft group, creating it if necessary. It returns nil if the group is not known.
func (f *Tracker) groupState(user chat.UserID) *groupState {
	g, err := f.deps.GroupOf(user)
	if err != nil {
		return nil
	}
	d := f.groups[g]
	if d == nil {
		d = &groupState{group: g, lost: f.cfg.Now(), sessions: make(map[uint64]*Member), watched: make(map[chat.UserID]*subject)}
		f.groups[g] = d
	}
	return d
}

// Receive handles a presence message that a Raft group's leader sent over a stream.
func (f *Tracker) Receive(s Stream, it Item) {
	f.mu.Lock()
	defer f.mu.Unlock()
	d := f.groups[it.Group]
	if d == nil || d.owner != s {
		return // ignore a node that is not the current owner (P4)
	}
	switch it.Kind {
	case Moved:
		f.lose(d)
		d.retry = f.cfg.Now() + int64(retryAfter)/10
		f.LeadersChanged()
	case Synced:
		d.synced, d.lost = true, 0
		for _, s := range d.watched {
			s.nudge()
		}
	case Tell:
		if s := d.watched[it.User]; s != nil {
			f.show(s, &it)
		}
	}
}

// show stores a user's new state and notifies the user's viewers.
func (f *Tracker) show(s *subject, it *Item) {
	if it.Session == visibilityChanged || s.told != nil { // a Nudge sent before the owner's first response may have been missed
		s.nudge()
	} else {
		s.nudgeAbout(Topic(it.Session))
	}
	if it.Session == visibilityChanged {
		for v := range s.viewers {
			v.askAgain(s.user)
			if it.Reach == Contacts { // the user's contacts may have changed
				v.change(s.user)
			}
		}
	}
	same := s.state == it.State && s.reach == it.Reach && s.seen == it.Seen
	toggled := s.paused != it.Paused
	s.state, s.reach, s.seen, s.paused = it.State, it.Reach, it.Seen, it.Paused
	if s.told != nil {
		close(s.told)
		s.told = nil
	}
	if same && !toggled {
		return
	}
	for v := range s.viewers {
		if !same || v.Pauses.Load() {
			v.change(s.user)
		}
	}
}

// Refresh makes the leader of a user's Raft group reload the user's stored presence data after a change.
func (f *Tracker) Refresh(user chat.UserID) { f.tell(user, 0) }

// Blocked reports that a user has blocked or unblocked someone. Clients that watch the user in a direct conversation then recheck
// their permission.
func (f *Tracker) Blocked(user chat.UserID) { f.tell(user, visibilityChanged) }

// ContactChanged reports that a user has added or removed a contact, which may change who can see the user.
func (f *Tracker) ContactChanged(user chat.UserID) { f.tell(user, visibilityChanged) }

// tell repeats the tracker's request to watch a user (a Watch item) to the leader of the user's Raft group. If `change` is not 0, the
// leader forwards that value to all trackers that watch the user.
func (f *Tracker) tell(user chat.UserID, change uint64) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if d := f.groupState(user); d != nil {
		f.subjects([]chat.UserID{user})
		d.watched[user].asked = f.cfg.Now()
		d.put(Item{Kind: Watch, Group: d.group, User: user, State: d.watched[user].state, Session: change})
	}
}

// stale reports whether the tracker has not been synchronized with a Raft group's leader for longer than [Config.Limit].
func (f *Tracker) stale(d *groupState) bool {
	return d.lost != 0 && f.cfg.Now()-d.lost > int64(f.cfg.Limit)
}

// presence returns a watched user's state as it is sent to the client.
func (v *Viewer) presence(s *subject) wire.Presence {
	return wire.Presence{
		User: s.user, State: s.state, SeenMS: int64(s.seen) * time.Minute.Milliseconds(), Stale: v.tracker.stale(s.groupState),
		DoNotDisturb: s.paused && v.Pauses.Load(),
	}
}
