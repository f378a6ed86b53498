package user

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// RevokedMax is the number of revocations that a replica remembers, and the maximum number of users in a [Revoked].
const RevokedMax = 1024

// Position is a point in one replica's [RevocationRecord]. The zero value belongs to no record.
type Position struct {
	Record uint64 // a random number that identifies the record
	Index  uint64 // a Raft log index
}

// Walk implements [fsm.Walker].
func (p *Position) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &p.Record, math.MaxUint64)
	fsm.Uint(f, 2, &p.Index, math.MaxUint64)
}

// RevokedQuery asks a Raft group which of its users have lost a credential since the position of an earlier response.
type RevokedQuery struct{ Since Position }

// Revoked is the response to a [RevokedQuery].
type Revoked struct {
	Position          // the end of the period that the response covers
	Complete bool     // if false, any user may have lost a credential
	Users    []uint64 // the [shard.Hash] of each user's ID
}

// Walk implements [fsm.Walker].
func (r *Revoked) Walk(f *fsm.Codec) {
	r.Position.Walk(f)
	fsm.Bool(f, 3, &r.Complete)
	fsm.List(f, 4, &r.Users, RevokedMax, func(hash *uint64, f *fsm.Codec) { fsm.Uint(f, 1, hash, math.MaxUint64) })
}

// Request encodes the query.
func (q RevokedQuery) Request() ([]byte, error) {
	b, err := request(aboutRevoked, "", wire.Leader, "")
	return fsm.Write(b, q.Since), err
}

// Decode decodes the response.
func (RevokedQuery) Decode(b []byte) (Revoked, error) { return fsm.Read[Revoked](b) }

// IsRevocationsRead reports whether an encoded read request is a [RevokedQuery].
// [Answer] does not serve it, because the responses are not stored.
func IsRevocationsRead(req []byte) bool {
	h, _, err := fsm.CutReadHeader(req)
	return err == nil && h.Kind == fsm.QueryUser && h.Options[0] == aboutRevoked
}

// AnswerRevocations executes a request for which [IsRevocationsRead] is true, and appends the response to dst. viewIndex is the last Raft
// log index that reads can see.
func AnswerRevocations(dst []byte, record RevocationRecord, viewIndex uint64, req []byte) ([]byte, error) {
	_, rest, err := fsm.CutReadHeader(req)
	if err != nil {
		return dst, err
	}
	since, err := fsm.Read[Position](rest)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	return fsm.Write(dst, record.Between(since, viewIndex)), nil
}

// RevocationRecord holds a replica's recent revocations in memory. It learns of each one before reads can see it, and never influences a
// decision of the state machine.
type RevocationRecord interface {
	// Add records that the user with the given [shard.Hash] loses a session, an API key or all credentials.
	Add(index, user uint64)
	// Forget starts a new record, because any user may have lost a credential up to the index.
	Forget(index uint64)
	// Between returns the revocations after a position, up to and including an index.
	Between(since Position, index uint64) Revoked
}

// Track returns a Machine that adds its revocations to a record.
func (m Machine) Track(record RevocationRecord) Machine {
	m.watched.record = record
	m.watched.forgetRevocations(math.MaxUint64)
	return m
}

// forgetRevocations starts a new record after the given index. While that index is unknown, the caller passes math.MaxUint64.
func (w *watched) forgetRevocations(index uint64) {
	w.recording, w.departed = index != math.MaxUint64, shard.SlotSet{}
	if w.record != nil {
		w.record.Forget(index)
	}
}

// slotsChanged starts a new record when slots return to this group, because their users may have lost a credential elsewhere. A process
// checks the users whose group differs between two of its placement maps, so it would overlook only those slots.
func (w *watched) slotsChanged(tx *fsm.Tx, c fsm.SlotChange) {
	switch {
	case tx.Level < fsm.Level5, c.Step == fsm.Activated && c.Slots.Minus(w.departed) != *c.Slots:
		w.forgetRevocations(tx.Index)
	case c.Step == fsm.Released:
		w.departed = w.departed.Union(*c.Slots)
	}
}

// revokes reports whether a write may revoke a credential, or convert its user to or from a guest. It looks at rows instead of commands, so that
// it covers every way to revoke a credential. A deleted row has no valid checksum, and counts as a revocation like any unreadable row.
func (w *watched) revokes(kind byte, key, val []byte) bool {
	if kind != kindAccount && kind != kindSession {
		return false
	}
	val, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return true
	}
	if kind == kindAccount {
		a, err := readRow[Account](val)
		old, _, oldErr := find[Account](w.Writer, key)
		return err != nil || oldErr != nil || a.Flags&(Disabled|Deleted) != 0 || (a.Flags^old.Flags)&Guest != 0 ||
			a.Linked.Identity != old.Linked.Identity || a.AsksFactorAfterSSO() != old.AsksFactorAfterSSO()
	}
	old, replaces, oldErr := find[Session](w.Writer, key)
	s, err := readRow[Session](val)
	return oldErr != nil || err != nil || replaces && s.Epoch != old.Epoch
}

// Login is the credential of one open connection.
type Login struct {
	SessionID
	Slot  shard.Slot // the slot of the user
	Hash  uint64     // the user as [Revoked] names it
	Guest bool       // the connection has the rights of a guest

	Provisional bool // it has those rights only because the account could not be read
	Confined    bool // it has those rights because of its token, whatever the account says
	Privileged  bool // its token has an administrative role, so it never has those rights

	// Confirmed belongs to the goroutine that checks the process's connections. It is true if the credential was valid at or after the
	// process's [Position] in the user's Raft group.
	Confirmed bool
}

// NewLogin returns the unconfirmed Login of a new connection.
func NewLogin(id SessionID) Login {
	return Login{SessionID: id, Slot: shard.SlotOf(string(id.User)), Hash: shard.Hash(string(id.User))}
}
