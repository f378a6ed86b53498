package user

import (
	"encoding/binary"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// How long links hold.
const (
	CheckLeaseMS  = 60_000            // a check without an outcome keeps others from using its token
	UncheckedMS   = 24 * 3600_000     // a session without a refresh token, which cannot be checked
	UnconfirmedMS = 7 * 24 * 3600_000 // a session whose provider gives no answer
)

// DueCheck says when the identity provider is to be asked about a user again.
type DueCheck struct {
	DueMS int64
	User  chat.UserID
}

// BeginCheck hands out one [Link] of a user whose check is due: the one that was checked longest ago. Providers may accept
// a refresh token only once, so the log decides who uses it. The answer is empty if there is nothing to do.
type BeginCheck struct {
	User    chat.UserID
	EveryMS int64 // until the next check
}

// Walk implements [fsm.Walker].
func (c *BeginCheck) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Uint(f, 2, &c.EveryMS, IdleMS)
}

// Tag implements [fsm.Command].
func (BeginCheck) Tag() fsm.Tag { return fsm.TagBeginCheck }

// AppendBody implements [fsm.Command].
func (c BeginCheck) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c BeginCheck) user() chat.UserID { return c.User }

func (in *change) beginCheck(c BeginCheck) (fsm.Result, error) {
	dueMS, err := findCount(in.W, in.key(kindLink, ""))
	if err != nil || dueMS == 0 || int64(dueMS) > in.TimeMS {
		return fsm.Result{}, err
	}
	all, err := in.links()
	if err != nil {
		return fsm.Result{}, err
	}
	var next *Link
	var nextMS int64 // stays 0 if no link is left
	for i := range all {
		l := &all[i]
		s, _, err := in.session(l.Device)
		switch {
		case err != nil:
		case in.TimeMS-s.RenewedMS > IdleMS, len(l.Token) == 0 && in.TimeMS-l.ConfirmedMS > UncheckedMS:
			err = in.endSession(l.Device)
		default:
			nextMS = in.TimeMS + max(c.EveryMS, 1)
			if taken := l.Asking && in.TimeMS-l.AskedMS < CheckLeaseMS; !taken && len(l.Token) > 0 && (next == nil || l.AskedMS < next.AskedMS) {
				next = l
			}
		}
		if err != nil {
			return fsm.Result{}, err
		}
	}
	if err := in.schedule(nextMS); err != nil || next == nil {
		return fsm.Result{}, err
	}
	next.AskedMS, next.Asking = max(in.TimeMS, next.AskedMS+1), true
	return fsm.Result{Data: appendRow(nil, string(next.Device), fsm.Write(nil, *next))}, in.writeLink(next)
}

// ReadBegun gives the link that an accepted [BeginCheck] has handed out, if any.
func ReadBegun(data []byte) (l Link, ok bool, err error) {
	all, err := readList(data, readLink)
	if err != nil || len(all) == 0 {
		return l, false, err
	}
	return all[0], true, nil
}

// EndCheck records the outcome of a [BeginCheck]. With neither a token nor a refusal the provider gave no answer.
type EndCheck struct {
	User    chat.UserID
	Device  chat.DeviceID
	AskedMS int64  // of the link that was handed out
	Token   []byte // the provider vouches for the user, and this is the token for the next check
	Refused bool   // the session ends, and the user's next one is due at once
}

// Walk implements [fsm.Walker].
func (c *EndCheck) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Device)
	fsm.Uint(f, 3, &c.AskedMS, math.MaxInt64)
	fsm.Bytes(f, 4, &c.Token)
	fsm.Bool(f, 5, &c.Refused)
}

// Tag implements [fsm.Command].
func (EndCheck) Tag() fsm.Tag { return fsm.TagEndCheck }

// AppendBody implements [fsm.Command].
func (c EndCheck) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c EndCheck) user() chat.UserID { return c.User }

func (in *change) endCheck(c EndCheck) (fsm.Result, error) {
	if len(c.Token) > LinkTokenBytesMax {
		return overLimit("the identity provider's refresh token is too large: the limit is %d bytes", LinkTokenBytesMax), nil
	}
	l, ok, err := in.findLink(c.Device)
	switch {
	case err != nil || !ok || !l.Asking || l.AskedMS != c.AskedMS: // a retry, or the device has signed in again
		return fsm.Result{}, err
	case c.Refused, len(c.Token) == 0 && in.TimeMS-l.ConfirmedMS > UnconfirmedMS:
		if err := in.endSession(c.Device); err != nil {
			return fsm.Result{}, err
		}
		return fsm.Result{}, in.schedule(in.TimeMS)
	case len(c.Token) > 0:
		l.Token, l.ConfirmedMS = c.Token, in.TimeMS
	}
	l.Asking = false
	return fsm.Result{}, in.writeLink(&l)
}

// ChecksQuery asks a group for the checks that are due, the oldest first, at most [ListMax].
type ChecksQuery struct {
	UntilMS int64
	After   DueCheck // the last of the page before
}

// Walk implements [fsm.Walker].
func (q *ChecksQuery) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &q.UntilMS, math.MaxInt64-1)
	fsm.Uint(f, 2, &q.After.DueMS, math.MaxInt64)
	fsm.Text(f, 3, &q.After.User)
}

// Request encodes the query for who answers it.
func (q ChecksQuery) Request() ([]byte, error) {
	b, err := request(aboutChecks, "", wire.Leader, "")
	return fsm.Write(b, q), err
}

// Decode reads the answer.
func (ChecksQuery) Decode(b []byte) ([]DueCheck, error) {
	return readList(b, func(user string, val []byte) (DueCheck, error) {
		dueMS, err := readCount(val)
		return DueCheck{int64(dueMS), chat.UserID(user)}, err
	})
}

func checks(dst []byte, r fsm.Reader, group uint32, query []byte) ([]byte, error) {
	q, err := fsm.Read[ChecksQuery](query)
	if err != nil || q.After.DueMS > q.UntilMS {
		return dst, fsm.ErrRead()
	}
	upper, n := checkKey(group, DueCheck{DueMS: q.UntilMS + 1}), 0
	err = r.Scan(append(checkKey(group, q.After), 0), upper, false, func(k, _ []byte) (bool, error) {
		dst = appendRow(dst, string(k[len(upper):]), fsm.AppendUint(nil, 1, binary.BigEndian.Uint64(k[len(upper)-8:])))
		n++
		return n < ListMax, nil
	})
	return dst, err
}
