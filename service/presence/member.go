package presence

import (
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// closedFor is how long somebody stays online who has closed the page: he may only have
// loaded it anew.
const closedFor = 10 * time.Second

// Member is a connected device.
type Member struct {
	front    *Tracker
	user     chat.UserID
	device   chat.DeviceID
	district *groupState
	session  uint64

	heard atomic.Int64 // when anything came last, as far as the front has looked
	quiet atomic.Bool  // nothing has come for longer than the limit; changed with the front's lock

	// Guarded by the front's lock.
	state State // as the client wants it: online, idle, offline or invisible
	until int64 // when it ends, 0 while it is connected
}

// Join says that a device is connected. Where nobody can be told, for want of a front or of a map of
// the cluster, it gives nil, for which all methods of Member do nothing.
func (f *Tracker) Join(user chat.UserID, device chat.DeviceID) *Member {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	user = chat.UserID(strings.Clone(string(user)))
	d := f.groupState(user)
	if d == nil {
		return nil
	}
	f.last++
	m := &Member{front: f, user: user, device: device, district: d, session: f.last, state: f.cfg.Begin}
	now := f.cfg.Now()
	m.heard.Store(now)
	d.sessions[m.session] = m
	f.reach(d)
	m.report(now)
	return m
}

// reach has a group looked after that the front has nothing of until now.
func (f *Tracker) reach(d *groupState) {
	if d.home == nil {
		f.LeadersChanged()
	}
}

// there reports whether others are to see the device.
func (m *Member) there() bool {
	return (m.state == wire.StateOnline || m.state == wire.StateIdle) && !m.quiet.Load()
}

// report tells the home how things stand. The front's lock is held.
func (m *Member) report(now int64) {
	if !m.there() {
		return
	}
	m.district.put(Item{Kind: Up, Group: m.district.group, Session: m.session, User: m.user, Device: m.device, State: m.state})
	if m.until != 0 {
		m.end(now, time.Duration(max(m.until-now, 0)))
	}
}

func (m *Member) end(now int64, left time.Duration) {
	m.district.put(Item{
		Kind: End, Group: m.district.group, Session: m.session, User: m.user,
		State: m.state, Left: left, Quiet: time.Duration(max(now-m.heard.Load(), 0)),
	})
}

// Hidden reports whether the device is invisible or has logged out. Nothing may then tell others that it is there.
func (m *Member) Hidden() bool {
	if m == nil {
		return false
	}
	m.front.mu.Lock()
	defer m.front.mu.Unlock()
	return hides(m.state)
}

func hides(s State) bool { return s == wire.StateOffline || s == wire.StateInvisible }

// Set is what the client says of itself.
func (m *Member) Set(state State) {
	if m == nil {
		return
	}
	m.front.mu.Lock()
	defer m.front.mu.Unlock()
	m.change(m.front.cfg.Now(), func() { m.state = state })
}

// change tells the home what a change comes to. The front's lock is held.
func (m *Member) change(now int64, fn func()) {
	if m.until != 0 {
		return
	}
	was, state := m.there(), m.state
	fn()
	switch {
	case m.there() && (!was || m.state != state):
		m.report(now)
	case was && !m.there():
		m.end(now, 0)
	}
}

// Heard says when anything came from the client last. It is called about once a second.
func (m *Member) Heard(at int64) {
	if m == nil {
		return
	}
	m.heard.Store(max(m.heard.Load(), at))
	quiet := m.front.cfg.Now()-m.heard.Load() > int64(m.front.cfg.Limit)
	if quiet == m.quiet.Load() {
		return
	}
	m.front.mu.Lock()
	defer m.front.mu.Unlock()
	m.change(m.front.cfg.Now(), func() { m.quiet.Store(quiet) })
}

// Leave says that the connection has gone, and whether the client has closed it, as a page does
// that is left or loaded anew.
func (m *Member) Leave(closed bool) {
	if m == nil {
		return
	}
	f := m.front
	f.mu.Lock()
	defer f.mu.Unlock()
	now := f.cfg.Now()
	left := int64(closedFor)
	if !closed {
		left = max(m.heard.Load()+int64(f.cfg.Limit)-now, 0)
	}
	if m.until != 0 {
		return
	}
	m.until = now + left
	if m.there() {
		m.end(now, time.Duration(left))
	}
	// Until then it belongs to what a new home is told.
	time.AfterFunc(time.Duration(left), func() {
		f.mu.Lock()
		delete(m.district.sessions, m.session)
		f.mu.Unlock()
	})
}
