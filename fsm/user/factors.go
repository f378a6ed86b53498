package user

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const (
	kindFactors  byte = 0x46 // feature level 7
	aboutFactors byte = 142
)

// The limits of two-factor sign-in.
const (
	FactorsMax       = 20
	RecoveryCodesMax = 10
	RecentMS         = 10 * 60_000 // how long a session may change factors after its user has authenticated

	factorBytesMax = 3 << 10
)

// Factor is a passkey or an authenticator app.
type Factor struct {
	ID        string // random; also the WebAuthn user handle of a passkey
	Name      string
	CreatedMS int64
	UsedMS    int64
	ProvedMS  int64  // the [Proof.AtMS] that was last accepted
	Key       []byte // the secret of an authenticator app, which is sealed from feature level 10, or the public key of a passkey

	// Only for a passkey.
	Host       string // the WebAuthn relying party ID
	Credential []byte // the WebAuthn credential ID
	Transports []string
	SignCount  uint32 // always 0 for most synced passkeys
	Synced     bool
}

// Walk implements [fsm.Walker].
func (x *Factor) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &x.ID)
	fsm.Text(f, 2, &x.Name)
	fsm.Uint(f, 3, &x.CreatedMS, math.MaxInt64)
	fsm.Uint(f, 4, &x.UsedMS, math.MaxInt64)
	fsm.Uint(f, 5, &x.ProvedMS, math.MaxInt64)
	fsm.Bytes(f, 6, &x.Key)
	fsm.Text(f, 7, &x.Host)
	fsm.Bytes(f, 8, &x.Credential)
	fsm.Texts(f, 9, &x.Transports, 0)
	fsm.Uint(f, 10, &x.SignCount, math.MaxUint32)
	fsm.Bool(f, 11, &x.Synced)
}

// IsPasskey reports whether the factor is a passkey instead of an authenticator app.
func (x *Factor) IsPasskey() bool { return x.Host != "" }

// Factors is the row that holds a user's second factors. It outlives the last factor, so that no version is used twice.
type Factors struct {
	Version  uint64 // counts the changes of List and the replacements of Recovery
	List     []Factor
	Recovery []string // the hashes of the unused recovery codes

	byPassword, byLink guessLimits // separate, so that access to the user's mailbox is not enough to lock them out
}

// Walk implements [fsm.Walker].
func (x *Factors) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &x.Version, math.MaxUint64)
	fsm.List(f, 2, &x.List, FactorsMax, (*Factor).Walk)
	fsm.Texts(f, 3, &x.Recovery, RecoveryCodesMax)
	fsm.One(f, 4, &x.byPassword)
	fsm.One(f, 5, &x.byLink)
}

// Find returns the factor with the given ID, or nil.
func (x *Factors) Find(id string) *Factor {
	if i := slices.IndexFunc(x.List, func(one Factor) bool { return one.ID == id }); i >= 0 {
		return &x.List[i]
	}
	return nil
}

// Stamp returns a digest that changes with the factors and the password, and when the account is disabled. A challenge carries it, and is
// valid only while it is current.
func (x *Factors) Stamp(a *Account) uint64 {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %d %s", x.Version, a.Revocations, a.Password))
	return binary.BigEndian.Uint64(sum[:])
}

func readFactors(r fsm.Reader, group uint32, u chat.UserID) (Factors, error) {
	x, _, err := find[Factors](r, userKey(group, u, kindFactors, ""))
	return x, err
}

func (in *change) writeFactors(x *Factors) error {
	return set(in.W, in.key(kindFactors, ""), fsm.Write(nil, *x))
}

// Recent reports whether the user has authenticated on a session so recently that it may change factors. Refreshing does not count, and
// neither does single sign-on once there is a factor.
func (a *Account) Recent(s *Session, nowMS int64) bool {
	atMS := s.ConfirmedMS
	if atMS == 0 && !a.TwoFactor {
		atMS = s.OpenedMS
	}
	return nowMS-atMS <= RecentMS && !fsm.Future(atMS, nowMS)
}

// FactorsQuery asks for a user's [FactorState]. It may name either a session or a sign-in ticket. It requires feature level 7.
type FactorsQuery struct {
	User   chat.UserID
	Device chat.DeviceID
	Ticket uint64
}

// Walk implements [fsm.Walker].
func (q *FactorsQuery) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.User)
	fsm.Text(f, 2, &q.Device)
	fsm.Uint(f, 3, &q.Ticket, math.MaxUint64)
}

// Request encodes the query.
func (q FactorsQuery) Request() ([]byte, error) {
	b, err := request(aboutFactors, string(q.User), wire.Linearizable, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (FactorsQuery) Decode(b []byte) (FactorState, error) { return fsm.Read[FactorState](b) }

// FactorState is the response to a [FactorsQuery]. It contains secrets.
type FactorState struct {
	Account      Account
	Factors      Factors
	Session      Session // zero if there is none
	TicketEndsMS int64   // likewise
	SSO          bool    // the session or the ticket comes from single sign-on
}

// Walk implements [fsm.Walker].
func (s *FactorState) Walk(f *fsm.Codec) {
	fsm.One(f, 1, &s.Account)
	fsm.One(f, 2, &s.Factors)
	fsm.One(f, 3, &s.Session)
	fsm.Uint(f, 4, &s.TicketEndsMS, math.MaxInt64)
	fsm.Bool(f, 5, &s.SSO)
}

func answerFactors(dst []byte, r fsm.Reader, group uint32, query []byte) ([]byte, error) {
	q, err := fsm.Read[FactorsQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	var s FactorState
	if s.Account, _, err = findAccount(r, group, q.User); err != nil || s.Account.User != q.User {
		return dst, err
	}
	if s.Factors, err = readFactors(r, group, q.User); err != nil {
		return dst, err
	}
	if q.Device == "" {
		t, _, err := find[ticket](r, userKey(group, q.User, kindTicket, ticketName(q.Ticket)))
		s.TicketEndsMS, s.SSO = t.EndsMS, len(t.Link) > 0
		return fsm.Write(dst, s), err
	}
	var linkErr error
	s.Session, _, err = find[Session](r, userKey(group, q.User, kindSession, string(q.Device)))
	_, s.SSO, linkErr = get(r, userKey(group, q.User, kindLink, string(q.Device)))
	return fsm.Write(dst, s), errors.Join(err, linkErr)
}

// VerifyFactors checks that exactly those accounts of a Raft group that have a second factor ask for one.
func VerifyFactors(r fsm.Reader, group uint32) error {
	var a Account // an account's own row comes first
	has := false
	check := func() error {
		if a.TwoFactor == has {
			return nil
		}
		return chat.E("verify", chat.Corrupt, fmt.Sprintf("the account of %s does not match its second factors: reset them", a.User), nil)
	}
	err := scanArea(r, group, fsm.AreaUser, func(key, val []byte) (err error) {
		switch kind, _ := cutKind(key); kind {
		case kindAccount:
			if err = check(); err == nil {
				has = false
				a, err = readRow[Account](val)
			}
		case kindFactors:
			var x Factors
			x, err = readRow[Factors](val)
			has = len(x.List) > 0
		}
		return err
	})
	if err != nil {
		return err
	}
	return check()
}
