package presence

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// When it is asked again who may still be seen.
const (
	lookAgain  = 5 * time.Minute // where removals are heard of they count at once
	lookDirect = time.Hour       // in direct conversations, where [Tracker.Blocked] says what may change
	lookSoon   = time.Second     // after nobody could say it of some users, and twice as long each time,
	lookLatest = time.Minute     // up to this
)

// list is what a client shows of a conversation.
type list struct {
	turn    uint64 // of who has made it
	users   []chat.UserID
	open    []chat.UserID // nobody could say yet whether they may be seen
	asking  int           // turns that are not over
	removed []chat.UserID // from the conversation meanwhile
	heard   uint64        // what FrontDeps.Heard said before it was asked last
	due     int64         // when it is asked again
	pause   time.Duration // until then, while some are open
}

// Turn is a question for the users of a conversation whom a client shows.
type Turn struct {
	v      *Viewer
	conv   chat.ConvID
	number uint64
	heard  uint64
}

// Turn begins to ask for the users of a conversation whom the client shows. They are looked up side by side:
// what was asked later holds. [Turn.Watch] or [Turn.Skip] ends the turn.
func (v *Viewer) Turn(conv chat.ConvID) *Turn {
	f := v.front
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

// Skip ends a turn that has come to nothing.
func (t *Turn) Skip() {
	t.v.front.mu.Lock()
	defer t.v.front.mu.Unlock()
	t.over()
}

// over forgets the list if it has ended, once nobody can bring an earlier one. An answer without room
// ends its turn twice.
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
		t.v.front.unlist(t.conv, t.v)
	}
}

// Watch replaces the users of the conversation whom the client shows, and gives their states. It may see
// all of them, and perhaps those that are open: they follow once it is known.
func (t *Turn) Watch(ctx context.Context, users, open []chat.UserID) ([]wire.Presence, error) {
	v, f := t.v, t.v.front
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
		return nil, chat.E("watch", chat.TooLarge, "a connection can watch the presence of at most 200 users: close watch lists that are no longer displayed", nil)
	}
	l := v.lists[t.conv]
	if l == nil { // a turn that ends once more
		l = &list{}
		v.lists[t.conv] = l
		f.enlist(t.conv, v)
	}
	if len(l.removed) > 0 { // perhaps after it was said who may be seen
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
		l.turn, l.heard, l.users, l.open, l.pause = t.number, t.heard, nil, slices.Clone(open), lookSoon
		for _, s := range subjects {
			l.add(v, s)
		}
		for _, u := range before {
			v.drop(u)
		}
		v.plan(t.conv, l)
	}
	v.pushed = f.cfg.Now() // the answer goes before what changes from here on
	f.mu.Unlock()
	answer := f.answer(ctx, v, subjects)
	f.mu.Lock()
	v.pushed = f.cfg.Now()
	for _, p := range answer {
		if s := v.subject(p.User); s != nil && f.presence(s) == p {
			delete(v.changed, p.User) // the answer says it
		}
	}
	return answer, nil
}

func (l *list) add(v *Viewer, s *subject) {
	l.users = append(l.users, s.user)
	s.viewers[v] = struct{}{}
}

// drop looks away from a user, unless he is in another list. The front's lock is held.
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
		s.left = v.front.cfg.Now()
	}
}

// plan sets when it is asked next who of a list may be seen. The front's lock is held.
func (v *Viewer) plan(conv chat.ConvID, l *list) {
	wait := lookAgain
	if conv == "" {
		wait = lookDirect
	}
	if len(l.open) > 0 {
		wait = l.pause
		l.pause = min(2*l.pause, lookLatest)
	}
	l.due = v.front.cfg.Now() + int64(wait)
	v.wake()
}

// wake has the next look made in time. The front's lock is held.
func (v *Viewer) wake() {
	next := int64(0)
	for _, l := range v.lists {
		if len(l.users)+len(l.open) > 0 {
			next = earlier(next, l.due)
		}
	}
	wait := time.Duration(next - v.front.cfg.Now())
	switch {
	case next == 0 || v.closed:
	case v.look == nil:
		v.look = time.AfterFunc(wait, v.lookNow)
	default:
		v.look.Reset(wait)
	}
}

// lookNow asks for the lists that are due whom the client may still see.
func (v *Viewer) lookNow() {
	f := v.front
	ctx, cancel := context.WithTimeout(context.Background(), lookAgain)
	defer cancel()
	f.mu.Lock()
	now := f.cfg.Now()
	due := make(map[chat.ConvID]uint64) // with the turns of the lists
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
		if heard != 0 && heard == l.heard && len(l.open) == 0 { // nobody was removed unheard
			v.plan(conv, l)
			f.mu.Unlock()
			continue
		}
		asked := slices.Concat(l.users, l.open)
		l.asking++
		f.mu.Unlock()
		seen, open, err := v.may(ctx, v.user, conv, asked)
		if err != nil { // nobody can say: the next look may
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

// looked takes whom the client may see by now. Of whom nobody can say it, he stays as he was. The front's
// lock is held.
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
			for _, s := range v.front.subjects([]chat.UserID{u}) {
				l.add(v, s)
				if s.told == nil { // else he is told of when he is known
					v.change(s.user)
				}
			}
		}
	}
	v.plan(t.conv, l)
}

// askAgain looks soon whether the client may still see a user in a direct conversation. The front's lock is
// held.
func (v *Viewer) askAgain(u chat.UserID) {
	for conv, l := range v.lists {
		if slices.Contains(l.users, u) && (conv == "" || chat.DirectPeer(conv, v.user) == u) {
			l.due, l.heard = v.front.cfg.Now(), 0
		}
	}
	v.wake()
}

// forget takes a user out of a list, since the client may not see him there any more. The front's
// lock is held.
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

// Forget takes all users of a conversation off the screen, in which the client is no more.
func (v *Viewer) Forget(conv chat.ConvID) {
	v.front.mu.Lock()
	defer v.front.mu.Unlock()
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

// Removed says that a user is no member of a conversation any more: nobody sees him there, and he sees
// nobody.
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

// heard is what FrontDeps.Heard says. The lock is not held.
func (f *Tracker) heard(conv chat.ConvID) uint64 {
	if f.deps.Heard == nil || conv == "" {
		return 0
	}
	return f.deps.Heard(conv)
}

// enlist notes who has a list of a conversation, to find him when somebody is removed from it.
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
