package presence

import "github.com/chatnode/chatnode/chat"

// Topic is a kind of data that a user's devices share.
type Topic uint64

// Values of [Item.Session] in Watch and Tell items. The leader of the user's Raft group forwards these values to all trackers that watch
// the user.
const (
	visibilityChanged       = 1 // the user's block list or contacts have changed
	Drafts            Topic = 2
	Scheduled         Topic = 3 // scheduled messages and reminders
)

// Nudge tells a user's devices to reload the data that they share, such as drafts. It reaches every device that uses [Tracker.Listen], on
// any tracker.
func (f *Tracker) Nudge(user chat.UserID, topic Topic) { f.tell(user, uint64(topic)) }

// Listen calls fn after each [Tracker.Nudge] for a user and topic, and whenever such a call may have been missed. It continues until the
// returned function `stop` is called. The callback runs under the tracker's lock, so it must not block or call the tracker.
func (f *Tracker) Listen(user chat.UserID, topic Topic, fn func()) (stop func()) {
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
		s.listeners = make(map[*func()]Topic)
	}
	s.listeners[&fn] = topic
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(s.listeners, &fn)
	}
}

// nudge calls all listeners, because a nudge may have been missed.
func (s *subject) nudge() {
	for fn := range s.listeners {
		(*fn)()
	}
}

func (s *subject) nudgeAbout(topic Topic) {
	for fn, wanted := range s.listeners {
		if wanted == topic {
			(*fn)()
		}
	}
}
