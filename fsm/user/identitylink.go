package user

import (
	"cmp"
	"errors"
	"math"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// ApprovalLifeMS is how long an account waits for its identity. The limit exists because an email address can pass to another person.
const ApprovalLifeMS = 90 * 24 * 3600_000

// IdentityLink puts an account that was made for a password under the control of an identity provider (ADR 0136). An identity is the user ID
// that the person would otherwise get: the provider's prefix and the value of a claim.
//
// This row decides. The handles that lead to it are only indexes, and may be left over from an earlier link.
type IdentityLink struct {
	Identity chat.UserID // a deleted account keeps only the prefix
	Awaits   string      // until the identity is known: the provider's prefix and the email address that an administrator has approved
	Replace  bool        // with Awaits: link it even if it has used an account of its own
	SinceMS  int64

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
}

// Handle returns the handle by which the account is found, or "" if it is neither linked nor waiting. It is a hash, because it outlasts the account.
func (l IdentityLink) Handle() string {
	switch {
	case l.Identity != "":
		return "identity-" + OriginHash(string(l.Identity))
	case l.Awaits != "":
		return "awaited-" + OriginHash(l.Awaits)
	}
	return ""
}

// ProviderID returns the user ID by which an identity provider knows the account.
func (a *Account) ProviderID() chat.UserID { return cmp.Or(a.Linked.Identity, a.User) }

// ProviderPrefix returns the part of a user ID that identifies the user's identity provider, or "" if the ID has no prefix.
func ProviderPrefix(u chat.UserID) chat.UserID { return u[:strings.IndexByte(string(u), ':')+1] }

// TokenCredential identifies the credential of a token without a session. The identity is "" unless the token reaches u through a link.
func TokenCredential(u, identity chat.UserID) SessionID {
	return SessionID{User: u, Device: chat.DeviceID(identity)}
}

// AcceptsToken reports whether the account's link permits a [TokenCredential]. A provider's token cannot show a second factor.
func (a *Account) AcceptsToken(id SessionID) bool {
	return id.Device == "" || chat.UserID(id.Device) == a.Linked.Identity && !a.TwoFactor
}

// AsksFactorAfterSSO reports whether single sign-on is followed by the account's own second factor, so that linking does not bypass it.
func (a *Account) AsksFactorAfterSSO() bool { return a.TwoFactor && a.Linked.Identity != "" }

// LinkIdentity links an account to an identity, which suspends its password and revokes its sessions. Without an identity, it only records
// the approval in Awaits. The caller claims the [IdentityLink.Handle] first.
type LinkIdentity struct {
	SessionID // names a session only if the user asks for the link; it must then be [Account.Recent]
	Identity  chat.UserID
	Awaits    string // with an identity: the approval on which the link depends, if any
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

func (in *change) linkIdentity(c LinkIdentity) (fsm.Result, error) {
	s, _, err := in.session(c.Device)
	switch {
	case err != nil || !in.known:
		return noAccount(), err
	case !in.takesPassword(), c.Identity == in.User, len(c.Awaits) > 2*HandleBytesMax,
		c.Identity == "" && c.Awaits == "", c.Identity != "" && !chat.ValidUserID(string(c.Identity)):
		return fsm.Refuse(chat.Invalid, "this account cannot be linked to this identity"), nil
	case in.Linked.Identity != "" && in.Linked.Identity == c.Identity:
		return fsm.Result{}, nil
	case in.Linked.Identity != "":
		return fsm.Refuse(chat.Conflict, "the account is already linked to another identity: unlink it first"), nil
	case c.Identity == "":
		in.Linked = IdentityLink{Awaits: c.Awaits, Replace: c.Replace, SinceMS: in.TimeMS}
		return in.keep()
	case c.Awaits != "" && (c.Awaits != in.Linked.Awaits || in.TimeMS-in.Linked.SinceMS > ApprovalLifeMS):
		return fsm.Refuse(chat.Conflict, "the approval of this link has expired or was withdrawn: run chatnode user link-sso again"), nil
	case c.Awaits != "" && in.Flags&Disabled != 0: // the address may have passed to someone else
		return fsm.Refuse(chat.Conflict, "the account has been disabled since the link was approved"), nil
	case s.Epoch != c.Epoch:
		return sessionEnded(), nil
	case c.Epoch != 0 && !in.Recent(&s, in.TimeMS):
		return NotRecent(), nil
	}
	in.Linked = IdentityLink{Identity: c.Identity, SinceMS: in.TimeMS, Epoch: in.Epoch, Password: in.Password, Admin: in.Flags&Admin != 0}
	in.Password = ""
	known := fsm.Write(nil, Identity{Known: true}) // from now on, no email resets the password
	if err := errors.Join(in.endTrust(identityLinked, ""), in.dropLinks(""), set(in.W, in.key(kindIdentity, ""), known)); err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}

// UnlinkIdentity undoes a [LinkIdentity]. The link may have been to the wrong person, so what they could have set up is revoked too.
type UnlinkIdentity struct {
	User     chat.UserID
	Identity chat.UserID // the linked identity, or "" to withdraw an approval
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
	in.Linked = IdentityLink{}
	if was.Identity == "" {
		return in.keep()
	}
	in.Password = cmp.Or(in.Password, was.Password) // an operator may have set a newer one
	if in.Rejected {                                // the user may have left the company
		in.Password = ""
	}
	if m.Identity.Admin && !was.Admin {
		in.Flags &^= Admin
	}
	for _, a := range m.Addresses {
		if a.VerifiedMS == 0 || a.VerifiedMS > was.SinceMS || a.Session > was.Epoch || in.Rejected { // it could reset the password
			err = errors.Join(err, in.W.Delete(in.key(kindAddress, a.Address)))
		}
	}
	if err = errors.Join(err, in.endTrust(identityUnlinked, ""), in.dropLinks(""), in.W.Delete(in.key(kindIdentity, ""))); err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}

// withdrawnPassword is a hash that no password matches.
const withdrawnPassword = "$argon2id$v=19$m=19456,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"

// unlinked repeats the end of a link or an approval, and gives `then` the password that returns with it.
func (c Comparison) unlinked(then *Known, later *Account) error {
	was := then.Linked
	if was.Handle() == "" || was.Handle() == later.Linked.Handle() {
		return nil
	}
	then.Password = cmp.Or(then.Password, was.Password)
	what := "the SSO link of " + string(then.User)
	return errors.Join(c.Repeat(what, UnlinkIdentity{User: then.User, Identity: was.Identity}), c.Repeat(what, FreeHandle{Handle: was.Handle(), User: then.User}))
}

// linked repeats a link, because the password would otherwise work again for someone whom the provider has removed.
func (c Comparison) linked(then *Known, later *Account) error {
	is := later.Linked
	if !then.Exists || is.Identity == "" || is.Identity == then.Linked.Identity {
		return nil
	}
	what := "signing in as " + string(then.User) + " without SSO"
	link := LinkIdentity{SessionID: SessionID{User: then.User}, Identity: is.Identity}
	return errors.Join(c.Repeat(what, ClaimHandle{Handle: is.Handle(), User: then.User}), c.Repeat(what, link))
}
