package user

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// The opt-out from email notices is a row of its own and not a user setting, because unsubscribing must neither fail at the limit of
// settings nor be undone by a restore.

const (
	kindNoticesOff    byte = 0x34 // feature level 5
	aboutNoticesOff   byte = 97
	aboutEmailReached byte = 98
)

// SetEmailNotices turns a user's email notices on or off.
type SetEmailNotices struct {
	User chat.UserID
	Off  bool
}

// Walk implements [fsm.Walker].
func (c *SetEmailNotices) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bool(f, 2, &c.Off)
}

// Tag implements [fsm.Command].
func (SetEmailNotices) Tag() fsm.Tag { return fsm.TagSetEmailNotices }

// AppendBody implements [fsm.Command].
func (c SetEmailNotices) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetEmailNotices) user() chat.UserID { return c.User }

func (in *change) emailNotices(c SetEmailNotices) (fsm.Result, error) {
	var val []byte
	if c.Off {
		val = fsm.Write(nil, count{1})
	}
	return in.put(kindNoticesOff, "", val, nil, 1)
}

func noticesOff(r fsm.Reader, group uint32, u chat.UserID) (bool, error) {
	_, off, err := r.Get(userKey(group, u, kindNoticesOff, ""))
	return off, err
}

// ReadNoticeMailbox returns where a user's email notices go. The mailbox has no address if the user receives none.
//
// A user who depends on an identity provider, and has signed in before, receives notices only while a sign-in remains. Without one,
// nothing would reveal that the provider has removed the user.
func ReadNoticeMailbox(r fsm.Reader, group uint32, u chat.UserID) (Mailbox, error) {
	m, err := subscribedMailbox(r, group, u)
	if err == nil && m.Identity.Known && m.Account.Password == "" && m.Account.Epoch > 0 {
		if remains, err := hasSignIn(r, group, u); err != nil || !remains {
			return Mailbox{}, err
		}
	}
	return m, err
}

func subscribedMailbox(r fsm.Reader, group uint32, u chat.UserID) (Mailbox, error) {
	if off, err := noticesOff(r, group, u); err != nil || off {
		return Mailbox{}, err
	}
	m, err := ReadMailbox(r, group, u)
	if m.Unclaimed {
		return Mailbox{}, err
	}
	return m, err
}

func wantsEmail(r fsm.Reader, group uint32, u chat.UserID) (bool, error) {
	m, err := subscribedMailbox(r, group, u)
	return m.NoticesTo() != "", err
}

// EmailNoticesQuery asks whether a user has email notices turned on.
type EmailNoticesQuery struct{ User chat.UserID }

// Request encodes the query.
func (q EmailNoticesQuery) Request() ([]byte, error) {
	return request(aboutNoticesOff, string(q.User), wire.Linearizable, "")
}

// Decode decodes the response.
func (EmailNoticesQuery) Decode(b []byte) (bool, error) { return len(b) == 0, nil }

// emailNotices repeats an opt-out.
func (c Comparison) emailNotices(then *Known) error {
	if off, err := noticesOff(c.Later, c.LaterGroup, then.User); err != nil || !off || !then.Exists {
		return err
	}
	if off, err := noticesOff(c.Then, c.ThenGroup, then.User); err != nil || off {
		return err
	}
	if level, err := fsm.ReadLevel(c.Then, c.ThenGroup); err != nil || level < fsm.Level5 {
		return err
	}
	return c.Repeat("the email notices of "+string(then.User), SetEmailNotices{User: then.User, Off: true})
}
