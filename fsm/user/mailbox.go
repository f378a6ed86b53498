package user

import (
	"cmp"
	"encoding/json"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

const aboutMailbox byte = 94

// LanguageSetting is the setting that holds the language of a user's email: a BCP 47 tag as a JSON string.
const LanguageSetting = "email.language"

// Mailbox is what decides whether, where and in which language a user gets email.
type Mailbox struct {
	Account   Account
	Identity  Identity
	Addresses []Address
	Language  string // not validated; "" if unknown
	Unclaimed bool   // the account is imported and [Mailbox.Unused]

	Visitor []VisitorAddress // at most one; older nodes can decode the mailbox as long as it is empty
}

// Walk implements [fsm.Walker].
func (m *Mailbox) Walk(f *fsm.Codec) {
	fsm.One(f, 1, &m.Account)
	fsm.One(f, 2, &m.Identity)
	fsm.List(f, 3, &m.Addresses, HandlesMax, (*Address).Walk)
	fsm.Text(f, 4, &m.Language)
	fsm.Bool(f, 5, &m.Unclaimed)
	fsm.List(f, 6, &m.Visitor, 1, (*VisitorAddress).Walk)
}

// Unused reports whether the account has never had a password, a session or an identity provider.
func (m *Mailbox) Unused() bool {
	return m.Account.Password == "" && m.Account.Epoch == 0 && !m.Identity.Known
}

// To returns the address to which the user's mail goes: the one from the identity provider, or else the one that was verified last.
// It returns "" if there is none, and for disabled users, deleted users and bots.
func (m *Mailbox) To() string {
	if m.Account.Flags&(Disabled|Deleted|Bot) != 0 {
		return ""
	}
	if m.Verified(m.Identity.Address) {
		return m.Identity.Address
	}
	var last Address
	for _, a := range m.Addresses {
		if a.VerifiedMS > last.VerifiedMS {
			last = a
		}
	}
	return last.Address
}

// AsVisitor returns the user's [VisitorAddress]. It returns the zero value if the user is disabled, or has an address of their own.
func (m *Mailbox) AsVisitor() VisitorAddress {
	if len(m.Visitor) == 0 || m.To() != "" || m.Account.Flags&(Disabled|Deleted|Bot) != 0 {
		return VisitorAddress{}
	}
	return m.Visitor[0]
}

// NoticesTo returns the address to which email notices go, or "".
func (m *Mailbox) NoticesTo() string { return cmp.Or(m.To(), m.AsVisitor().Address) }

// Find returns the row of an address, or the zero value if its verification has not begun.
func (m *Mailbox) Find(address string) Address {
	for _, a := range m.Addresses {
		if a.Address == address {
			return a
		}
	}
	return Address{}
}

// Verified reports whether the user or an identity provider has verified an address. A provider's address needs no row. It gets one if the
// provider does not vouch for it.
func (m *Mailbox) Verified(address string) bool {
	if row := m.Find(address); row.Address != "" {
		return row.VerifiedMS != 0
	}
	return address != "" && address == m.Identity.Address
}

// Resets reports whether a link that is sent to an address may set the user's password. It never may for the user of an identity provider,
// because the password would bypass the provider.
func (m *Mailbox) Resets(address string) bool {
	return m.Verified(address) && !m.Identity.Known && m.To() != "" && ValidName(m.Account.User)
}

// ReadMailbox reads a user's [Mailbox] from a local replica.
func ReadMailbox(r fsm.Reader, group uint32, user chat.UserID) (m Mailbox, err error) {
	if m.Account, _, err = findAccount(r, group, user); err != nil || m.Account.User != user {
		return Mailbox{}, err
	}
	if m.Identity, _, err = find[Identity](r, userKey(group, user, kindIdentity, "")); err != nil {
		return m, err
	}
	if m.Addresses, err = readAll(r, group, user, kindAddress, readAddress); err != nil {
		return m, err
	}
	visitor, found, err := ReadVisitorAddress(r, group, user)
	if err != nil {
		return m, err
	} else if found {
		m.Visitor = []VisitorAddress{visitor}
	}
	if m.Unused() {
		if _, m.Unclaimed, err = get(r, userKey(group, user, kindOrigin, "")); err != nil {
			return m, err
		}
	}
	language, err := ReadSetting(r, group, user, LanguageSetting)
	_ = json.Unmarshal(language, &m.Language) // any other value selects the default language
	return m, err
}

// MailboxQuery asks for a user's [Mailbox]. It requires feature level 5.
type MailboxQuery struct{ User chat.UserID }

// Request encodes the query.
func (q MailboxQuery) Request() ([]byte, error) {
	return request(aboutMailbox, string(q.User), wire.Linearizable, "")
}

// Decode decodes the response.
func (MailboxQuery) Decode(b []byte) (Mailbox, error) { return readRow[Mailbox](b) }
