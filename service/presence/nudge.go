package presence

import "github.com/chatnode/chatnode/chat"

// What [Item.Session] says in a Watch and in a Tell. A home passes it on to all fronts that watch the user.
const (
	visibilityChanged = 1 // the user has changed whom they block or have as a contact
	nudged            = 2
)

// Nudge tells the devices of a user, at whichever front they listen, to read again what they share.
func (f *Tracker) Nudge(user chat.UserID) { f.tell(user, nudged) }

// Listen calls fn after each [Tracker.Nudge] of a user, and whenever one may have been missed, until stop is called. fn runs under
// the front's lock: it must not block, and must not call the front.
func (f *Tracker) Listen(user chat.UserID, fn func()) (stop func()) {
	if f == nil {
		return func() {}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	found := f.subjects([]chat.UserID{user})
	if len(found) == 0 {
		return func() {}
	}
	s := found[0]
	if s.listeners == nil {
		s.listeners = make(map[*func()]struct{})
	}
	s.listeners[&fn] = struct{}{}
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(s.listeners, &fn)
	}
}

func (s *subject) nudge() {
	for fn := range s.listeners {
		(*fn)()
	}
}
