package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// Identity is what an identity provider said last about a user. Where the profile differs from it, the user has made
// a choice of their own.
type Identity struct {
	Known   bool // always true in a row
	Name    string
	Address string
	Avatar  string // as the profile had it for the provider's picture
	Admin   bool   // the provider's groups made the user an administrator
}

// Walk implements [fsm.Walker].
func (i *Identity) Walk(f *fsm.Codec) {
	fsm.Bool(f, 1, &i.Known)
	fsm.Text(f, 2, &i.Name)
	fsm.Text(f, 3, &i.Address)
	fsm.Text(f, 4, &i.Avatar)
	fsm.Bool(f, 5, &i.Admin)
}

// SetIdentity replaces the [Identity] of a user, and makes the account if there is none.
type SetIdentity struct {
	User     chat.UserID
	Identity Identity
}

// Walk implements [fsm.Walker].
func (c *SetIdentity) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.Identity)
}

// Tag implements [fsm.Command].
func (SetIdentity) Tag() fsm.Tag { return fsm.TagSetIdentity }

// AppendBody implements [fsm.Command].
func (c SetIdentity) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetIdentity) user() chat.UserID { return c.User }

func (in *change) setIdentity(c SetIdentity) (fsm.Result, error) {
	row := fsm.Write(nil, c.Identity)
	switch {
	case !c.Identity.Known, len(row) > ProfileBytesMax:
		return fsm.Refuse(chat.Invalid, "the identity from the identity provider is missing or too large"), nil
	case in.Flags&Bot != 0:
		return fsm.Refuse(chat.Forbidden, "this name belongs to a bot"), nil
	}
	return in.put(kindIdentity, "", row, nil, 1)
}

// IdentityQuery asks for the [Identity] of a user.
type IdentityQuery struct{ User chat.UserID }

// Request encodes the query for who answers it.
func (q IdentityQuery) Request() ([]byte, error) {
	return request(aboutIdentity, string(q.User), wire.Linearizable, "")
}

// Decode reads the answer, the zero value for a user whom no provider has described.
func (IdentityQuery) Decode(b []byte) (Identity, error) { return readRow[Identity](b) }
