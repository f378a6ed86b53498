package user

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// This file decides what happens to a password or sign-in link that an administrator gives to a user of single sign-on. From feature
// level 9, it ends when the provider rejects that user, unless the account is exempt.

// SetExempt sets [Account.Exempt].
type SetExempt struct {
	User   chat.UserID
	Exempt bool
}

// Walk implements [fsm.Walker].
func (c *SetExempt) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bool(f, 2, &c.Exempt)
}

// Tag implements [fsm.Command].
func (SetExempt) Tag() fsm.Tag { return fsm.TagSetExempt }

// AppendBody implements [fsm.Command].
func (c SetExempt) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetExempt) user() chat.UserID { return c.User }

func (in *change) setExempt(c SetExempt) (fsm.Result, error) {
	if !in.known {
		return noAccount(), nil
	}
	in.Exempt = c.Exempt
	return in.keep()
}

// BelongsToProvider reports whether an account can have a password only through an administrator. An unlinked account with a plain name
// may have had its own before an issuer without a prefix was configured.
func (a *Account) BelongsToProvider() bool { return a.Linked.Identity != "" || !ValidName(a.User) }

// followsProvider reports whether a provider's rejection ends every way into the account.
func (in *change) followsProvider() bool {
	return in.Level >= fsm.Level9 && in.BelongsToProvider() && !in.Exempt
}

// endOtherWaysIn suspends the password, and ends the sessions and sign-in links that no provider checks, once the user's last SSO
// sign-in has ended at the provider. The caller writes the account.
func (in *change) endOtherWaysIn() error {
	if !in.followsProvider() {
		return nil
	}
	if checked, err := in.links(); err != nil || len(checked) > 0 {
		return err
	}
	in.Linked.Password, in.Password = cmp.Or(in.Password, in.Linked.Password), ""
	return in.endSessions("", false)
}
