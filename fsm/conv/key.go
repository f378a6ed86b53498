package conv

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/ids"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Key appends a key statement to an end-to-end encrypted conversation or to a user's key log (the signed history of the user's
// devices and their keys). It succeeds only if the field Seen is the sequence number of the latest key statement or member
// change. The Raft log therefore orders concurrent statements, and a key is never distributed to a non-member. The server does
// not verify the content of the statement; clients do (ADR 0079).
type Key struct {
	Conv     chat.ConvID
	Sender   chat.UserID
	Device   chat.DeviceID
	ClientID chat.ClientID
	Seen     chat.Seq
	Changes  []chat.Change
	Statement
}

// CreatePrivate creates an end-to-end encrypted conversation together with its first key.
type CreatePrivate struct {
	Create
	Statement
}

// Statement is a signed record that publishes keys for end-to-end encryption, together with the wrapped key (box) for each
// recipient.
type Statement struct {
	Text  string
	Boxes []chat.Box
}

// Tag implements [fsm.Command].
func (Key) Tag() fsm.Tag { return fsm.TagKey }

// Subjects implements [fsm.Overwriter].
func (c Key) Subjects() []string { return ChangeMembers{Changes: c.Changes}.Subjects() }

// Harmless implements [fsm.SometimesHarmless]. The key itself is versioned, but a change of the members' roles is not.
func (c Key) Harmless() bool { return len(c.Changes) == 0 }

// Tag implements [fsm.Command].
func (CreatePrivate) Tag() fsm.Tag { return fsm.TagCreatePrivate }

// AppendBody implements [fsm.Command].
func (c Key) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c CreatePrivate) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Key) Walk(f *fsm.Codec) {
	walkAction(f, &c.Conv, &c.Sender, &c.Device, &c.ClientID)
	fsm.Uint(f, 5, &c.Seen, math.MaxUint64)
	fsm.List(f, 6, &c.Changes, changesPerCommandMax, changeFields)
	c.walk(f)
}

// Walk implements [fsm.Walker].
func (c *CreatePrivate) Walk(f *fsm.Codec) {
	c.Create.Walk(f)
	c.walk(f)
}

func (s *Statement) walk(f *fsm.Codec) {
	fsm.Text(f, 20, &s.Text)
	fsm.List(f, 21, &s.Boxes, changesPerCommandMax, func(b *chat.Box, f *fsm.Codec) {
		fsm.Text(f, 1, &b.For)
		fsm.Text(f, 2, &b.Box)
	})
}

// Rate limits for key statements, the signed entries that publish keys for end-to-end encryption.
const (
	keysPerMinute      = 10 // per member and conversation
	statementsPerDay   = 20 // per user's key log; urgent statements are counted separately, so a stolen device cannot block its own removal
	statementsMax      = 1000
	statementsReserved = 100 // the part of statementsMax that is reserved for urgent statements
	dayMS              = int64(24 * time.Hour / time.Millisecond)
	minuteMS           = int64(time.Minute / time.Millisecond)
)

var (
	staleSeen  = fsm.Refuse(chat.StaleKey, "the conversation's key or members have changed since you last read them: fetch the keys again and retry")
	wrongBoxes = fsm.Refuse(chat.Invalid, "the wrapped keys (boxes) must cover exactly the users who are members after this change")
)

// check validates the format and the size limits of a statement.
func (s *Statement) check(conv chat.ConvID) fsm.Result {
	ofUser, names := !chat.IsPrivate(conv), make(map[string]bool, len(s.Boxes))
	switch {
	case len(s.Text) > chat.StatementBytesMax, ofUser && (len(s.Text) > chat.UserStatementBytesMax || len(s.Boxes) > chat.UserBoxesMax):
		return fsm.Refuse(chat.TooLarge, "the key statement is too large: the limit is 128 KiB, or 16 KiB and 34 wrapped keys for a statement in a user's key log")
	case s.Text == "" || !chat.IsBase64URL(s.Text) || ofUser && chat.PurposeOf(s.Text) == 0:
		return fsm.Refuse(chat.Invalid, "the text is not a valid key statement")
	}
	for _, b := range s.Boxes {
		if !chat.ValidUserID(b.For) || names[b.For] || len(b.Box) > chat.BoxBytesMax || !chat.IsBase64URL(b.Box) {
			return fsm.Refuse(chat.Invalid, "a wrapped key (box) is malformed, or two wrapped keys have the same recipient")
		}
		names[b.For] = true
	}
	return fsm.Result{}
}

func (s *Statement) wrote(e *rows.View) bool { return e.Type == chat.Key && string(e.Text) == s.Text }

func (s *Statement) hasBox(user chat.UserID) bool {
	return slices.ContainsFunc(s.Boxes, func(b chat.Box) bool { return b.For == string(user) })
}

// createPrivate applies [CreatePrivate].
func (m *Machine) createPrivate(c *CreatePrivate) (fsm.Result, error) {
	if m.kind != rows.ByUser {
		return appInPrivate, nil
	}
	if c.Kind == chat.Group && c.MembersMax == 0 {
		c.MembersMax = chat.GroupMembersMax
	}
	if res := m.normalize(&c.Create, true); res.Refused() {
		return res, nil
	}
	if res := c.check(c.Conv); res.Refused() {
		return res, nil
	}
	if len(c.Boxes) != len(c.Members) || slices.ContainsFunc(c.Members, func(ch chat.Change) bool { return !c.hasBox(ch.User) }) {
		return wrongBoxes, nil
	}
	h, _, err := m.find([]byte(c.Conv))
	if err != nil {
		return fsm.Result{}, err
	}
	if h != nil {
		if first, err := rows.ReadEntry(m.tx.W, &h.Prefix, 2); err != nil || !c.wrote(&first.View) {
			return fsm.Refuse(chat.Exists, "a conversation with this ID already exists"), err
		}
		return m.createAgain(h, &c.Create)
	}
	if res := ids.Check(&c.ClientID, m.tx.TimeMS); res.Refused() {
		return res, nil
	}
	h, res, err := m.begin(&c.Create)
	if h == nil || err != nil {
		return res, err
	}
	_, err = (&action{m: m, h: h, user: c.Creator, device: c.Device}).writeKey(&c.Statement)
	return res, err
}

// makeKey applies [Key].
func (m *Machine) makeKey(c *Key) (fsm.Result, error) {
	if !chat.IsPrivate(c.Conv) {
		return m.userKey(c)
	}
	a, res, err := m.start(c.Conv, c.Sender, c.Device, c.ClientID, c.wrote)
	if a == nil {
		return res, err
	}
	if res, err = m.mayWrite(a.h, []byte(a.user), a.role); err != nil {
		return res, err
	}
	if res.Refused() {
		return a.keep(res)
	}
	if res, err := a.checkKey(c); err != nil || res.Refused() {
		return res, err
	}
	if len(c.Changes) > 0 {
		a.unnamed = true // only the key entry carries the client ID, so that a retry finds that entry
		if res, err := a.changeMembers(c.Changes, entrance{}); err != nil || res.Refused() {
			return res, err
		}
		a.unnamed = false
	}
	return a.writeKey(&c.Statement)
}

// checkKey validates a new key for a conversation. It does not check whether the user may make the command's member changes,
// because changeMembers does that.
func (a *action) checkKey(c *Key) (res fsm.Result, err error) {
	if len(c.Changes) > 0 {
		res = a.checkChanges(c.Changes)
	}
	switch own := c.check(c.Conv); {
	case res.Refused():
		return res, nil
	case own.Refused():
		return own, nil
	case !chat.ValidID(c.Device):
		return badDevice, nil
	case slices.Contains(c.Changes, chat.Change{User: a.user}):
		return fsm.Refuse(chat.Invalid, "you cannot leave in a request that creates a key, because you would know that key: send a `members` request"), nil
	case c.Seen != a.h.Keys.Seen:
		return staleSeen, nil
	}
	if res, err := a.limitKeys(c); err != nil || res.Refused() {
		return res, err
	}
	if fits, err := a.boxesFit(c); err != nil || !fits {
		return wrongBoxes, err
	}
	return res, nil
}

// boxesFit reports whether the recipients of the wrapped keys are exactly the members after the command's changes. The caller
// must already have checked that no recipient occurs twice.
func (a *action) boxesFit(c *Key) (bool, error) {
	count, stays := a.h.Members, make(map[chat.UserID]bool, len(c.Changes))
	for _, ch := range c.Changes {
		was, _, err := rows.ReadMember(a.m.tx.W, &a.h.Prefix, ch.User)
		if err != nil {
			return false, err
		}
		if was.Role != chat.NoRole {
			count--
		}
		if stays[ch.User] = ch.Role != chat.NoRole; stays[ch.User] {
			count++
		}
	}
	for _, b := range c.Boxes {
		in, changed := stays[chat.UserID(b.For)]
		if !changed {
			row, _, err := rows.ReadMember(a.m.tx.W, &a.h.Prefix, b.For)
			if err != nil {
				return false, err
			}
			in = row.Role != chat.NoRole
		}
		if !in {
			return false, nil
		}
	}
	return len(c.Boxes) == count, nil
}

// userKey appends a statement to a user's key log, the signed history of the user's devices and their keys. A key log has no
// members, so it appears in no conversation list and accepts no other command.
func (m *Machine) userKey(c *Key) (fsm.Result, error) {
	switch res := c.check(c.Conv); {
	case c.Sender == "" || chat.KeyLogUser(c.Conv) != c.Sender:
		return fsm.Refuse(chat.Forbidden, "you can write only to your own key log (the history of your devices and their keys)"), nil
	case res.Refused():
		return res, nil
	case len(c.Changes) > 0:
		return fsm.Refuse(chat.Invalid, "a statement in a user's key log cannot change members"), nil
	case !chat.ValidID(c.Device):
		return badDevice, nil
	}
	h, _, err := m.find([]byte(c.Conv))
	if err != nil {
		return fsm.Result{}, err
	}
	if h == nil {
		return m.beginUserKeys(c)
	}
	a, res, err := m.start(c.Conv, c.Sender, c.Device, c.ClientID, c.wrote)
	if a == nil {
		res.Masked = false // the log's owner is not a member, but may see the real rejection
		return res, err
	}
	if c.Seen != h.Keys.Seen {
		return staleSeen, nil
	}
	if res, err := m.limitStatements(h, chat.PurposeOf(c.Text)); err != nil || res.Refused() {
		return res, err
	}
	return a.writeKey(&c.Statement)
}

func (m *Machine) beginUserKeys(c *Key) (fsm.Result, error) {
	if res := ids.Check(&c.ClientID, m.tx.TimeMS); res.Refused() {
		return res, nil
	}
	if c.Seen != 0 {
		return staleSeen, nil
	}
	h, res, err := m.begin(&Create{Conv: c.Conv, Kind: chat.Channel, Policy: chat.AllHistory, Creator: c.Sender, Device: c.Device})
	if h == nil || err != nil {
		return res, err
	}
	return (&action{m: m, h: h, user: c.Sender, device: c.Device, id: c.ClientID}).writeKey(&c.Statement)
}

// limitStatements enforces the size and rate limits of a user's key log (the signed history of the user's devices). The limits
// matter because every client that writes to the user must validate the whole log.
func (m *Machine) limitStatements(h *hot, p chat.Purpose) (fsm.Result, error) {
	urgent := p != chat.Routine
	if count := h.Seq - 1; count >= statementsMax || !urgent && count >= statementsMax-statementsReserved {
		return fsm.Refuse(chat.TooLarge,
			"this account has reached its lifetime limit of 900 device changes, plus 100 reserved for removing devices and resetting encryption"), nil
	}
	if p == chat.StartAnew {
		if wait, err := m.waitForKey(h, dayMS, 1, func(e *rows.KeyEvent) bool { return e.Purpose == p }); err != nil || wait > 0 {
			return fsm.RefuseFor(wait, "you can reset your encryption only once per day"), err
		}
	}
	wait, err := m.waitForKey(h, dayMS, statementsPerDay, func(e *rows.KeyEvent) bool { return e.Purpose != 0 && (e.Purpose != chat.Routine) == urgent })
	if err != nil || wait > 0 {
		return fsm.RefuseFor(wait, "you can make at most 20 device changes per day"), err
	}
	return fsm.Result{}, nil
}

// waitForKey implements a sliding-window rate limit on key events (entries that publish encryption keys or change members).
// Only the events for which the function `counts` returns true are counted. It returns how long the user must wait until the
// last spanMS milliseconds contain fewer such events than the limit `most`, or 0 if no wait is needed.
func (m *Machine) waitForKey(h *hot, spanMS int64, most int, counts func(*rows.KeyEvent) bool) (waitMS int64, err error) {
	var oldest rows.HeadInfo // of the events that count
	err = m.descendKeyEvents(h, h.Seq, func(seq chat.Seq, e *rows.KeyEvent) bool {
		left := e.TimeMS + spanMS - m.now(h)
		if left > 0 && counts(e) {
			if most--; most == 0 {
				oldest = rows.HeadInfo{Seq: seq, TimeMS: e.TimeMS}
			}
		}
		return left > 0 && most > 0
	})
	if err != nil || oldest.Seq == 0 {
		return 0, err
	}
	writtenMS, err := m.writtenBy(h, oldest.Seq, oldest.TimeMS)
	return max(writtenMS+spanMS-m.now(h), 0), err
}

// descendKeyEvents calls fn for each key event (a key statement or a member change) in descending order. It starts at the
// sequence number `from` and stops when fn returns false.
func (m *Machine) descendKeyEvents(h *hot, from chat.Seq, fn func(chat.Seq, *rows.KeyEvent) bool) error {
	return m.tx.W.Scan(h.Prefix.Numbered(rows.KindKeyEvent), h.Prefix.Numbered(rows.KindKeyEvent, from+1), true, func(k, val []byte) (bool, error) {
		var e rows.KeyEvent
		err := rows.Decode(k, val, &e)
		return err == nil && fn(rows.LastSeq(k), &e), err
	})
}

func (a *action) writeKey(s *Statement) (fsm.Result, error) {
	res, err := a.write(rows.View{Type: chat.Key, Text: []byte(s.Text)})
	for _, b := range s.Boxes {
		if b.Box != "" {
			err = cmp.Or(err, a.m.put(rows.BoxKey(&a.h.Prefix, a.h.Seq, b.For), new(rows.Box(b.Box))))
		}
	}
	return res, err
}

// noteKeyEvent updates the conversation's encryption key state if the latest entry publishes a key or is a member change. It is
// called for every entry.
func (m *Machine) noteKeyEvent(h *hot, e *rows.View) error {
	event := rows.KeyEventOf(h.ID, e)
	if event == nil {
		return nil
	}
	h.Keys.Follow(h.Seq, e.Type)
	return cmp.Or(m.put(h.Prefix.Numbered(rows.KindKeyEvent, h.Seq), event), m.chargeKey(h, e), m.setConv(h))
}

// trimmedBoxesMax limits the wrapped keys that one [Trim] deletes. The next Trim deletes the rest.
const trimmedBoxesMax = 4096

// trimBoxes deletes the wrapped keys that no remaining message needs. It finds the last encryption key that was created in the
// part of the history that message retention has removed, and deletes the wrapped keys of all earlier keys.
func (m *Machine) trimBoxes(h *hot) error {
	if !chat.IsPrivate(h.ID) {
		return nil
	}
	var inUse chat.Seq
	err := m.descendKeyEvents(h, h.Trimmed.Seq, func(seq chat.Seq, e *rows.KeyEvent) bool {
		if e.Purpose != 0 {
			inUse = seq
		}
		return inUse == 0
	})
	if err != nil || inUse == 0 {
		return err
	}
	keys, err := rows.Keys(m.tx.W, h.Prefix.Numbered(rows.KindBox), h.Prefix.Numbered(rows.KindBox, inUse), trimmedBoxesMax)
	for _, key := range keys {
		err = cmp.Or(err, m.tx.W.Delete(key))
	}
	if len(keys) > 0 {
		m.tx.Erase(keys[0], keys[len(keys)-1])
	}
	return err
}
