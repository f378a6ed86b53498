package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const aboutViolators byte = 146

// Violates reports whether the state has a session that a policy does not allow.
func (s *FactorState) Violates(policy FactorPolicy) bool {
	return s.Session.Epoch != 0 && policy.Covers(&s.Account) && !s.Account.TwoFactor && !s.SSO
}

// ReadViolations finds the sessions that violate a policy in the next page of accounts, and exceeds `most` only to finish an account. It
// returns the last user that it has read, or "" if there are no more.
func ReadViolations(r fsm.Reader, group uint32, policy FactorPolicy, after chat.UserID, most int) (found []FactorsQuery, last chat.UserID, err error) {
	page, err := ReadAccounts(r, group, after)
	for i := 0; i < len(page) && len(found) < most && err == nil; i++ {
		a := &page[i]
		last = a.User
		if !a.TwoFactor && policy.Covers(a) {
			found, err = appendViolations(found, r, group, policy, a.User)
		}
	}
	return found, last, err
}

func appendViolations(found []FactorsQuery, r fsm.Reader, group uint32, policy FactorPolicy, u chat.UserID) ([]FactorsQuery, error) {
	devices, err := readAll(r, group, u, kindSession, readName[chat.DeviceID])
	for _, device := range devices {
		q := FactorsQuery{User: u, Device: device}
		b, err := answerFactors(nil, r, group, fsm.Write(nil, q))
		if err != nil {
			return nil, err
		}
		state, err := q.Decode(b)
		if err != nil {
			return nil, err
		}
		if state.Violates(policy) {
			found = append(found, q)
		}
	}
	return found, err
}

// ViolatorsQuery asks a Raft group how many users in a page of its accounts a policy would sign out. It requires feature level 8.
type ViolatorsQuery struct {
	After  chat.UserID
	Policy FactorPolicy
}

// Violators is the response to a [ViolatorsQuery].
type Violators struct {
	Last  chat.UserID // the next page begins after this user; "" at the end
	Count uint64
}

// Walk implements [fsm.Walker].
func (q *ViolatorsQuery) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.After)
	q.Policy.Walk(f)
}

// Walk implements [fsm.Walker].
func (v *Violators) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &v.Last)
	fsm.Uint(f, 2, &v.Count, ListMax)
}

// Request encodes the query.
func (q ViolatorsQuery) Request() ([]byte, error) {
	b, err := request(aboutViolators, "", wire.Leader, "")
	return fsm.Write(b, q), err
}

// Decode decodes the response.
func (ViolatorsQuery) Decode(b []byte) (Violators, error) { return fsm.Read[Violators](b) }

func answerViolators(dst []byte, r fsm.Reader, group uint32, query []byte) ([]byte, error) {
	q, err := fsm.Read[ViolatorsQuery](query)
	if err != nil {
		return dst, fsm.ErrRead()
	}
	sessions, last, err := ReadViolations(r, group, q.Policy, q.After, ListMax)
	v := Violators{Last: last}
	for i, s := range sessions {
		if i == 0 || s.User != sessions[i-1].User {
			v.Count++
		}
	}
	return fsm.Write(dst, v), err
}
