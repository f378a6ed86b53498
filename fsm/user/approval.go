package user

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// ApprovalLifeMS is how long an account waits for an email address. The limit exists because the address can pass to another person.
const ApprovalLifeMS = 90 * 24 * 3600_000

// Approval is an [IdentityLink] that an administrator wants, and that takes effect when the identity first signs in. Until then, the
// person signs in as before, so a wrong address or identity locks nobody out.
//
// It has an Address, an Identity or both. SCIM adds the Identity when it presents the Address.
type Approval struct {
	Address  string      // the provider's prefix and an email address
	Identity chat.UserID // a deleted account keeps only the prefix
	From     chat.UserID // the identity with which the person signs in meanwhile, or "" if they use a password
	Replace  bool        // link the identity even if it has used an account of its own
	SinceMS  int64

	// The last identity that came close, so that an administrator can see why the account still waits.
	Missed chat.UserID
	Miss   Miss
}

// Miss is the reason why an identity was not linked to the account that awaited its address.
type Miss uint8

// The values of [Miss]. MissConflict and MissInactive end the approval of the address, which would otherwise pass to its next owner.
const (
	MissUnverified Miss = iota + 1 // the provider has not verified the address
	MissOther                      // the identity has the account's address, but the approval names another one
	MissConflict                   // a rule forbids the link
	MissInactive                   // SCIM has the person as inactive
)

// Walk implements [fsm.Walker].
func (a *Approval) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &a.Address)
	fsm.Text(f, 2, &a.Identity)
	fsm.Text(f, 3, &a.From)
	fsm.Bool(f, 4, &a.Replace)
	fsm.Uint(f, 5, &a.SinceMS, math.MaxInt64)
	fsm.Text(f, 6, &a.Missed)
	fsm.Uint(f, 7, &a.Miss, uint64(MissInactive))
}

// Exists reports whether a is not empty.
func (a Approval) Exists() bool { return a.Address != "" || a.Identity != "" }

// Awaits returns the Address, or "" if a miss has ended its approval.
func (a Approval) Awaits() string {
	if a.Miss == MissConflict || a.Miss == MissInactive {
		return ""
	}
	return a.Address
}

// Expired reports whether the approval of the Address is too old. That of the Identity does not expire.
func (a Approval) Expired(nowMS int64) bool {
	return a.Address != "" && nowMS-a.SinceMS > ApprovalLifeMS
}

// Handles returns the handles that lead to the approval.
func (a Approval) Handles() (all []string) {
	if a.Identity != "" {
		all = append(all, IdentityHandle(a.Identity))
	}
	if a.Awaits() != "" {
		all = append(all, AwaitedHandle(a.Address))
	}
	return all
}

func (a Approval) valid() bool {
	for _, id := range []chat.UserID{a.Identity, a.From, a.Missed} {
		if id != "" && !chat.ValidUserID(string(id)) {
			return false
		}
	}
	return len(a.Address) <= 2*HandleBytesMax
}

// Approved returns the account's [Approval], including one that was stored at feature level 8.
func (a *Account) Approved() Approval {
	if l := a.Linked; l.Awaits != "" {
		return Approval{Address: l.Awaits, Replace: l.Replace, SinceMS: l.SinceMS}
	}
	return a.Approval
}

// SetApproval replaces the [Approval] of an account, or withdraws it. The caller claims its handles first.
//
// With a SinceMS, it only updates the approval of that time. It then cannot bring back one that has just been withdrawn.
type SetApproval struct {
	User     chat.UserID
	Approval Approval
}

// Walk implements [fsm.Walker].
func (c *SetApproval) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.Approval)
}

// Tag implements [fsm.Command].
func (SetApproval) Tag() fsm.Tag { return fsm.TagSetApproval }

// AppendBody implements [fsm.Command].
func (c SetApproval) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetApproval) user() chat.UserID { return c.User }

func (in *change) setApproval(c SetApproval) (fsm.Result, error) {
	was, is := in.Approved(), c.Approval
	switch {
	case !in.known:
		return noAccount(), nil
	case !is.Exists():
		is = Approval{}
	case !is.valid(), is.Identity == in.User, !in.linkable(is.From):
		return cannotBeLinked(), nil
	case in.Linked.Identity != "" && in.Linked.Identity != is.From:
		return alreadyLinked(), nil
	case is.SinceMS == 0:
		is.SinceMS = max(in.TimeMS, was.SinceMS+1)
	case is.SinceMS != was.SinceMS:
		return approvalGone(), nil
	}
	if in.Linked.Identity == "" {
		in.Linked = IdentityLink{}
	}
	in.Approval = is
	return in.keep()
}
