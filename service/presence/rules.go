package presence

import (
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// State is what others see of a user.
type State = wire.PresenceState

// When a change is announced.
const (
	onlineAfter = 3 * time.Second // that somebody is there, without a break
	changesIn   = 5 * time.Minute // the fifth change within it brings a hold
	holdFor     = 2 * time.Minute // for which no lower state is announced then, unless the user withdraws
)

// person is what a home keeps of a user to decide what others see of him.
type person struct {
	devices   []device
	shown     State    // what was announced
	rising    int64    // since when somebody is there who is shown as offline, 0 for not
	hold      int64    // neither a lower state nor the first one is announced before
	withdrawn bool     // since the last step
	told      [4]int64 // the last announcements
}

// device is one connection of a user.
type device struct {
	front   *reporter // nil for a claim: a front has shown the user, and nobody knows yet why
	session uint64    // of the front
	name    chat.DeviceID
	until   int64 // when it ends, 0 while the front vouches for it
	idle    bool
}

// step does what is due, and says whether what others see has changed, and when to look
// again, 0 for never.
func (p *person) step(now int64) (changed bool, next int64) {
	p.devices = slices.DeleteFunc(p.devices, func(d device) bool { return d.until != 0 && d.until <= now })
	wish, next := p.wish()
	urgent := p.withdrawn && wish < p.shown
	p.withdrawn = false
	switch comes := p.shown <= wire.StateOffline && wish > wire.StateOffline; {
	case !comes:
		p.rising = 0
	case p.rising == 0:
		p.rising = now
	}
	if wish == p.shown {
		return false, next
	}
	if at := p.notBefore(wish); at > now && !urgent {
		return false, earlier(next, at)
	}
	p.announce(wish, now)
	if p.hold > now {
		next = earlier(next, p.hold)
	}
	return true, next
}

// withdraw has the next step show at once that the user hides or logs out. Connections that are only
// waited for, such as that of a page before its reload, end too.
func (p *person) withdraw(now int64) {
	p.withdrawn = true
	for i := range p.devices {
		p.devices[i].until = min(p.devices[i].until, now)
	}
}

// notBefore is the earliest moment at which the pending change may be announced.
func (p *person) notBefore(wish State) (at int64) {
	if wish < p.shown || p.shown == wire.StateUnknown { // holding one direction is enough to stop flapping
		at = p.hold
	}
	if p.rising != 0 {
		at = max(at, p.rising+int64(onlineAfter))
	}
	return at
}

// announce shows a state, and holds it for a while if the user has been flapping.
func (p *person) announce(state State, now int64) {
	if p.shown != wire.StateUnknown { // the first state is no change
		flapping := p.told[0] != 0 && now-p.told[0] < int64(changesIn)
		if flapping && state != wire.StateOffline {
			p.hold = now + int64(holdFor)
		}
		copy(p.told[:], p.told[1:])
		p.told[len(p.told)-1] = now
	}
	p.rising, p.shown = 0, state
}

// wish is the highest state over all devices, and when the next of them ends. Devices that are
// about to end keep somebody online, but do not make him so.
func (p *person) wish() (wish State, next int64) {
	wish = wire.StateOffline
	vouched := false
	for _, d := range p.devices {
		state := wire.StateOnline
		if d.idle {
			state = wire.StateIdle
		}
		wish = max(wish, state)
		vouched = vouched || d.until == 0
		next = earlier(next, d.until)
	}
	if !vouched && p.shown <= wire.StateOffline {
		wish = wire.StateOffline
	}
	return wish, next
}

// earlier is the earlier one of two moments, of which 0 is none.
func earlier(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}
