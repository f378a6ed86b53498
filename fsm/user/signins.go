package user

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/invariant"
	"github.com/chatnode/chatnode/wire"
)

// A user's sign-in history is one row. An index by the time of its oldest event lets retention visit only the rows that are due. Both
// require feature level 8.

const (
	kindSignIns  byte = 0x52
	aboutSignIns byte = 145

	// SignInsPerClassMax is the number of events that a history keeps of each [SignInClass].
	SignInsPerClassMax = 50
	signInBytesMax     = 1024
)

// SignInClass groups the events that may displace each other.
type SignInClass uint8

// The classes of events.
const (
	ClassChange  SignInClass = iota // of a credential
	ClassSuccess                    // a sign-in
	ClassGuess                      // a failure that needs no valid credential, such as a wrong password
	ClassStopped                    // a failure of someone who has the password or a link
)

// SignInEvent is a sign-in, a failed attempt or a change of credentials. The account service defines the values of its text fields.
type SignInEvent struct {
	ID     uint64      `json:"-"` // the same for every retry
	Class  SignInClass `json:"-"`
	TimeMS int64       `json:"time_ms"`

	Event        string        `json:"event"`
	Method       string        `json:"method,omitempty"`
	SecondFactor string        `json:"second_factor,omitempty"`
	Reason       string        `json:"reason,omitempty"`  // of a failure
	Address      string        `json:"address,omitempty"` // the client's IP address
	Device       chat.DeviceID `json:"device,omitempty"`
	By           chat.UserID   `json:"by,omitempty"` // the administrator who made the change
}

// Walk implements [fsm.Walker].
func (e *SignInEvent) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &e.ID, math.MaxUint64)
	fsm.Uint(f, 2, &e.Class, uint64(ClassStopped))
	fsm.Uint(f, 3, &e.TimeMS, math.MaxInt64)
	fsm.Text(f, 4, &e.Event)
	fsm.Text(f, 5, &e.Method)
	fsm.Text(f, 6, &e.SecondFactor)
	fsm.Text(f, 7, &e.Reason)
	fsm.Text(f, 8, &e.Address)
	fsm.Text(f, 9, &e.Device)
	fsm.Text(f, 10, &e.By)
}

// signIns is the row with a user's history, oldest event first. It is never stored empty.
type signIns struct{ events []SignInEvent }

// Walk implements [fsm.Walker].
func (h *signIns) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &h.events, int(ClassStopped+1)*SignInsPerClassMax, (*SignInEvent).Walk)
}

// RecordSignIn adds an event to the history of an existing account, and notes where the session that it opened comes from.
type RecordSignIn struct {
	User    chat.UserID
	Event   SignInEvent // without a name, it changes only the session
	Epoch   uint64      // of the session on the event's device, or 0 if the event opened none
	Browser bool
}

// Walk implements [fsm.Walker].
func (c *RecordSignIn) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.Event)
	fsm.Uint(f, 3, &c.Epoch, math.MaxUint64)
	fsm.Bool(f, 4, &c.Browser)
}

// Tag implements [fsm.Command].
func (RecordSignIn) Tag() fsm.Tag { return fsm.TagRecordSignIn }

// AppendBody implements [fsm.Command].
func (c RecordSignIn) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c RecordSignIn) user() chat.UserID { return c.User }

func (in *change) recordSignIn(c RecordSignIn) (fsm.Result, error) {
	e := c.Event
	switch {
	case !in.known:
		return noAccount(), nil
	case len(fsm.Write(nil, e)) > signInBytesMax:
		return overLimit("the sign-in event is too large: the limit is %d bytes", signInBytesMax), nil
	}
	s, ok, err := in.session(e.Device)
	if err == nil && ok && s.Epoch == c.Epoch && s.Address == "" && !s.Browser {
		s.Address = e.Address
		s.Browser = c.Browser
		_, err = in.write(&s)
	}
	if err != nil || e.Event == "" {
		return fsm.Result{}, err
	}
	e.TimeMS = in.TimeMS
	return fsm.Result{}, in.editSignIns(func(all []SignInEvent) []SignInEvent {
		var ofClass []int
		for i := range all {
			if all[i].ID == e.ID {
				return all
			}
			if all[i].Class == e.Class {
				ofClass = append(ofClass, i)
			}
		}
		if len(ofClass) >= SignInsPerClassMax {
			all = slices.Delete(all, ofClass[0], ofClass[0]+1)
		}
		return append(all, e)
	})
}

// ExpireSignIns deletes the events before a time from a user's history.
type ExpireSignIns struct {
	User     chat.UserID
	BeforeMS int64
}

// Walk implements [fsm.Walker].
func (c *ExpireSignIns) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Uint(f, 2, &c.BeforeMS, math.MaxInt64)
}

// Tag implements [fsm.Command].
func (ExpireSignIns) Tag() fsm.Tag { return fsm.TagExpireSignIns }

// AppendBody implements [fsm.Command].
func (c ExpireSignIns) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c ExpireSignIns) user() chat.UserID { return c.User }

func (in *change) expireSignIns(c ExpireSignIns) (fsm.Result, error) {
	in.Erase(in.key(kindSignIns, ""), in.key(kindSignIns, ""))
	return fsm.Result{}, in.editSignIns(func(all []SignInEvent) []SignInEvent {
		return slices.DeleteFunc(all, func(e SignInEvent) bool { return e.TimeMS < c.BeforeMS })
	})
}

func (in *change) dropSignIns() error {
	return in.editSignIns(func([]SignInEvent) []SignInEvent { return nil })
}

// editSignIns is the only function that writes a history and its index row.
func (in *change) editSignIns(edit func([]SignInEvent) []SignInEvent) error {
	key := in.key(kindSignIns, "")
	h, stored, err := find[signIns](in.W, key)
	if err == nil && len(h.events) > 0 {
		err = in.W.Delete(oldestSignInKey(in.Group, h.events[0].TimeMS, in.User))
	}
	if err != nil {
		return err
	}
	for i := range h.events { // an event that a wrong clock has dated in the future must not keep the later ones from expiring
		h.events[i].TimeMS = in.Past(h.events[i].TimeMS)
	}
	if h.events = edit(h.events); len(h.events) == 0 {
		if !stored {
			return nil
		}
		return in.W.Delete(key)
	}
	if err := set(in.W, oldestSignInKey(in.Group, h.events[0].TimeMS, in.User), nil); err != nil {
		return err
	}
	return set(in.W, key, fsm.Write(nil, h))
}

func oldestSignInKey(group uint32, timeMS int64, u chat.UserID) []byte {
	return append(binary.BigEndian.AppendUint64(fsm.AppendPrefix(nil, group, fsm.AreaOldestSignIn), uint64(timeMS)), u...)
}

// WithSignInsBefore returns up to `most` users of a Raft group whose history begins before a time.
func WithSignInsBefore(r fsm.Reader, group uint32, beforeMS int64, most int) (users []chat.UserID, err error) {
	upper := oldestSignInKey(group, max(beforeMS, 1), "")
	err = r.Scan(oldestSignInKey(group, 0, ""), upper, false, func(key, _ []byte) (bool, error) {
		users = append(users, chat.UserID(key[len(upper):]))
		return len(users) < most, nil
	})
	return users, err
}

// VerifySignIns checks that each history of a Raft group has exactly one row in the index, without which it would never expire.
func VerifySignIns(r fsm.Reader, group uint32) error {
	var sum uint64 // as in VerifyScheduled
	var owner Account
	err := scanArea(r, group, fsm.AreaUser, func(key, val []byte) (err error) {
		switch kind, _ := cutKind(key); kind {
		case kindAccount:
			owner, err = readRow[Account](val)
		case kindSignIns:
			var h signIns
			if h, err = readRow[signIns](val); len(h.events) > 0 {
				sum += indexChecksum(oldestSignInKey(group, h.events[0].TimeMS, owner.User))
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	err = scanArea(r, group, fsm.AreaOldestSignIn, func(key, _ []byte) error {
		sum -= indexChecksum(key)
		return nil
	})
	if err == nil && sum != 0 {
		return invariant.Broken("the retention index does not match the sign-in histories", "group", group)
	}
	return err
}

// SignInsQuery asks for a user's sign-in history, newest event first.
type SignInsQuery struct{ User chat.UserID }

// Request encodes the query.
func (q SignInsQuery) Request() ([]byte, error) {
	return request(aboutSignIns, string(q.User), wire.Linearizable, "")
}

// Decode decodes the response.
func (SignInsQuery) Decode(b []byte) ([]SignInEvent, error) {
	h, err := readRow[signIns](b)
	slices.Reverse(h.events)
	return h.events, err
}
