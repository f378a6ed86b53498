package user

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// RevocationsQuery asks a Raft group for a Raft log index after which none of its accounts has been disabled or deleted. As long as the
// response stays the same, the caller does not have to check individual users again. The response can also change without a revocation,
// for example after a leader change.
type RevocationsQuery struct{}

// Request encodes the query.
func (RevocationsQuery) Request() ([]byte, error) {
	return request(aboutRevocations, "", wire.Leader, "")
}

// Decode decodes the response.
func (RevocationsQuery) Decode(b []byte) (uint64, error) { return readCount(b) }

// IsRevocationsRead reports whether an encoded read request is a [RevocationsQuery].
// [Answer] does not serve it, because the response is not stored.
func IsRevocationsRead(req []byte) bool {
	h, _, err := fsm.CutReadHeader(req)
	return err == nil && h.Kind == fsm.QueryUser && h.Options[0] == aboutRevocations
}

// RevocationIndex holds the last Raft log index at which an account may have been disabled or deleted, or 0 while that index is unknown.
// It never influences a decision of the state machine.
type RevocationIndex interface {
	Load() uint64
	Store(index uint64)
}

// Track returns a Machine that records its revocations in `latest`.
func (m Machine) Track(latest RevocationIndex) Machine {
	m.revoked = latest
	return m
}

// noteRevocation records that the batch that is being applied may disable or delete an account.
func (m Machine) noteRevocation(tx *fsm.Tx) {
	if m.revoked != nil {
		m.revoked.Store(tx.Index)
	}
}
