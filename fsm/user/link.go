package user

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/wire"
)

// Limits of a [Link].
const (
	LinkTokenBytesMax = 16 << 10
	LinkNameBytes     = 16
)

// Link associates a session with the SSO sign-in that created the session. The Link is deleted together with the session.
// From feature level 6, a user's last Link outlives a sign-out.
type Link struct {
	Subject []byte // hash of the identity provider's ID for the user
	SID     []byte // hash of the identity provider's session ID; may be empty
	IssuedS int64  // when the user signed in, by the provider's clock
	Token   []byte // the provider's refresh token, encrypted; may be empty

	Device      chat.DeviceID // stored in the row's key
	ConfirmedMS int64         // when the provider last confirmed the user
	AskedMS     int64         // when the last check started; also identifies that check
	Asking      bool          // that check is still in progress

	// Superseded is set if the provider replaced this link's refresh token when the user signed in again (feature level 4). The link
	// then has no Token, and another link with the same Subject has one.
	Superseded bool
}

// Walk implements [fsm.Walker].
func (l *Link) Walk(f *fsm.Codec) {
	fsm.Bytes(f, 1, &l.Subject)
	fsm.Bytes(f, 2, &l.SID)
	fsm.Uint(f, 3, &l.IssuedS, math.MaxInt64)
	fsm.Bytes(f, 4, &l.Token)
	fsm.Uint(f, 5, &l.ConfirmedMS, math.MaxInt64)
	fsm.Uint(f, 6, &l.AskedMS, math.MaxInt64)
	fsm.Bool(f, 7, &l.Asking)
	fsm.Bool(f, 8, &l.Superseded)
}

func (l *Link) valid() bool {
	return len(l.Subject) == LinkNameBytes && (len(l.SID) == 0 || len(l.SID) == LinkNameBytes) && len(l.Token) <= LinkTokenBytesMax && !l.Superseded
}

func readLink(device string, val []byte) (Link, error) {
	l, err := readRow[Link](val)
	l.Device = chat.DeviceID(device)
	return l, err
}

// MakeLinkedTicket is a [MakeTicket] for an SSO sign-in. The session that the ticket opens gets the [Link].
type MakeLinkedTicket struct {
	MakeTicket
	EveryMS int64 // interval until the first check
	Link    Link

	Identity chat.UserID // must be that of [Account.Linked]; feature level 8
}

// Walk implements [fsm.Walker].
func (c *MakeLinkedTicket) Walk(f *fsm.Codec) {
	c.MakeTicket.Walk(f)
	fsm.Uint(f, 4, &c.EveryMS, IdleMS)
	fsm.One(f, 5, &c.Link)
	fsm.Text(f, 6, &c.Identity)
}

// Tag implements [fsm.Command].
func (MakeLinkedTicket) Tag() fsm.Tag { return fsm.TagMakeLinkedTicket }

// AppendBody implements [fsm.Command].
func (c MakeLinkedTicket) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (in *change) makeLinkedTicket(c MakeLinkedTicket) (fsm.Result, error) {
	if !c.Link.valid() {
		return fsm.Refuse(chat.Invalid, "the single sign-on data for the new session is malformed"), nil
	}
	if c.Identity != in.Linked.Identity {
		return fsm.Refuse(chat.Forbidden, "this account is not linked to this identity"), nil
	}
	c.Link.ConfirmedMS, c.Link.AskedMS, c.Link.Asking = in.TimeMS, in.TimeMS, false
	return in.keepTicket(c.Number, ticket{EndsMS: c.EndsMS, EveryMS: c.EveryMS, Link: fsm.Write(nil, c.Link)})
}

// The two indexes of SSO links in a Raft group. A key is 'I' ‖ index ‖ 8 bytes ‖ user, and the value is empty.
const (
	byDue  = 'd' // the 8 bytes are the time at which the user's next check is due
	byName = 'n' // the 8 bytes are a prefix of Subject or SID; the user is followed by 0 ‖ device
)

func indexKey(group uint32, index byte, by []byte, rest string) []byte {
	return append(append(append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'I', index), by...), rest...)
}

// nameKeys returns the index keys that are used to find an SSO session's [Link] when the identity provider reports a logout.
func (in *change) nameKeys(l *Link) (keys [][]byte) {
	for _, name := range [][]byte{l.Subject, l.SID} {
		if len(name) > 0 {
			keys = append(keys, indexKey(in.Group, byName, name[:8], string(in.User)+"\x00"+string(l.Device)))
		}
	}
	return keys
}

// link deletes the SSO [Link] of the device's previous session. If the sign-in ticket has a Link, that Link is attached to the
// new session.
func (in *change) link(device chat.DeviceID, t ticket) error {
	if len(t.Link) == 0 && in.followsProvider() { // signing in with a password must not stop the checks
		return nil
	}
	if err := in.dropLink(device); err != nil || len(t.Link) == 0 {
		return err
	}
	if err := in.dropSignedOutLink(); err != nil {
		return err
	}
	l, err := readLink(string(device), t.Link)
	for _, key := range in.nameKeys(&l) {
		if err == nil {
			err = set(in.W, key, nil)
		}
	}
	if err == nil {
		err = in.writeLink(&l)
	}
	if err != nil {
		return err
	}
	dueMS, err := findCount(in.W, in.key(kindLink, ""))
	if first := l.AskedMS + t.EveryMS; err == nil && (dueMS == 0 || first < int64(dueMS)) {
		err = in.schedule(first)
	}
	return err
}

// dropSignedOutLink deletes the [Link] that has outlived its session, if there is one.
func (in *change) dropSignedOutLink() error {
	all, err := in.links()
	if err != nil || len(all) != 1 || in.Level < fsm.Level6 {
		return err
	}
	if _, signedIn, err := in.session(all[0].Device); err != nil || signedIn {
		return err
	}
	return in.dropLink(all[0].Device)
}

func (in *change) writeLink(l *Link) error {
	return set(in.W, in.key(kindLink, string(l.Device)), fsm.Write(nil, *l))
}

func (in *change) findLink(device chat.DeviceID) (Link, bool, error) {
	if device == "" || in.Level < fsm.Level3 {
		return Link{}, false, nil
	}
	l, ok, err := find[Link](in.W, in.key(kindLink, string(device)))
	l.Device = device
	return l, ok, err
}

func (in *change) links() (all []Link, err error) {
	err = each(in.W, in.Group, in.User, kindLink, "", func(device string, val []byte) (bool, error) {
		if device == "" { // this row holds the time of the next check
			return true, nil
		}
		l, err := readLink(device, val)
		all = append(all, l)
		return true, err
	})
	return all, err
}

// dropLink deletes the [Link] between a device's session and its SSO sign-in. The user's next SSO revalidation stays scheduled,
// because that revalidation itself detects whether the user has any SSO session left.
func (in *change) dropLink(device chat.DeviceID) error {
	l, ok, err := in.findLink(device)
	if !ok || err != nil {
		return err
	}
	for _, key := range append(in.nameKeys(&l), in.key(kindLink, string(device))) {
		if err := in.W.Delete(key); err != nil {
			return err
		}
	}
	return in.passOnToken(&l)
}

// linkToKeep returns the preferred device if it has a [Link], and otherwise the device whose refresh token was confirmed last, or "".
func (in *change) linkToKeep(preferred chat.DeviceID) (chat.DeviceID, error) {
	all, err := in.links()
	var latest Link
	for _, l := range all {
		if l.Device == preferred {
			return preferred, err
		}
		if len(l.Token) > 0 && l.ConfirmedMS >= latest.ConfirmedMS {
			latest = l
		}
	}
	return latest.Device, err
}

// dropLinks deletes all of the user's SSO links, except the link of the given device.
func (in *change) dropLinks(but chat.DeviceID) error {
	all, err := in.links()
	for _, l := range all {
		if err == nil && l.Device != but {
			err = in.dropLink(l.Device)
		}
	}
	if err == nil && but == "" {
		err = in.schedule(0)
	}
	return err
}

// schedule sets the time at which the user's SSO sessions are next revalidated with the identity provider. A time of 0 cancels
// the revalidation.
func (in *change) schedule(dueMS int64) error {
	own := in.key(kindLink, "")
	was, err := findCount(in.W, own)
	if err == nil && was != 0 {
		err = in.W.Delete(checkKey(in.Group, DueCheck{int64(was), in.User}))
	}
	switch {
	case err != nil || dueMS == 0 && was == 0:
		return err
	case dueMS == 0:
		return in.W.Delete(own)
	}
	if err := set(in.W, checkKey(in.Group, DueCheck{dueMS, in.User}), nil); err != nil {
		return err
	}
	return set(in.W, own, fsm.AppendUint(nil, 1, uint64(dueMS)))
}

func checkKey(group uint32, c DueCheck) []byte {
	return indexKey(group, byDue, binary.BigEndian.AppendUint64(nil, uint64(c.DueMS)), string(c.User))
}

// EndLinked applies a logout at the identity provider. It revokes the sessions whose [Link] has a Subject or SID equal to the
// field Name. Sessions that started after IssuedS are kept, so a replayed logout is harmless.
type EndLinked struct {
	User    chat.UserID
	Name    []byte
	IssuedS int64 // the time of the logout, by the provider's clock, or [Ineligible]
	Lapsed  bool  // with Ineligible: a restore repeats [Account.Lapsed]
}

// Ineligible is the IssuedS of an [EndLinked] for a user who may no longer sign in.
const Ineligible = math.MaxInt64

// Walk implements [fsm.Walker].
func (c *EndLinked) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bytes(f, 2, &c.Name)
	fsm.Uint(f, 3, &c.IssuedS, math.MaxInt64)
	fsm.Bool(f, 4, &c.Lapsed)
}

// Tag implements [fsm.Command].
func (EndLinked) Tag() fsm.Tag { return fsm.TagEndLinked }

// AppendBody implements [fsm.Command].
func (c EndLinked) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c EndLinked) user() chat.UserID { return c.User }

func (in *change) endLinked(c EndLinked) (fsm.Result, error) {
	if len(c.Name) != LinkNameBytes {
		return fsm.Refuse(chat.Invalid, "the identifier of the single sign-on login is malformed"), nil
	}
	e := signedOut
	if c.Lapsed {
		e = rejected
	} else if c.IssuedS == Ineligible {
		e = ineligible
	}
	all, err := in.links()
	for _, l := range all {
		if err == nil && (bytes.Equal(l.Subject, c.Name) || bytes.Equal(l.SID, c.Name)) && l.IssuedS <= c.IssuedS {
			if err = in.endTrust(e, string(l.Device)); err == nil && in.Level >= fsm.Level6 {
				err = in.schedule(in.TimeMS) // a logout may be the first sign of a removal
			}
		}
	}
	return fsm.Result{}, err
}

// LinkedQuery asks a Raft group for the users who may have a [Link] whose Subject or SID equals the field Name.
type LinkedQuery struct{ Name []byte }

// Request encodes the query.
func (q LinkedQuery) Request() ([]byte, error) {
	b, err := request(aboutLinked, "", wire.Leader, "")
	return append(b, q.Name...), err
}

// Decode decodes the response.
func (LinkedQuery) Decode(b []byte) ([]chat.UserID, error) {
	all, err := readList(b, readName[chat.UserID])
	return slices.Compact(all), err
}

func linked(dst []byte, r fsm.Reader, group uint32, name []byte) ([]byte, error) {
	if len(name) != LinkNameBytes {
		return dst, fsm.ErrRead()
	}
	lower, n := indexKey(group, byName, name[:8], ""), 0
	err := r.Scan(lower, indexKey(group, byName, name[:8], "\xff"), false, func(k, _ []byte) (bool, error) {
		user, _, _ := strings.Cut(string(k[len(lower):]), "\x00")
		dst = appendRow(dst, user, nil)
		n++
		return n < ListMax, nil
	})
	return dst, err
}
