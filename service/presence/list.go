package presence

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/wire"
)

// Intervals for rechecking which watched users a client may still see.
const (
	lookAgain  = 5 * time.Minute // the default interval; a reported member removal takes effect immediately
	lookDirect = time.Hour       // for direct conversations, where [Tracker.Blocked] reports changes
	lookSoon   = time.Second     // the first retry delay if some users could not be checked; it doubles each time
	lookLatest = time.Minute     // upper bound of that backoff
)

// list is the set of users that a client watches in one conversation.
type list struct {
	turn    uint64 // number of the request that set the list
	users   []chat.UserID
	open    []chat.UserID // users whose permission check has no result yet
	asking  int           // number of requests in progress
	removed []chat.UserID // users who were removed from the conversation while requests were in progress
	heard   uint64        // the value of TrackerDeps.Heard before the last check
	due     int64         // time of the next check
	retries int           // the number of retries so far, used while the `open` field is not empty
}

// Turn is a client's request to watch users in a conversation.
type Turn struct {
	v      *Viewer
	conv   chat.ConvID
	number uint64
	heard  uint64
}

// Turn starts a request to watch users in a conversation. Requests may run concurrently, and the one that started last wins. End
// the request with [Turn.Watch] or [Turn.Skip].
func (v *Viewer) Turn(conv chat.ConvID) *Turn {
	f := v.tracker
	heard := f.heard(conv)
	f.mu.Lock()
	defer f.mu.Unlock()
	v.turns++
	t := &Turn{v: v, conv: conv, number: v.turns, heard: heard}
	if v.closed {
		return t
	}
	l := v.lists[conv]
	if l == nil {
		t.conv = chat.ConvID(strings.Clone(string(conv)))
		l = &list{}
		v.lists[t.conv] = l
		f.enlist(t.conv, v)
	}
	l.asking++
	return t
}

// Skip ends a request without changing the watch list.
func (t *Turn) Skip() {
	t.v.tracker.mu.Lock()
	defer t.v.tracker.mu.Unlock()
	t.over()
}

// over ends a request to watch users. It deletes an empty watch list once no earlier request can still fill the list. It may be called
// twice for the same request if the output queue had no space for the response.
func (t *Turn) over() {
	l := t.v.lists[t.conv]
	if l == nil {
		return
	}
	if l.asking = max(l.asking-1, 0); l.asking > 0 {
		return
	}
	l.removed = nil
	if len(l.users)+len(l.open) == 0 {
		delete(t.v.lists, t.conv)
		t.v.tracker.unlist(t.conv, t.v)
	}
}

// Watch replaces the client's watch list for the conversation and returns the users' states. The client is allowed to see everyone in
// `users`. The permission check for the users in `open` has no result yet, so their states are pushed later if that check succeeds.
func (t *Turn) Watch(ctx context.Context, users, open []chat.UserID) ([]wire.Presence, error) {
	v, f := t.v, t.v.tracker
	f.mu.Lock()
	defer func() {
		t.over()
		f.mu.Unlock()
	}()
	if v.closed {
		return nil, chat.E("watch", chat.Canceled, "", nil)
	}
	total := len(users) + len(open)
	for c, l := range v.lists {
		if c != t.conv {
			total += len(l.users) + len(l.open)
		}
	}
	if total > wire.WatchedMax {
		return nil, chat.E("watch", chat.TooLarge, "a connection can watch the presence of at most 200 users: stop watching users you no longer display", nil)
	}
	l := v.lists[t.conv]
	if l == nil { // the request has already been ended once
		l = &list{}
		v.lists[t.conv] = l
		f.enlist(t.conv, v)
	}
	if len(l.removed) > 0 { // the removals may have happened after the permission check
		gone := func(u chat.UserID) bool { return slices.Contains(l.removed, u) || slices.Contains(l.removed, v.user) }
		for _, u := range users {
			if gone(u) {
				open = append(slices.Clip(open), u)
			}
		}
		users = slices.DeleteFunc(slices.Clone(users), gone)
	}
	subjects := f.subjects(users)
	if l.turn < t.number {
		before := l.users
		l.turn, l.heard, l.users, l.open, l.retries = t.number, t.heard, nil, slices.Clone(open), 0
		for _, s := range subjects {
			l.add(v, s)
		}
		for _, u := range before {
			v.drop(u)
		}
		v.plan(t.conv, l)
	}
	v.pushed = f.cfg.Now() // delay pushes, so that the response is sent before later changes
	f.mu.Unlock()
	answer := f.answer(ctx, v, subjects)
	f.mu.Lock()
	v.pushed = f.cfg.Now()
	for _, p := range answer {
		if s := v.subject(p.User); s != nil && v.presence(s) == p {
			delete(v.changed, p.User) // the response already has this state
		}
	}
	return answer, nil
}

func (l *list) add(v *Viewer, s *subject) {
	l.users = append(l.users, s.user)
	s.viewers[v] = struct{}{}
}

// drop stops watching a user, unless the user is in another of the client's lists. The caller must hold the tracker's lock.
func (v *Viewer) drop(u chat.UserID) {
	for _, l := range v.lists {
		if slices.Contains(l.users, u) {
			return
		}
	}
	delete(v.changed, u)
	delete(v.hidden, u)
	if s := v.subject(u); s != nil {
		delete(s.viewers, v)
		s.left = v.tracker.cfg.Now()
	}
}

// plan schedules the next permission check for a list of users whose presence the client watches. The caller must hold the tracker's lock.
func (v *Viewer) plan(conv chat.ConvID, l *list) {
	wait := lookAgain
	if conv == "" {
		wait = lookDirect
	}
	if len(l.open) > 0 {
		l.retries++
		wait = backoff.Policy{Min: lookSoon, Max: lookLatest}.Delay(l.retries)
	}
	l.due = v.tracker.cfg.Now() + int64(wait)
	v.wake()
}

// wake sets the timer for the next permission check. The caller must hold the tracker's lock.
func (v *Viewer) wake() {
	next := int64(0)
	for _, l := range v.lists {
		if len(l.users)+len(l.open) > 0 {
			next = earlier(next, l.due)
		}
	}
	wait := time.Duration(next - v.tracker.cfg.Now())
	switch {
	case next == 0 || v.closed:
	case v.look == nil:
		v.look = time.AfterFunc(wait, v.lookNow)
	default:
		v.look.Reset(wait)
	}
}

// lookNow rechecks which users the client may still see, for each watch list whose permission check is due.
func (v *Viewer) lookNow() {
	f := v.tracker
	ctx, cancel := context.WithTimeout(context.Background(), lookAgain)
	defer cancel()
	f.mu.Lock()
	now := f.cfg.Now()
	due := make(map[chat.ConvID]uint64) // the request number of each list that is due
	for conv, l := range v.lists {
		if len(l.users)+len(l.open) > 0 && l.due <= now {
			due[conv] = l.turn
		}
	}
	f.mu.Unlock()
	for conv, turn := range due {
		heard := f.heard(conv)
		f.mu.Lock()
		l := v.lists[conv]
		if l == nil || l.turn != turn {
			f.mu.Unlock()
			continue
		}
		if heard != 0 && heard == l.heard && len(l.open) == 0 { // every removal has been reported, so no check is needed
			v.plan(conv, l)
			f.mu.Unlock()
			continue
		}
		asked := slices.Concat(l.users, l.open)
		l.asking++
		f.mu.Unlock()
		var seen, open []chat.UserID
		var err error
		panicked := contain.Do(nil, contain.Request, func() { seen, open, err = v.may(ctx, v.user, conv, asked) })
		if err != nil || panicked != nil { // no result now; the next check retries
			open = asked
		}
		f.mu.Lock()
		v.looked(&Turn{v: v, conv: conv, number: turn, heard: heard}, seen, open)
		f.mu.Unlock()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	v.wake()
}

// looked applies the result of a check of which watched users the client may still see. Users without a result keep their current status.
// The caller must hold the tracker's lock.
func (v *Viewer) looked(t *Turn, seen, open []chat.UserID) {
	l := v.lists[t.conv]
	if l == nil {
		return
	}
	defer t.over()
	if l.turn != t.number {
		return
	}
	l.heard = t.heard
	for _, u := range l.users {
		if !slices.Contains(seen, u) && !slices.Contains(open, u) {
			v.forget(t.conv, u)
		}
	}
	was := l.open
	l.open = nil
	for _, u := range was {
		switch {
		case slices.Contains(open, u) || slices.Contains(l.removed, u) || slices.Contains(l.removed, v.user):
			l.open = append(l.open, u)
		case slices.Contains(seen, u):
			for _, s := range v.tracker.subjects([]chat.UserID{u}) {
				l.add(v, s)
				if s.told == nil { // otherwise the state is pushed once it is known
					v.change(s.user)
				}
			}
		}
	}
	v.plan(t.conv, l)
}

// askAgain schedules an immediate check of whether the client may still see a user in a direct conversation. The caller must hold
// the tracker's lock.
func (v *Viewer) askAgain(u chat.UserID) {
	for conv, l := range v.lists {
		if slices.Contains(l.users, u) && (conv == "" || chat.DirectPeer(conv, v.user) == u) {
			l.due, l.heard = v.tracker.cfg.Now(), 0
		}
	}
	v.wake()
}

// forget removes a user from a list, because the client may no longer see the user there. The caller must hold the tracker's lock.
func (v *Viewer) forget(conv chat.ConvID, u chat.UserID) {
	l := v.lists[conv]
	if l == nil || !slices.Contains(l.users, u) {
		return
	}
	l.users = slices.DeleteFunc(slices.Clone(l.users), func(o chat.UserID) bool { return o == u })
	v.drop(u)
	if s := v.subject(u); s != nil {
		if _, elsewhere := s.viewers[v]; elsewhere {
			return
		}
	}
	v.gone = append(v.gone, u)
	v.planPush()
}

// Forget clears the watch list of a conversation that the client's user has left.
func (v *Viewer) Forget(conv chat.ConvID) {
	v.tracker.mu.Lock()
	defer v.tracker.mu.Unlock()
	v.forgetAll(conv)
}

func (v *Viewer) forgetAll(conv chat.ConvID) {
	if l := v.lists[conv]; l != nil {
		l.open = nil
		for _, u := range l.users {
			v.forget(conv, u)
		}
	}
}

// Removed reports that a user is no longer a member of a conversation. The user disappears from the conversation's watch lists, and the
// user's own watch lists for the conversation are cleared.
func (f *Tracker) Removed(conv chat.ConvID, user chat.UserID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for v := range f.lists[conv] {
		if l := v.lists[conv]; l.asking > 0 {
			l.removed = append(l.removed, user)
		}
		if v.user == user {
			v.forgetAll(conv)
		} else {
			v.forget(conv, user)
		}
	}
}

// heard returns the result of TrackerDeps.Heard, a number that stays the same as long as no member removal in the conversation was missed.
// The caller must not hold the tracker's lock.
func (f *Tracker) heard(conv chat.ConvID) uint64 {
	if f.deps.Heard == nil || conv == "" {
		return 0
	}
	return f.deps.Heard(conv)
}

// enlist indexes a viewer by conversation, so that it can be found when a member is removed.
func (f *Tracker) enlist(conv chat.ConvID, v *Viewer) {
	if conv == "" {
		return
	}
	if f.lists[conv] == nil {
		f.lists[conv] = make(map[*Viewer]struct{})
	}
	f.lists[conv][v] = struct{}{}
}

func (f *Tracker) unlist(conv chat.ConvID, v *Viewer) {
	delete(f.lists[conv], v)
	if len(f.lists[conv]) == 0 {
		delete(f.lists, conv)
	}
}
