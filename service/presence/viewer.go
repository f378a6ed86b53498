package presence

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/wire"
)

const (
	pushEvery  = time.Second // minimum interval between presence updates to a client
	answerWait = time.Second // how long a response waits for states from the owners; later states are pushed as updates
	lookupsMax = 64          // concurrent contact lookups for one response
)

// Knows reports whether `user` has `contact` in their contact list.
type Knows func(ctx context.Context, user, contact chat.UserID) bool

// May checks which of the users a viewer may see in a conversation. An empty conversation ID stands for direct conversations. It returns
// the permitted users in `seen`, and the users that could not be checked in `open`.
type May func(ctx context.Context, viewer chat.UserID, in chat.ConvID, users []chat.UserID) (seen, open []chat.UserID, err error)

// Viewer is a client that watches the presence of users.
type Viewer struct {
	Pauses atomic.Bool // the client has asked who has do not disturb on

	tracker *Tracker
	user    chat.UserID
	knows   Knows
	may     May
	// push sends changes to the client. It returns false if the client is too slow, in which case the latest states are sent later.
	push func([]wire.Presence) bool

	// The fields below are guarded by the tracker's lock.
	lists   map[chat.ConvID]*list // the key "" holds the list for direct conversations
	turns   uint64                // number of watch requests so far
	changed map[chat.UserID]bool  // users whose state changed since the last push
	hidden  map[chat.UserID]bool  // users whose visibility setting hides them, so that the client has no state for them
	pushed  int64
	planned bool
	gone    []chat.UserID // users who are no longer visible; the client must forget them
	look    *time.Timer   // timer for the next permission check; nil before the first list
	closed  bool
}

// View returns a Viewer for a client.
func (f *Tracker) View(user chat.UserID, knows Knows, may May, push func([]wire.Presence) bool) *Viewer {
	return &Viewer{
		tracker: f, user: user, knows: knows, may: may, push: push,
		lists: make(map[chat.ConvID]*list), changed: make(map[chat.UserID]bool), hidden: make(map[chat.UserID]bool),
	}
}

// Look returns the current states of the given users, as far as the viewer may see them. It does not subscribe to changes.
func (f *Tracker) Look(ctx context.Context, viewer chat.UserID, users []chat.UserID, knows Knows, pauses bool) []wire.Presence {
	f.mu.Lock()
	subjects := f.subjects(users)
	f.mu.Unlock()
	v := &Viewer{tracker: f, user: viewer, knows: knows}
	v.Pauses.Store(pauses)
	return f.answer(ctx, v, subjects)
}

// subjects returns the tracker's record ([subject]) for each of the given users. For each user who was not watched before, it sends a watch
// request to the leader of the user's Raft group. The caller must hold the tracker's lock.
func (f *Tracker) subjects(users []chat.UserID) []*subject {
	all := make([]*subject, 0, len(users))
	for _, u := range users {
		d := f.groupState(u)
		if d == nil {
			continue
		}
		s := d.watched[u]
		if s == nil {
			s = &subject{user: chat.UserID(strings.Clone(string(u))), groupState: d, viewers: make(map[*Viewer]struct{}), told: make(chan struct{})}
			d.watched[s.user] = s
			d.put(Item{Kind: Watch, Group: d.group, User: s.user})
			f.reach(d)
		}
		s.left = f.cfg.Now()
		if !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	return all
}

// answer returns the presence states of the watched users. It waits up to answerWait for states that are not known yet.
func (f *Tracker) answer(ctx context.Context, v *Viewer, subjects []*subject) []wire.Presence {
	ctx, cancel := context.WithTimeout(ctx, f.deps.RoundTrip.Timeout(answerWait))
	defer cancel()
	for _, s := range subjects {
		f.await(ctx, s)
	}
	return v.see(context.WithoutCancel(ctx), subjects, false)
}

// await blocks until the leader of a user's Raft group has sent the user's presence state, or ctx is canceled.
func (f *Tracker) await(ctx context.Context, s *subject) {
	f.mu.Lock()
	told := s.told
	f.mu.Unlock()
	if told != nil {
		select {
		case <-told:
		case <-ctx.Done():
		}
	}
}

// see returns the presence states of the watched users as the viewer may see them. In an update, a user who has just become hidden gets an
// empty state.
func (v *Viewer) see(ctx context.Context, subjects []*subject, update bool) []wire.Presence {
	ctx, cancel := context.WithTimeout(ctx, v.tracker.deps.RoundTrip.Timeout(answerWait))
	defer cancel()
	knows := v.lookUpContacts(ctx, subjects)
	list := make([]wire.Presence, 0, len(subjects))
	for _, s := range subjects {
		v.tracker.mu.Lock()
		p, reach, told := v.presence(s), s.reach, s.told == nil
		v.tracker.mu.Unlock()
		hidden := told && (reach == Nobody || reach == Contacts && s.user != v.user && !knows(s.user))
		wasHidden := v.setHidden(s, hidden)
		if hidden && (wasHidden || !update) { // even an empty state would reveal that the user is active
			continue
		}
		if hidden {
			p = wire.Presence{User: s.user}
		}
		list = append(list, p)
	}
	return list
}

// lookUpContacts returns a function that reports whether a user has the viewer as a contact. Far from the nodes, sequential lookups would
// time out, so it makes them concurrently in advance.
func (v *Viewer) lookUpContacts(ctx context.Context, subjects []*subject) func(chat.UserID) bool {
	trip, lookUp := v.tracker.deps.RoundTrip, func(u chat.UserID) bool { return v.knows(ctx, u, v.user) }
	if !trip.Far() {
		return lookUp
	}
	var found sync.Map
	var lookups contain.Group
	lookups.SetLimit(lookupsMax)
	for _, s := range subjects {
		v.tracker.mu.Lock()
		needed := s.reach == Contacts && s.user != v.user
		v.tracker.mu.Unlock()
		if needed {
			lookups.Go(func() error { found.Store(s.user, lookUp(s.user)); return nil })
		}
	}
	_ = lookups.Wait() // no lookup returns an error
	return func(u chat.UserID) bool {
		if knows, ok := found.Load(u); ok {
			return knows.(bool)
		}
		return lookUp(u)
	}
}

// setHidden records whether a watched user is hidden from the client, and returns the previous value.
func (v *Viewer) setHidden(s *subject, hidden bool) (was bool) {
	v.tracker.mu.Lock()
	defer v.tracker.mu.Unlock()
	was = v.hidden[s.user]
	delete(v.hidden, s.user)
	if _, watched := s.viewers[v]; watched && hidden {
		v.hidden[s.user] = true
	}
	return was
}

func (v *Viewer) subject(u chat.UserID) *subject {
	if d := v.tracker.groupState(u); d != nil {
		return d.watched[u]
	}
	return nil
}

// change schedules pushing a user's state to the client. The caller must hold the tracker's lock.
func (v *Viewer) change(u chat.UserID) {
	v.changed[u] = true
	v.planPush()
}

func (v *Viewer) planPush() {
	if !v.planned {
		v.planned = true
		time.AfterFunc(v.rest(), v.flush)
	}
}

// rest returns the time until presence changes may be sent to the client again. The caller must hold the tracker's lock.
func (v *Viewer) rest() time.Duration {
	return time.Duration(v.pushed + int64(pushEvery) - v.tracker.cfg.Now())
}

// flush pushes the latest state of each changed user to the client.
func (v *Viewer) flush() {
	f := v.tracker
	f.mu.Lock()
	if rest := v.rest(); rest > 0 {
		time.AfterFunc(rest, v.flush)
		f.mu.Unlock()
		return
	}
	changed := v.changed
	subjects := make([]*subject, 0, len(changed))
	for u := range changed {
		if s := v.subject(u); s != nil {
			subjects = append(subjects, s)
		}
	}
	v.changed = make(map[chat.UserID]bool)
	gone := v.gone
	v.gone = nil
	f.mu.Unlock()
	var list []wire.Presence
	_ = contain.Do(nil, contain.Request, func() { list = v.see(context.Background(), subjects, true) }) // the client then misses these changes
	for _, u := range gone {
		list = append(list, wire.Presence{User: u})
	}
	taken := len(list) == 0 || v.push(list)
	f.mu.Lock()
	defer f.mu.Unlock()
	v.planned, v.pushed = false, f.cfg.Now()
	if v.closed {
		return
	}
	if !taken {
		v.gone = append(gone, v.gone...)
		maps.Copy(v.changed, changed)
		for _, p := range list {
			delete(v.hidden, p.User) // the client did not receive the update
		}
	}
	if len(v.changed)+len(v.gone) > 0 {
		v.planPush()
	}
}

// State returns the state of a watched user. It returns the unknown state unless the user is visible to everyone and the state is current.
func (v *Viewer) State(u chat.UserID) State {
	v.tracker.mu.Lock()
	defer v.tracker.mu.Unlock()
	if s := v.subject(u); s != nil && s.reach == Everyone && !v.tracker.stale(s.groupState) {
		if _, watches := s.viewers[v]; watches {
			return s.state
		}
	}
	return wire.StateUnknown
}

// Close removes all of the client's watch lists.
func (v *Viewer) Close() {
	v.tracker.mu.Lock()
	defer v.tracker.mu.Unlock()
	v.closed = true
	if v.look != nil {
		v.look.Stop()
	}
	all := v.lists
	v.lists = nil
	for conv, l := range all {
		v.tracker.unlist(conv, v)
		for _, u := range l.users {
			v.drop(u)
		}
	}
}
