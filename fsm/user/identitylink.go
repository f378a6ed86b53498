package user

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// IdentityLink puts an existing account under the control of an identity provider (ADR 0136). An identity is the user ID
// that the person would otherwise get: the provider's prefix and the value of a claim.
//
// This row decides. The handles that lead to it are only indexes, and may be left over from an earlier link.
type IdentityLink struct {
	Identity chat.UserID // a deleted account keeps only the prefix
	SinceMS  int64

	// Former is the identity at the provider from which the account has moved. It equals the account's own ID if that provider created the
	// account. A deleted account keeps only the prefix. Feature level 9.
	Former        chat.UserID
	FormerAddress string // the email address that the former provider had supplied
	FormerAdmin   bool   // its groups had made the user an administrator

	// Feature level 8 stores an [Approval] here; see [Account.Approved].
	Awaits  string
	Replace bool

	// The account as it was when it was linked.
	Epoch    uint64
	Password string
	Admin    bool
}

// Walk implements [fsm.Walker].
func (l *IdentityLink) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &l.Identity)
	fsm.Text(f, 2, &l.Awaits)
	fsm.Bool(f, 3, &l.Replace)
	fsm.Uint(f, 4, &l.SinceMS, math.MaxInt64)
	fsm.Uint(f, 5, &l.Epoch, math.MaxUint64)
	fsm.Text(f, 6, &l.Password)
	fsm.Bool(f, 7, &l.Admin)
	fsm.Text(f, 8, &l.Former)
	fsm.Text(f, 9, &l.FormerAddress)
	fsm.Bool(f, 10, &l.FormerAdmin)
}

// IdentityHandle returns the handle that leads from an identity to its account. It is a hash, because it outlasts the account.
func IdentityHandle(identity chat.UserID) string { return "identity-" + OriginHash(string(identity)) }

// AwaitedHandle is like [IdentityHandle] for an [Approval.Address].
func AwaitedHandle(address string) string { return "awaited-" + OriginHash(address) }

// Identities returns the user's other names: the linked identity, the former one and the approved one.
func (a *Account) Identities() []chat.UserID {
	all := []chat.UserID{a.Linked.Identity, a.Linked.Former, a.Approval.Identity}
	return slices.DeleteFunc(all, func(id chat.UserID) bool { return id == "" || id == a.User })
}

// LinkHandles returns the handles that lead to the account's link and approval.
func (a *Account) LinkHandles() (all []string) {
	for _, identity := range a.Identities() {
		all = append(all, IdentityHandle(identity))
	}
	if address := a.Approved().Awaits(); address != "" {
		all = append(all, AwaitedHandle(address))
	}
	return all
}

// ProviderID returns the user ID by which an identity provider knows the account.
func (a *Account) ProviderID() chat.UserID { return cmp.Or(a.Linked.Identity, a.User) }

// ProviderPrefix returns the part of a user ID that identifies the user's identity provider, or "" if the ID has no prefix.
func ProviderPrefix(u chat.UserID) chat.UserID { return u[:strings.IndexByte(string(u), ':')+1] }

// TokenCredential identifies the credential of a token without a session. The identity is "" unless a provider has issued the token.
// Below feature level 9, it is also "" if it equals u.
func TokenCredential(u, identity chat.UserID) SessionID {
	return SessionID{User: u, Device: chat.DeviceID(identity)}
}

// AcceptsToken reports whether the account's link permits a [TokenCredential]. A provider's token cannot show a second factor.
func (a *Account) AcceptsToken(id SessionID) bool {
	if id.Device != "" && chat.UserID(id.Device) == id.User {
		return a.Linked.Identity == ""
	}
	return id.Device == "" || chat.UserID(id.Device) == a.Linked.Identity && !a.TwoFactor
}

// AsksFactorAfterSSO reports whether single sign-on is followed by the account's own second factor, so that linking does not bypass it.
func (a *Account) AsksFactorAfterSSO() bool { return a.TwoFactor && a.Linked.Identity != "" }

// LinkIdentity links an account to an identity, which suspends its password and revokes its sessions. The caller claims the
// [IdentityHandle] first. An account that signs in with another identity needs an [Approval] that says so.
//
// Without an identity, the command only records an approval of Awaits. From feature level 9, [SetApproval] does that.
type LinkIdentity struct {
	SessionID // names a session only if the user asks for the link; it must then be [Account.Recent]
	Identity  chat.UserID
	Awaits    string // with an identity: the Address or the Identity of the approval on which the link depends, if any
	Replace   bool
}

// Walk implements [fsm.Walker].
func (c *LinkIdentity) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Device)
	fsm.Uint(f, 3, &c.Epoch, math.MaxUint64)
	fsm.Text(f, 4, &c.Identity)
	fsm.Text(f, 5, &c.Awaits)
	fsm.Bool(f, 6, &c.Replace)
}

// Tag implements [fsm.Command].
func (LinkIdentity) Tag() fsm.Tag { return fsm.TagLinkIdentity }

// AppendBody implements [fsm.Command].
func (c LinkIdentity) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c LinkIdentity) user() chat.UserID { return c.User }

// linkable reports whether the account can be linked, given the identity with which it signs in, if any.
func (in *change) linkable(from chat.UserID) bool {
	return in.takesPassword() || from != "" && in.Flags&Bot == 0
}

func cannotBeLinked() fsm.Result {
	return fsm.Refuse(chat.Invalid, "this account cannot be linked to this identity")
}

func alreadyLinked() fsm.Result {
	return fsm.Refuse(chat.Conflict, "the account is already linked to another identity: unlink it first")
}

func approvalGone() fsm.Result {
	return fsm.Refuse(chat.Conflict, "the approval of this link has expired or was withdrawn: run chatnode user link-sso again")
}

func (in *change) linkIdentity(c LinkIdentity) (fsm.Result, error) {
	s, _, err := in.session(c.Device)
	approval := in.Approved()
	byIdentity := c.Identity != "" && c.Identity == approval.Identity
	byAddress := c.Awaits != "" && !byIdentity
	var from chat.UserID
	if c.Identity != "" && (byIdentity || byAddress) {
		from = approval.From
	}
	switch {
	case err != nil || !in.known:
		return noAccount(), err
	case !in.linkable(cmp.Or(from, in.Linked.Identity)), c.Identity == in.User, len(c.Awaits) > 2*HandleBytesMax,
		c.Identity == "" && c.Awaits == "", c.Identity != "" && !chat.ValidUserID(string(c.Identity)):
		return cannotBeLinked(), nil
	case in.Linked.Identity != "" && in.Linked.Identity == c.Identity:
		return fsm.Result{}, nil
	case in.Linked.Identity != "" && in.Linked.Identity != from:
		return alreadyLinked(), nil
	case c.Identity == "" && in.Approval.Exists(): // the proposer has not seen the new feature level yet
		return fsm.Refuse(chat.Conflict, "the account's link has just changed: try again"), nil
	case c.Identity == "":
		in.Linked = IdentityLink{Awaits: c.Awaits, Replace: c.Replace, SinceMS: in.TimeMS}
		return in.keep()
	case byAddress && (c.Awaits != approval.Awaits() || approval.Expired(in.TimeMS)):
		return approvalGone(), nil
	case byAddress && in.Flags&Disabled != 0: // the address may have passed to someone else
		return fsm.Refuse(chat.Conflict, "the account has been disabled since the link was approved"), nil
	case s.Epoch != c.Epoch:
		return sessionEnded(), nil
	case c.Epoch != 0 && !in.Recent(&s, in.TimeMS):
		return NotRecent(), nil
	}
	return in.beginLink(c.Identity, from)
}

// beginLink makes an identity the only way into the account.
func (in *change) beginLink(identity, from chat.UserID) (fsm.Result, error) {
	var described Identity
	var err error
	if in.Level >= fsm.Level9 { // it says which rights a provider may take back
		described, _, err = find[Identity](in.W, in.key(kindIdentity, ""))
	}
	described.Known = true // from now on, no email resets the password

	link := in.Linked
	if link.Identity == "" { // after a move, these still describe the account before its first link
		link = IdentityLink{SinceMS: in.TimeMS, Admin: in.Flags&Admin != 0}
	}
	if from != "" && ProviderPrefix(from) != ProviderPrefix(identity) { // within one provider, SCIM has only corrected the identity
		link.Former, link.FormerAddress, link.FormerAdmin = from, described.Address, described.Admin
	}
	link.Identity, link.Epoch, link.Password = identity, in.Epoch, cmp.Or(in.Password, link.Password)
	in.Linked, in.Approval, in.Password, in.Exempt = link, Approval{}, "", false
	if err == nil {
		err = in.endTrust(identityLinked, "")
	}
	if err == nil {
		err = in.dropLinks("")
	}
	if err == nil {
		err = set(in.W, in.key(kindIdentity, ""), fsm.Write(nil, described))
	}
	if err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}

// UnlinkIdentity undoes a [LinkIdentity], and returns the account to its password or its former provider. The link may have been to the
// wrong person, so what they could have set up is revoked too.
type UnlinkIdentity struct {
	User     chat.UserID
	Identity chat.UserID // the linked identity, or "" to withdraw an approval of feature level 8
}

// Walk implements [fsm.Walker].
func (c *UnlinkIdentity) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Identity)
}

// Tag implements [fsm.Command].
func (UnlinkIdentity) Tag() fsm.Tag { return fsm.TagUnlinkIdentity }

// AppendBody implements [fsm.Command].
func (c UnlinkIdentity) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c UnlinkIdentity) user() chat.UserID { return c.User }

func (in *change) unlinkIdentity(c UnlinkIdentity) (fsm.Result, error) {
	was := in.Linked
	m, err := ReadMailbox(in.W, in.Group, in.User)
	switch {
	case err != nil || was == IdentityLink{}:
		return fsm.Result{}, err
	case was.Identity != c.Identity:
		return fsm.Refuse(chat.Conflict, "the account's link has just changed: try again"), nil
	}
	in.Linked, in.Approval, in.Exempt = IdentityLink{}, Approval{}, false
	if was.Identity == "" {
		return in.keep()
	}
	password := cmp.Or(in.Password, was.Password) // an operator may have set a newer one
	if in.Rejected {                              // the user may have left the company
		password = ""
	}
	in.Password = ""
	switch was.Former {
	case "":
		in.Password = password
	case in.User:
	default:
		in.Linked = IdentityLink{Identity: was.Former, SinceMS: was.SinceMS, Epoch: in.Epoch, Password: password, Admin: was.Admin}
	}
	if m.Identity.Admin && !was.Admin {
		in.Flags &^= Admin
	}
	for _, a := range m.Addresses {
		if a.VerifiedMS == 0 || a.VerifiedMS > was.SinceMS || a.Session > was.Epoch || in.Rejected { // it could reset the password
			err = errors.Join(err, in.W.Delete(in.key(kindAddress, a.Address)))
		}
	}
	if err = errors.Join(err, in.endTrust(identityUnlinked, ""), in.dropLinks(""), in.forgetProvider(was)); err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}

// forgetProvider deletes what the provider of a link has said about the user. If the account returns to a former provider, it takes back
// only the claim to the administrator's role, and an address that the former one had not supplied.
func (in *change) forgetProvider(link IdentityLink) error {
	key := in.key(kindIdentity, "")
	if link.Former == "" {
		return in.W.Delete(key)
	}
	described, _, err := find[Identity](in.W, key)
	if err != nil {
		return err
	}
	if described.Address != link.FormerAddress {
		described.Address = ""
	}
	described.Admin = link.FormerAdmin
	return set(in.W, key, fsm.Write(nil, described))
}
