package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// Identity holds the attributes that an identity provider last reported for a user. If a field of the user's profile differs
// from the Identity, the user has edited that field.
type Identity struct {
	Known   bool // always true in a stored row
	Name    string
	Address string
	Avatar  string // the profile's avatar value for the provider's image
	Admin   bool   // the provider's groups made the user an administrator
	Guest   bool   // the provider describes the user as a guest; feature level 6
}

// Walk implements [fsm.Walker].
func (i *Identity) Walk(f *fsm.Codec) {
	fsm.Bool(f, 1, &i.Known)
	fsm.Text(f, 2, &i.Name)
	fsm.Text(f, 3, &i.Address)
	fsm.Text(f, 4, &i.Avatar)
	fsm.Bool(f, 5, &i.Admin)
	fsm.Bool(f, 6, &i.Guest)
}

// SetIdentity replaces the [Identity] of a user, and creates the account if necessary.
type SetIdentity struct {
	User     chat.UserID
	Identity Identity

	// SetsGuest makes Identity.Guest count. A sign-in omits it, so that it cannot undo a concurrent SCIM update. It requires feature level 6.
	SetsGuest bool
}

// Walk implements [fsm.Walker].
func (c *SetIdentity) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.Identity)
	fsm.Bool(f, 3, &c.SetsGuest)
}

// Tag implements [fsm.Command].
func (SetIdentity) Tag() fsm.Tag { return fsm.TagSetIdentity }

// AppendBody implements [fsm.Command].
func (c SetIdentity) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetIdentity) user() chat.UserID { return c.User }

func (in *change) setIdentity(c SetIdentity) (fsm.Result, error) {
	was, described, err := find[Identity](in.W, in.key(kindIdentity, ""))
	if !c.SetsGuest {
		c.Identity.Guest = was.Guest
	}
	row := fsm.Write(nil, c.Identity)
	switch {
	case err != nil:
		return fsm.Result{}, err
	case !c.Identity.Known, len(row) > ProfileBytesMax:
		return fsm.Refuse(chat.Invalid, "the identity from the identity provider is missing or too large"), nil
	case in.Flags&Bot != 0:
		return fsm.Refuse(chat.Forbidden, "this name belongs to a bot"), nil
	}
	err = in.followGuest(was.Guest, c.Identity.Guest)
	if err == nil && !described {
		err = in.queueOnboarding()
	}
	if err != nil {
		return fsm.Result{}, err
	}
	return in.put(kindIdentity, "", row, nil, 1)
}

// IdentityQuery asks for the [Identity] of a user.
type IdentityQuery struct{ User chat.UserID }

// Request encodes the query.
func (q IdentityQuery) Request() ([]byte, error) {
	return request(aboutIdentity, string(q.User), wire.Linearizable, "")
}

// Decode decodes the response, which is the zero value if no identity provider has reported on the user.
func (IdentityQuery) Decode(b []byte) (Identity, error) { return readRow[Identity](b) }
