package user

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Pending email notices have the same form as pending push notifications. They have rows and a cursor of their own, because the two
// advance independently. All of this requires feature level 5.

// NoticeAgeMS is the age at which a message no longer starts a notification. An email notice that is already pending does not expire.
const NoticeAgeMS = 24 * 3600_000

// EmailDue is a [Due] or a [BulkDue] for email notices. It ignores users who receive none.
type EmailDue struct {
	Due
	Bulk bool
}

// NewEmailDue returns an [EmailDue] for one or more items.
func NewEmailDue(news []News, bulk bool) fsm.Command { return EmailDue{Due{news[0].User, news}, bulk} }

// Emailed records that an email notice has been sent or is no longer needed.
type Emailed Due

// EmailCursor is the [PushCursor] of email notices.
type EmailCursor PushCursor

// Tag implements [fsm.Command].
func (EmailDue) Tag() fsm.Tag { return fsm.TagEmailDue }

// Tag implements [fsm.Command].
func (Emailed) Tag() fsm.Tag { return fsm.TagEmailed }

// Tag implements [fsm.Command].
func (EmailCursor) Tag() fsm.Tag { return fsm.TagEmailCursor }

// AppendBody implements [fsm.Command].
func (c EmailDue) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c Emailed) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// AppendBody implements [fsm.Command].
func (c EmailCursor) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *EmailDue) Walk(f *fsm.Codec) {
	c.Due.Walk(f)
	fsm.Bool(f, 3, &c.Bulk)
}

// Walk implements [fsm.Walker].
func (c *Emailed) Walk(f *fsm.Codec) { (*Due)(c).Walk(f) }

// Walk implements [fsm.Walker].
func (c *EmailCursor) Walk(f *fsm.Codec) { (*PushCursor)(c).Walk(f) }

func emailDue(tx *fsm.Tx, c EmailDue) (fsm.Result, error) {
	return eachUser(tx, c.News, func(u chat.UserID, news []News) error {
		if wanted, err := wantsEmail(tx.W, tx.Group, u); err != nil || !wanted {
			return err
		}
		changed, err := changeDue(tx, fsm.AreaEmailDue, u, news, func(d *dueRow, n News) bool {
			d.advance(tx, n.Conv)
			return d.note(n, tx.TimeMS, c.Bulk)
		})
		if sink, ok := tx.Sink.(fsm.DueSink); ok && changed {
			sink.EmailDue(tx.Group, tx.Index, u, c.Bulk)
		}
		return err
	})
}

// advance updates the field sinceMS before a message of the given conversation is noted.
func (d *dueRow) advance(tx *fsm.Tx, conv chat.ConvID) {
	if len(d.items) >= DueMax && !slices.ContainsFunc(d.items, func(i DueItem) bool { return i.Conv == conv }) {
		if old := d.items[d.evictable()]; !old.Waits() { // its messages must not be mailed again once it is forgotten
			d.sinceMS = max(d.sinceMS, old.TimeMS+1)
		}
	}
	oldest := max(tx.TimeMS-NoticeAgeMS, 0)
	if tx.Future(d.sinceMS) || d.sinceMS < oldest && !slices.ContainsFunc(d.items, DueItem.Waits) {
		d.sinceMS = oldest
	}
}

func emailed(tx *fsm.Tx, c Emailed) (fsm.Result, error) {
	return markNotified(tx, fsm.AreaEmailDue, c.News)
}

// ReadEmailDue returns a user's pending and completed email notices, and the time of the earliest message that a notice may include.
func ReadEmailDue(r fsm.Reader, group uint32, u chat.UserID) (items []DueItem, sinceMS int64, err error) {
	d, _, err := find[dueRow](r, placeKey(group, fsm.AreaEmailDue, u))
	if d.user != u {
		return nil, 0, err
	}
	return d.items, d.sinceMS, err
}

// ReadEmailWaiting is [ReadWaiting] for email notices.
func ReadEmailWaiting(r fsm.Reader, group uint32, place []byte, rows int) (users []Waiting, next []byte, err error) {
	return readWaiting(r, group, fsm.AreaEmailDue, place, rows)
}

func emailCursorKey(group uint32) []byte {
	return append(fsm.AppendPrefix(nil, group, fsm.AreaGroup), 'Y')
}

func emailCursor(tx *fsm.Tx, c EmailCursor) (fsm.Result, error) {
	return advanceCursor(tx, emailCursorKey(tx.Group), PushCursor(c))
}

// ReadEmailCursor returns the index that [EmailCursor] has recorded, or 0 if there is none.
func ReadEmailCursor(r fsm.Reader, group uint32) (uint64, error) {
	return findCount(r, emailCursorKey(group))
}
