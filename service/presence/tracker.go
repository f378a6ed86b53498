package presence

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

const (
	keepWatched = time.Minute // after the last client has looked away, so that scrolling costs nothing
	retryAfter  = time.Second // before a home is looked for once more
)

// FrontDeps is what a front stands on.
type FrontDeps struct {
	GroupOf func(user chat.UserID) (shard.GroupID, error) // until [Tracker.Regroup]
	Leader  func(g shard.GroupID) (shard.NodeID, bool)    // as far as this process knows
	// Heard gives a number that stays as long as [Tracker.Removed] is called for everybody who is removed from
	// a conversation, and 0 when it is not. It may be nil.
	Heard func(conv chat.ConvID) uint64
}

// Tracker is the side of presence where clients are connected.
type Tracker struct {
	cfg    Config
	deps   FrontDeps
	id     uint64
	wake   chan struct{}
	checks chan struct{} // a token for each signal that [Tracker.IfShown] holds back

	pollsMu sync.Mutex // guards polls; mu may be taken under it
	polls   map[chat.UserID]*poller

	mu     sync.Mutex // guards all that follows, and the members and viewers
	last   uint64     // number of the newest session
	links  map[shard.NodeID]Stream
	groups map[shard.GroupID]*groupState
	lists  map[chat.ConvID]map[*Viewer]struct{} // who has one of a conversation
}

// groupState is what a front has in one group.
type groupState struct {
	group    shard.GroupID
	home     Stream // that was told of all, nil while there is none
	synced   bool   // and has said so
	lost     int64  // since when none has
	retry    int64  // no home is looked for before
	sessions map[uint64]*Member
	watched  map[chat.UserID]*subject
}

// subject is a user whom the front shows to somebody, or has shown lately.
type subject struct {
	user      chat.UserID
	district  *groupState
	state     State
	reach     Reach
	seen      uint64
	viewers   map[*Viewer]struct{}
	listeners map[*func()]struct{} // see [Tracker.Listen]
	left      int64                // when the last one looked away
	asked     int64                // when the home was asked to look again who may see him, 0 for never
	told      chan struct{}        // closed when the state is known first; nil while nobody waits
}

// NewFront makes the front of a process; [Tracker.Run] keeps it in touch with the homes.
func NewFront(cfg Config, deps FrontDeps) *Tracker {
	return &Tracker{
		cfg: cfg, deps: deps, id: rand.Uint64(), wake: make(chan struct{}, 1), checks: make(chan struct{}, checksMax),
		links: make(map[shard.NodeID]Stream), groups: make(map[shard.GroupID]*groupState),
		lists: make(map[chat.ConvID]map[*Viewer]struct{}), polls: make(map[chat.UserID]*poller),
	}
}

// Linked says that a stream to the homes of a node has begun.
func (f *Tracker) Linked(node shard.NodeID, s Stream) {
	f.mu.Lock()
	f.links[node] = s
	f.mu.Unlock()
	f.LeadersChanged()
}

// Unlinked says that it has ended. What its homes have told stands until others know better.
func (f *Tracker) Unlinked(node shard.NodeID, s Stream) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.links[node] == s {
		delete(f.links, node)
	}
	for _, d := range f.groups {
		if d.home == s {
			f.lose(d)
		}
	}
}

func (f *Tracker) lose(d *groupState) {
	d.home, d.synced = nil, false
	if d.lost == 0 {
		d.lost = f.cfg.Now()
	}
}

// LeadersChanged has the front look for the homes of all groups.
func (f *Tracker) LeadersChanged() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// Run keeps the front in touch with the homes until ctx ends.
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

// align tells all to the home of a group, if that is another one than before.
func (f *Tracker) align(d *groupState, now int64) {
	node, ok := f.deps.Leader(d.group)
	next := f.links[node]
	if !ok || next == nil || next == d.home || now < d.retry {
		return
	}
	f.lose(d)
	if len(d.sessions) == 0 && len(d.watched) == 0 {
		return
	}
	d.home = next
	d.put(Item{Kind: Open, Group: d.group, Session: f.id})
	for _, m := range d.sessions {
		m.report(now)
	}
	for _, s := range d.watched {
		d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state})
	}
	d.put(Item{Kind: Synced, Group: d.group})
	for _, s := range d.watched { // the stream may have broken on the way
		if s.asked != 0 {
			d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state, Session: visibilityChanged})
		}
	}
}

func (d *groupState) put(it Item) {
	if d.home != nil {
		d.home.Put(it)
	}
}

// groupState gives the group of a user, in touch with its home if there is one.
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

// Receive handles an item of the homes behind a stream.
func (f *Tracker) Receive(s Stream, it Item) {
	f.mu.Lock()
	defer f.mu.Unlock()
	d := f.groups[it.Group]
	if d == nil || d.home != s {
		return // another one knows better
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

// show takes the state of a user, and tells those who look at him.
func (f *Tracker) show(s *subject, it *Item) {
	if it.Session != 0 || s.told != nil { // before its first answer the home has passed nothing on
		s.nudge()
	}
	if it.Session == visibilityChanged {
		for v := range s.viewers {
			v.askAgain(s.user)
			if it.Reach == Contacts { // these may have changed
				v.change(s.user)
			}
		}
	}
	same := s.state == it.State && s.reach == it.Reach && s.seen == it.Seen
	s.state, s.reach, s.seen = it.State, it.Reach, it.Seen
	if s.told != nil {
		close(s.told)
		s.told = nil
	}
	if same {
		return
	}
	for v := range s.viewers {
		v.change(s.user)
	}
}

// Refresh has the home of a user look again at what is stored of him, since it has changed.
func (f *Tracker) Refresh(user chat.UserID) { f.tell(user, 0) }

// Blocked says that a user has blocked another one, or does so no more: who sees him in a direct
// conversation asks again.
func (f *Tracker) Blocked(user chat.UserID) { f.tell(user, visibilityChanged) }

// ContactChanged says that a user has added or removed a contact, which may change who sees that user.
func (f *Tracker) ContactChanged(user chat.UserID) { f.tell(user, visibilityChanged) }

// tell repeats to the home of a user that he is watched. Whoever watches him, at any front, is told of it
// when change is not 0.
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

// stale reports whether the home of a group has not been heard for a while.
func (f *Tracker) stale(d *groupState) bool {
	return d.lost != 0 && f.cfg.Now()-d.lost > int64(f.cfg.Limit)
}

// presence is what a viewer sees of a subject.
func (f *Tracker) presence(s *subject) wire.Presence {
	return wire.Presence{User: s.user, State: s.state, SeenMS: int64(s.seen) * time.Minute.Milliseconds(), Stale: f.stale(s.district)}
}
