package presence

import (
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// poller is the device of a user who uses HTTP long polling instead of a persistent connection.
type poller struct {
	member  *Member
	waiting int         // number of open poll requests
	end     *time.Timer // timer that expires the device unless another request arrives
}

// Poll registers a user's long-poll request. Call the returned function `answered` when the response is sent. The user then stays online
// for another [Config.Limit].
func (f *Tracker) Poll(user chat.UserID) (answered func()) {
	if f == nil {
		return func() {}
	}
	f.pollsMu.Lock()
	defer f.pollsMu.Unlock()
	p := f.polls[user]
	if p == nil {
		m := f.Join(user, "")
		if m == nil {
			return func() {}
		}
		p = &poller{member: m}
		p.end = time.AfterFunc(time.Hour, func() { f.endPoll(p) })
		f.polls[m.user] = p
	}
	p.end.Stop()
	p.waiting++
	return func() {
		f.pollsMu.Lock()
		defer f.pollsMu.Unlock()
		if p.waiting--; p.waiting == 0 {
			p.end.Reset(f.cfg.Limit)
		}
	}
}

func (f *Tracker) endPoll(p *poller) {
	f.pollsMu.Lock()
	defer f.pollsMu.Unlock()
	if p.waiting == 0 && f.polls[p.member.user] == p {
		delete(f.polls, p.member.user)
		p.member.Leave(false)
	}
}

// SignedOut ends the presence that a user has through long polling. If another of the user's devices is still polling, its next request
// brings the user back online.
func (f *Tracker) SignedOut(user chat.UserID) {
	f.pollsMu.Lock()
	defer f.pollsMu.Unlock()
	if p := f.polls[user]; p != nil {
		delete(f.polls, user)
		p.member.Set(wire.StateOffline)
		p.member.Leave(true)
	}
}
