package presence

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// Regroup has the front go by another map, in which the slots of some users have moved. Their new homes are told of them,
// and of what this front shows of them, as after a change of leaders. Other users are not concerned.
func (f *Tracker) Regroup(m *shard.Map) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.deps.GroupOf = func(user chat.UserID) (shard.GroupID, error) { return m.GroupOfKey(string(user)), nil }
	now := f.cfg.Now()
	for _, old := range f.groups { // a district that is made meanwhile may be visited or not: nothing in it moves
		for _, member := range old.sessions {
			if m.GroupOfKey(string(member.user)) != old.group {
				f.moveMember(member, now)
			}
		}
		for _, s := range old.watched {
			if m.GroupOfKey(string(s.user)) != old.group {
				f.moveSubject(s)
			}
		}
	}
}

func (f *Tracker) moveMember(m *Member, now int64) {
	if m.there() && m.until == 0 {
		m.end(now, f.cfg.Limit) // and not at once: fronts with the older map still hear of the user there (P1)
	}
	delete(m.district.sessions, m.session)
	m.district = f.groupState(m.user)
	m.district.sessions[m.session] = m
	f.reach(m.district)
	m.report(now)
}

func (f *Tracker) moveSubject(s *subject) {
	s.district.put(Item{Kind: Unwatch, Group: s.district.group, User: s.user})
	delete(s.district.watched, s.user)
	d := f.groupState(s.user)
	s.district, d.watched[s.user] = d, s
	f.reach(d)
	d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state})
	if s.asked != 0 { // the old home may have been told when others had left it already
		d.put(Item{Kind: Watch, Group: d.group, User: s.user, State: s.state, Session: visibilityChanged})
	}
	s.nudge()
}

// since is from when on the home of a user has been here: not every front has told of the user until a while after that.
func (h *home) since(user chat.UserID) int64 {
	if h.deps.Arrived == nil {
		return h.begun
	}
	return max(h.begun, h.deps.Arrived(h.group, user))
}
