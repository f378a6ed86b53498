package sealed

import (
	"crypto/sha256"

	"github.com/chatnode/chatnode/chat"
)

const form = 1 // format version: the first byte of every statement and encrypted message

// statement is a signed log entry that changes a user's devices, a private conversation's members, or an encryption
// key.
type statement struct {
	place
	user      chat.UserID
	device    DeviceID
	signature [64]byte
	body      []byte
}

// say returns the bytes that the signature covers.
func (s *statement) say() []byte {
	return append(append(str8(s.label("say"), s.user), s.device[:]...), s.body...)
}

func (s *statement) state() chat.Hash { return sha256.Sum256(s.say()) }

func (s *statement) signedBy(c *Card) bool { return verify(c.sign, s.say(), &s.signature) }

// state signs the body of a statement (a change of devices, members or keys) and returns the encoded text for the
// statement's log entry.
func (d *Device) state(at place, body []byte) string {
	s := statement{place: at, user: d.user, device: d.id, body: body}
	s.signature = d.signature(s.say())
	b := append(append([]byte{form}, at.before[:]...), d.id[:]...)
	return encode(append(append(b, s.signature[:]...), body...))
}

func parseStatement(conv chat.ConvID, sender chat.UserID, text string) (*statement, bool) {
	b, ok := decode(text)
	r := reader{rest: b, bad: !ok}
	s := &statement{place: place{conv: conv}, user: sender}
	r.require(r.u8() == form)
	r.fill(s.before[:])
	r.fill(s.device[:])
	r.fill(s.signature[:])
	s.body = r.rest
	return s, !r.bad
}

// Proposal is a signed statement (a change of devices, members or keys) together with the other fields of the "key"
// request that submits it. Creating a proposal changes no local state. The proposal takes effect only when its entry is
// read back from the server and added to the log.
type Proposal struct {
	Seen    chat.Seq      // sequence number of the last log entry that had been read when the statement was created
	Text    string        // the encoded statement
	Changes []chat.Change // the changes to the server's member list
	Boxes   []chat.Box    // the wrapped keys, one per recipient

	// Number is the position that the signed statement will have among the log's valid statements if it is accepted.
	Number uint32
	State  chat.Hash // the log's state after the statement
}

// Kind is the type of a statement in a user's key log, which is the signed record of the user's devices and keys.
type Kind uint8

// The kinds of statement in a user's key log, which is the signed record of the user's devices and keys.
const (
	Begin  Kind = 1 // adds the user's first device
	Change Kind = 2 // adds or removes devices, or rotates the user's key
	Renew  Kind = 3 // replaces the signing device's own keys
	Anew   Kind = 4 // key reset: replaces all devices without approval from an existing one
	Deny   Kind = 5 // a device from before a key reset disputes the reset
)

// userBody is the content of a signed statement that changes a user's devices or keys.
type userBody struct {
	kind   Kind
	cards  []Card
	gone   []DeviceID
	public *[32]byte // the user's new public key; nil if the statement keeps the current key
	links  []link
}

const formX25519 = 1

func (u *userBody) bytes() []byte {
	b := []byte{byte(u.kind), byte(len(u.cards))}
	for i := range u.cards {
		b = u.cards[i].append(b)
	}
	b = append(b, byte(len(u.gone)))
	for _, id := range u.gone {
		b = append(b, id[:]...)
	}
	if u.public == nil {
		return append(b, 0)
	}
	b = append(append(append(b, 1, formX25519), u.public[:]...), byte(len(u.links)))
	for _, l := range u.links {
		b = append(b, l[:]...)
	}
	return b
}

func parseUserBody(b []byte) (*userBody, bool) {
	r := reader{rest: b}
	u := &userBody{kind: Kind(r.u8()), cards: make([]Card, r.u8())}
	for i := range u.cards {
		u.cards[i].read(&r)
	}
	u.gone = make([]DeviceID, r.u8())
	for i := range u.gone {
		r.fill(u.gone[i][:])
	}
	if keys := r.u8(); keys != 0 {
		r.require(keys == 1 && r.u8() == formX25519)
		u.public = new([32]byte)
		r.fill(u.public[:])
		u.links = make([]link, r.u8())
		for i := range u.links {
			r.fill(u.links[i][:])
		}
	}
	return u, r.done()
}

// Pin refers to one point in the history of a user's key log, which is the signed record of the user's devices and
// keys.
type Pin struct {
	User   chat.UserID // the owner of the key log
	Number uint32      // the number of valid statements in the log at that point
	State  chat.Hash   // the hash of the last of those statements
}

// item is one membership change in a signed statement. It sets a member's role, and refers to one state of the member's
// key log (the signed record of devices and keys). An item with NoRole removes the member and refers to no state.
type item struct {
	Pin
	role chat.Role
}

type convLink struct {
	key chat.Seq
	link
}

// convBody is the content of a signed statement that changes a private conversation's key, members or title.
type convBody struct {
	check  [32]byte
	policy chat.HistoryPolicy
	title  string
	items  []item
	links  []convLink
}

const (
	itemsMax = 2 * chat.GroupMembersMax // enough to remove all members and add as many new ones
	linksMax = 255
)

func (c *convBody) bytes() []byte {
	b := append(append([]byte(nil), c.check[:]...), byte(c.policy))
	b = u32(str32(b, c.title), uint32(len(c.items)))
	for _, it := range c.items {
		b = append(str8(b, it.User), byte(it.role))
		if it.role != chat.NoRole {
			b = append(u32(b, it.Number), it.State[:]...)
		}
	}
	b = append(b, byte(len(c.links)))
	for _, l := range c.links {
		b = append(u64(b, l.key), l.link[:]...)
	}
	return b
}

func parseConvBody(b []byte) (*convBody, bool) {
	r, c := reader{rest: b}, new(convBody)
	r.fill(c.check[:])
	c.policy, c.title = chat.HistoryPolicy(r.u8()), r.str32()
	count := r.u32()
	r.require(count <= itemsMax && (c.policy == chat.FromJoin || c.policy == chat.AllHistory))
	named := make(map[chat.UserID]bool)
	for ; count > 0 && !r.bad; count-- {
		it := item{Pin: Pin{User: chat.UserID(r.str8())}, role: chat.Role(r.u8())}
		if it.role != chat.NoRole {
			it.Number = r.u32()
			r.fill(it.State[:])
			r.require(it.Number > 0)
		}
		r.require(chat.ValidUserID(string(it.User)) && it.role <= chat.Owner && !named[it.User])
		named[it.User], c.items = true, append(c.items, it)
	}
	c.links = make([]convLink, r.u8())
	for i := range c.links {
		c.links[i].key = chat.Seq(r.u64())
		r.fill(c.links[i].link[:])
	}
	return c, r.done()
}

// Named returns the versions of users' key logs (their signed records of devices and keys) that a conversation's signed
// statement refers to. It does not validate the statement. Use it to find the key logs to read before [Conv.Add]. It
// returns nil if text is malformed.
func Named(text string) (pins []Pin) {
	s, ok := parseStatement("", "", text)
	if !ok {
		return nil
	}
	body, ok := parseConvBody(s.body)
	if !ok {
		return nil
	}
	for _, it := range body.items {
		if it.role != chat.NoRole {
			pins = append(pins, it.Pin)
		}
	}
	return pins
}
