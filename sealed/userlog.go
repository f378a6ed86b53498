package sealed

import (
	"crypto/ecdh"
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Limits on a user's key log, which is the signed record of the user's devices and keys.
const (
	DevicesMax = 32 // maximum number of active devices
	CodesMax   = 2  // maximum number of active recovery codes
)

// UserLog tracks and validates one user's key log, which records the user's devices and keys.
//
// The log is divided into generations. A generation starts with a [Begin] or [Anew] statement and lasts until
// the next key reset. Within a generation, every device except the first was approved by an earlier one.
type UserLog struct {
	user   chat.UserID
	seen   chat.Seq
	steps  []step // the valid statements; statement number n is steps[n-1]
	cards  map[DeviceID]*held
	order  []*held
	keys   []*userKey
	denied bool // the key reset that started the current generation is disputed
}

// Logs returns a user's key log (the signed record of the user's devices and keys) as far as it has been read. It must
// return an empty log, not nil, for a user whose log has not been read.
type Logs func(chat.UserID) *UserLog

type step struct {
	place
	state   chat.Hash
	life    uint32   // number of the statement that started this generation
	key     *userKey // the user's current key
	removal uint32   // number of the latest statement that removed a device
	boxes   map[DeviceID]string
}

// held holds the public keys of a device that was added to the signed record of a user's devices.
type held struct {
	Card
	id         DeviceID
	by         DeviceID
	timeMS     int64
	came, went uint32 // numbers of the statements that added and removed the card; `went` is 0 if the card was not removed
	first      *held  // the device's original card, before any renewal
}

type userKey struct {
	place
	public [32]byte
	links  []link

	secret  *secret // nil until the key has been decrypted
	private *ecdh.PrivateKey
	reaches []*userKey // the older keys that can be reached through this key's valid links
}

// NewUserLog returns an empty key log (a signed record of devices and keys) for the given user. Pass entries to it with
// [UserLog.Add].
func NewUserLog(user chat.UserID) *UserLog {
	return &UserLog{user: user, cards: make(map[DeviceID]*held)}
}

// Seen returns the sequence number of the last entry passed to [UserLog.Add].
func (l *UserLog) Seen() chat.Seq { return l.seen }

// Number returns the number of valid signed statements in the log. It is 0 if the user has no keys.
func (l *UserLog) Number() uint32 { return uint32(len(l.steps)) }

// State returns the hash of the latest valid statement, which covers all earlier statements.
func (l *UserLog) State() chat.Hash { return l.pin(l.Number()).State }

// StateAt returns the hash that identifies the log's content after the given number of valid signed statements. The
// hash is zero if there is no such statement.
func (l *UserLog) StateAt(number uint32) chat.Hash {
	if number > l.Number() {
		return chat.Hash{}
	}
	return l.pin(number).State
}

// Has reports whether p refers to the current state or an earlier state of this log.
func (l *UserLog) Has(p Pin) bool { return p.Number <= l.Number() && l.pin(p.Number) == p }

// Denied reports whether the user's latest reset of encryption keys was disputed by one of the devices that the reset
// replaced.
func (l *UserLog) Denied() bool { return l.denied }

func (l *UserLog) pin(number uint32) Pin {
	if number == 0 {
		return Pin{User: l.user}
	}
	return Pin{User: l.user, Number: number, State: l.at(number).state}
}

func (l *UserLog) at(number uint32) *step { return &l.steps[number-1] }

func (l *UserLog) newest() *step { return l.at(l.Number()) }

func (l *UserLog) next() place { return place{chat.KeyLogID(l.user), l.State()} }

// endOfLife finds the user's first key reset after the given statement, and returns the number of the statement just
// before that reset. If no reset follows, it returns the number of the latest statement.
func (l *UserLog) endOfLife(number uint32) uint32 {
	for number < l.Number() && l.at(number+1).life == l.at(number).life {
		number++
	}
	return number
}

// since returns a device's public keys if the device was active at the given statement or was added later but before
// the user's next key reset. Otherwise it returns nil.
func (l *UserLog) since(number uint32, id DeviceID) *held {
	h := l.cards[id]
	if h == nil || l.at(h.came).life != l.at(number).life || h.went != 0 && h.went <= number {
		return nil
	}
	return h
}

// In reports whether id is an active device or recovery code of the user.
func (l *UserLog) In(id DeviceID) bool { return l.Number() > 0 && l.since(l.Number(), id) != nil }

// Gone reports whether the device was removed, or has a new ID because it renewed its keys.
func (l *UserLog) Gone(id DeviceID) bool { return l.Went(id) != 0 }

// Went returns the number of the signed log statement that removed the device or renewed its keys, or 0 if there is
// none.
func (l *UserLog) Went(id DeviceID) uint32 {
	if h := l.cards[id]; h != nil {
		return h.went
	}
	return 0
}

// Replaced reports whether the device was active until the user reset their encryption keys, which replaces all
// devices.
func (l *UserLog) Replaced(id DeviceID) bool { return l.cards[id] != nil && !l.Gone(id) && !l.In(id) }

// Successor returns the latest ID of a device, following all of its key renewals. It returns id if the device is
// unknown.
func (l *UserLog) Successor(id DeviceID) DeviceID {
	for _, h := range slices.Backward(l.order) {
		if was := l.cards[id]; was != nil && h.first == was.first {
			return h.id
		}
	}
	return id
}

// Add processes the next entry of the key log and its wrapped keys. An error means that the statement is invalid
// and was skipped; continue with the next entry.
func (l *UserLog) Add(e *chat.Entry, boxes []chat.Box) error {
	l.seen = max(l.seen, e.Seq)
	if e.Type != chat.Key {
		return nil
	}
	s, body, err := l.judge(e.Sender, e.Body.Text)
	if err != nil {
		return err
	}
	l.apply(s, body, e.TimeMS)
	now := l.newest()
	for _, b := range boxes {
		if id, ok := ParseDeviceID(b.For); ok && l.In(id) {
			if now.boxes == nil {
				now.boxes = make(map[DeviceID]string)
			}
			now.boxes[id] = b.Box
		}
	}
	return nil
}

func (l *UserLog) judge(sender chat.UserID, text string) (*statement, *userBody, error) {
	s, signed := parseStatement(chat.KeyLogID(l.user), sender, text)
	body, whole := parseUserBody(s.body)
	switch {
	case !signed || !whole || !body.wellFormed(s.device):
		return nil, nil, ErrMalformed
	case sender != l.user:
		return nil, nil, ErrRole
	case s.before != l.State() || (body.kind == Begin) != (l.Number() == 0):
		return nil, nil, ErrBefore
	}
	signer := l.signer(s.device, body)
	switch {
	case signer == nil:
		return nil, nil, ErrDevice
	case !s.signedBy(signer):
		return nil, nil, ErrSignature
	}
	return s, body, l.judgeCards(body)
}

// wellFormed reports whether the body of a signed statement has the fields that its kind requires, and no others.
func (u *userBody) wellFormed(signer DeviceID) bool {
	keyed := u.public != nil
	if keyed && !usableBoxKey(*u.public) {
		return false
	}
	oneDevice := len(u.cards) == 1 && u.cards[0].kind == kindDevice
	switch u.kind {
	case Begin, Anew:
		return oneDevice && len(u.gone) == 0 && keyed && len(u.links) == 0
	case Change:
		return !slices.Contains(u.gone, signer) && (keyed || len(u.gone) == 0 && len(u.cards) > 0)
	case Renew:
		return oneDevice && slices.Equal(u.gone, []DeviceID{signer}) && keyed
	case Deny:
		return len(u.cards) == 0 && len(u.gone) == 0 && !keyed
	}
	return false
}

// signer returns the public keys of the device with the given ID if that device may sign the statement body. Otherwise
// it returns nil.
func (l *UserLog) signer(id DeviceID, body *userBody) *Card {
	switch {
	case body.kind == Begin || body.kind == Anew:
		if body.cards[0].ID(l.user) == id {
			return &body.cards[0]
		}
	case body.kind == Deny:
		if l.Replaced(id) && !l.denied {
			return &l.cards[id].Card
		}
	case l.In(id) && (body.kind == Change || l.cards[id].kind == kindDevice):
		return &l.cards[id].Card
	}
	return nil
}

func (l *UserLog) judgeCards(body *userBody) error {
	fresh := body.kind == Begin || body.kind == Anew
	kinds := make(map[DeviceID]byte) // the cards that are active after the statement
	for _, h := range l.order {
		if !fresh && l.In(h.id) {
			kinds[h.id] = h.kind
		}
	}
	for _, id := range body.gone {
		if kinds[id] == 0 {
			return ErrDevice
		}
		delete(kinds, id)
	}
	for i := range body.cards {
		c := &body.cards[i]
		id := c.ID(l.user)
		placed := c.at == l.State() || !fresh && l.inThisLife(c.at)
		if !placed || l.cards[id] != nil || kinds[id] != 0 || !c.proven(l.user) {
			return ErrCard
		}
		kinds[id] = c.kind
	}
	var count [kindCode + 1]int
	for _, kind := range kinds {
		count[kind]++
	}
	if count[kindDevice] > DevicesMax || count[kindCode] > CodesMax {
		return ErrFull
	}
	return nil
}

func (l *UserLog) inThisLife(state chat.Hash) bool {
	return slices.ContainsFunc(l.steps[l.newest().life-1:], func(s step) bool { return s.state == state })
}

func (l *UserLog) apply(s *statement, body *userBody, timeMS int64) {
	number := l.Number() + 1
	now := step{place: s.place, state: s.state(), life: number}
	if body.kind == Begin || body.kind == Anew {
		l.denied = false
	} else {
		was := l.newest()
		now.life, now.key, now.removal = was.life, was.key, was.removal
		l.denied = l.denied || body.kind == Deny
	}
	if body.public != nil {
		now.key = &userKey{place: s.place, public: *body.public, links: body.links}
		l.keys = append(l.keys, now.key)
	}
	for _, id := range body.gone {
		l.cards[id].went = number
		if body.kind == Change {
			now.removal = number
		}
	}
	for _, c := range body.cards {
		h := &held{Card: c, id: c.ID(l.user), by: s.device, timeMS: timeMS, came: number}
		h.first = h
		if body.kind == Renew {
			h.first = l.cards[s.device].first
		}
		l.cards[h.id], l.order = h, append(l.order, h)
	}
	l.steps = append(l.steps, now)
}

// Listed describes an active device or recovery code, for display to its owner.
type Listed struct {
	ID        DeviceID // the current ID
	Recovery  bool     // true for a recovery code, false for a device
	Name      string   // the display name; empty until [UserLog.Unlock] has decrypted the user's keys
	TimeMS    int64    // when the device was approved, in Unix milliseconds
	RenewedMS int64    // when the device got its current keys, in Unix milliseconds
	By        DeviceID // current ID of the device that approved this one; for the user's first device, its own ID
}

// Devices returns the user's active devices and recovery codes.
func (l *UserLog) Devices() (list []Listed) {
	for _, h := range l.order {
		if !l.In(h.id) {
			continue
		}
		one := Listed{ID: h.id, Recovery: h.kind == kindCode, TimeMS: h.first.timeMS, RenewedMS: h.timeMS, By: l.Successor(h.first.by)}
		if k := l.at(h.came).key; k.secret != nil {
			name, _ := decrypt(k.derive(k.secret, "name"), h.name[:], h.id[:])
			one.Name = nameOf(name)
		}
		list = append(list, one)
	}
	return list
}
