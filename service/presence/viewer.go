package presence

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

const (
	pushEvery  = time.Second // between two frames of changes for a client
	answerWait = time.Second // for homes that have not told yet: what they do not tell in time follows
)

// Knows asks whether a user has another one among his contacts.
type Knows func(ctx context.Context, user, contact chat.UserID) bool

// May gives those of some users whom a user may see in a conversation, "" for direct ones, and those of
// whom nobody can say it now.
type May func(ctx context.Context, viewer chat.UserID, in chat.ConvID, users []chat.UserID) (seen, open []chat.UserID, err error)

// Viewer is one client that has users on its screen.
type Viewer struct {
	front *Tracker
	user  chat.UserID
	knows Knows
	may   May
	// push gives the client what has changed; false says that it is slow, and gets the newest later.
	push func([]wire.Presence) bool

	// Guarded by the front's lock.
	lists   map[chat.ConvID]*list // "" has those of direct conversations
	turns   uint64                // of asking
	changed map[chat.UserID]bool  // since the last push
	hidden  map[chat.UserID]bool  // by their settings, and the client has no state of them
	pushed  int64
	planned bool
	gone    []chat.UserID // may not be seen any more, and the client has to forget them
	look    *time.Timer   // the next one, nil before the first list
	closed  bool
}

// View begins to follow what a client has on its screen.
func (f *Tracker) View(user chat.UserID, knows Knows, may May, push func([]wire.Presence) bool) *Viewer {
	return &Viewer{
		front: f, user: user, knows: knows, may: may, push: push,
		lists: make(map[chat.ConvID]*list), changed: make(map[chat.UserID]bool), hidden: make(map[chat.UserID]bool),
	}
}

// Look gives the states of users whom somebody may see, without following them.
func (f *Tracker) Look(ctx context.Context, viewer chat.UserID, users []chat.UserID, knows Knows) []wire.Presence {
	f.mu.Lock()
	subjects := f.subjects(users)
	f.mu.Unlock()
	return f.answer(ctx, &Viewer{front: f, user: viewer, knows: knows}, subjects)
}

// subjects gives what the front knows of users, and asks their homes about new ones. The
// front's lock is held.
func (f *Tracker) subjects(users []chat.UserID) []*subject {
	all := make([]*subject, 0, len(users))
	for _, u := range users {
		d := f.groupState(u)
		if d == nil {
			continue
		}
		s := d.watched[u]
		if s == nil {
			s = &subject{user: chat.UserID(strings.Clone(string(u))), district: d, viewers: make(map[*Viewer]struct{}), told: make(chan struct{})}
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

// answer waits a moment for what is not known yet.
func (f *Tracker) answer(ctx context.Context, v *Viewer, subjects []*subject) []wire.Presence {
	ctx, cancel := context.WithTimeout(ctx, answerWait)
	defer cancel()
	for _, s := range subjects {
		f.await(ctx, s)
	}
	return v.see(context.WithoutCancel(ctx), subjects, false)
}

// await waits until the home has told of a user, or ctx ends.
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

// see gives what the viewer may see of some users. In an update, a user who has just become hidden gets an empty state.
func (v *Viewer) see(ctx context.Context, subjects []*subject, update bool) []wire.Presence {
	ctx, cancel := context.WithTimeout(ctx, answerWait)
	defer cancel()
	list := make([]wire.Presence, 0, len(subjects))
	for _, s := range subjects {
		v.front.mu.Lock()
		p, reach, told := v.front.presence(s), s.reach, s.told == nil
		v.front.mu.Unlock()
		hidden := told && (reach == Nobody || reach == Contacts && s.user != v.user && !v.knows(ctx, s.user, v.user))
		wasHidden := v.setHidden(s, hidden)
		if hidden && (wasHidden || !update) { // even an empty state would tell that the user is doing something
			continue
		}
		if hidden {
			p = wire.Presence{User: s.user}
		}
		list = append(list, p)
	}
	return list
}

// setHidden notes whether a watched user is hidden from the client, and returns what held before.
func (v *Viewer) setHidden(s *subject, hidden bool) (was bool) {
	v.front.mu.Lock()
	defer v.front.mu.Unlock()
	was = v.hidden[s.user]
	delete(v.hidden, s.user)
	if _, watched := s.viewers[v]; watched && hidden {
		v.hidden[s.user] = true
	}
	return was
}

func (v *Viewer) subject(u chat.UserID) *subject {
	if d := v.front.groupState(u); d != nil {
		return d.watched[u]
	}
	return nil
}

// change has the client told of a user. The front's lock is held.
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

// rest is how long the client is left in peace. The front's lock is held.
func (v *Viewer) rest() time.Duration {
	return time.Duration(v.pushed + int64(pushEvery) - v.front.cfg.Now())
}

// flush gives the client the newest state of each user that has changed.
func (v *Viewer) flush() {
	f := v.front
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
	list := v.see(context.Background(), subjects, true)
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
			delete(v.hidden, p.User) // the client has not heard it
		}
	}
	if len(v.changed)+len(v.gone) > 0 {
		v.planPush()
	}
}

// State is what is known of a user whom the client watches.
func (v *Viewer) State(u chat.UserID) State {
	v.front.mu.Lock()
	defer v.front.mu.Unlock()
	if s := v.subject(u); s != nil && s.reach == Everyone && !v.front.stale(s.district) {
		if _, watches := s.viewers[v]; watches {
			return s.state
		}
	}
	return wire.StateUnknown
}

// Close ends it.
func (v *Viewer) Close() {
	v.front.mu.Lock()
	defer v.front.mu.Unlock()
	v.closed = true
	if v.look != nil {
		v.look.Stop()
	}
	all := v.lists
	v.lists = nil
	for conv, l := range all {
		v.front.unlist(conv, v)
		for _, u := range l.users {
			v.drop(u)
		}
	}
}
