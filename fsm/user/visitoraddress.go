package user

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

const kindVisitorAddress byte = 0x58 // feature level 9

// VisitorAddress is where email notices go for a user who has only a confined token. Unlike an [Address], it is not a handle and cannot set
// a password. So it does not let the visitor escape the confinement, and one person can use it on several devices, as several visitors.
type VisitorAddress struct {
	Address  string
	Conv     chat.ConvID // the conversation in which the visitor gave it
	Page     string      // the URL of the site's page with the chat, to which notices link
	Language string
	SinceMS  int64 // when its link was issued

	Signer string // the fingerprint of the auth secret that signed the link, or that has taken over from it; feature level 10
}

// Walk implements [fsm.Walker].
func (a *VisitorAddress) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &a.Address)
	fsm.Text(f, 2, &a.Conv)
	fsm.Text(f, 3, &a.Page)
	fsm.Text(f, 4, &a.Language)
	fsm.Uint(f, 5, &a.SinceMS, math.MaxInt64)
	fsm.Text(f, 6, &a.Signer)
}

// SetVisitorAddress stores a confirmed [VisitorAddress], and turns the user's email notices on. It is also the content of the emailed link,
// so that nothing is stored about an address whose owner has not agreed.
type SetVisitorAddress struct {
	User        chat.UserID
	To          VisitorAddress
	Revocations uint64 // the link is revoked when [Account.Revocations] changes
}

// Walk implements [fsm.Walker].
func (c *SetVisitorAddress) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.One(f, 2, &c.To)
	fsm.Uint(f, 3, &c.Revocations, math.MaxUint64)
}

// Tag implements [fsm.Command].
func (c SetVisitorAddress) Tag() fsm.Tag {
	if c.To.Signer != "" {
		return fsm.TagSetVisitorAddress.At(fsm.Level10)
	}
	return fsm.TagSetVisitorAddress
}

// AppendBody implements [fsm.Command].
func (c SetVisitorAddress) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetVisitorAddress) user() chat.UserID { return c.User }

func (in *change) setVisitorAddress(c SetVisitorAddress) (fsm.Result, error) {
	old, _, err := find[VisitorAddress](in.W, in.key(kindVisitorAddress, ""))
	revoked := in.Flags&Disabled != 0 || in.Revocations != c.Revocations
	// Otherwise the recipient of a mistyped address could take the notices away from the corrected one.
	earlier := c.To.SinceMS < old.SinceMS && !in.Future(old.SinceMS)
	superseded := earlier && c.To.Address != old.Address
	if err != nil || revoked || superseded {
		return LinkExpired(), err
	}
	if res, err := in.emailNotices(SetEmailNotices{User: c.User}); err != nil {
		return res, err
	}
	if earlier {
		c.To.SinceMS = old.SinceMS
	}
	return in.put(kindVisitorAddress, "", fsm.Write(nil, c.To), nil, 1)
}
