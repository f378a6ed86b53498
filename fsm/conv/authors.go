package conv

import (
	"cmp"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// BackfillAuthors is one step of completing the [rows.KindAuthor] rows of the conversations that were created below feature level 5. It
// also writes their [rows.KindFollowed] rows, and queues the long ones for [IndexSenders]. It has no effect unless [AuthorBackfillDue] is true.
type BackfillAuthors struct{}

// The work of one [BackfillAuthors] is measured in scanned bytes. Other commands wait while it is applied.
const (
	authorBackfillWork = 2 << 20
	entryWork          = 128     // per entry, in addition to its size
	lookupWork         = 4 << 10 // per conversation, and per user in it
)

// Tag implements [fsm.Command].
func (BackfillAuthors) Tag() fsm.Tag { return fsm.TagBackfillAuthors }

// AppendBody implements [fsm.Command].
func (BackfillAuthors) AppendBody(b []byte) []byte { return b }

// Walk implements [fsm.Walker].
func (*BackfillAuthors) Walk(*fsm.Codec) {}

// indexAuthor maintains the rows that lead to the entry that is being appended. Most entries need none.
func (m *Machine) indexAuthor(h *hot, sender chat.UserID, v *rows.View) (err error) {
	switch seq := h.Seq + 1; {
	case seq == 1:
		err = m.put(h.Prefix.Numbered(rows.KindAuthor), nil)
	case seq%rows.SegmentEntries == 0:
		err = m.put(m.pendingSegmentKey(h.ID), nil)
	}
	if err != nil || !rows.NeedsNoMembership(v) || h.author == sender || m.importedAuthors[sender] {
		return err
	}
	if m.importedAuthors != nil {
		m.importedAuthors[sender] = true
	}
	h.author = sender
	return m.listAuthor(&h.Prefix, h.ID, sender)
}

// listAuthor writes a user's [rows.KindAuthor] row. It never rewrites the row, because the cache differs between replicas, and a slot move
// records every write.
func (m *Machine) listAuthor(p *rows.Prefix, id chat.ConvID, user chat.UserID) error {
	key := rows.AuthorKey(m.tx.Group, user, id) // cheaper to read than its counterpart, which is stored among the messages
	if _, listed, err := m.tx.W.Get(key); err != nil || listed || user == "" {
		return err
	}
	return cmp.Or(m.put(rows.Named(p, rows.KindAuthor, user), nil), m.put(key, nil))
}

// skipAuthorBackfill records that a Raft group needs no [BackfillAuthors] if it reaches feature level 5 without conversations.
func (m *Machine) skipAuthorBackfill() error {
	if first, err := rows.NextConv(m.tx.W, fsm.AppendPrefix(nil, m.tx.Group, fsm.AreaConv)); err != nil || first != nil {
		return err
	}
	return m.put(rows.AuthorBackfillKey(m.tx.Group), &rows.AuthorBackfill{Done: true})
}

// restartAuthorBackfill is called when slots arrive, because their previous Raft group may not have finished.
func (m *Machine) restartAuthorBackfill(c fsm.SlotChange) error {
	if m.tx.Level < fsm.Level5 || c.Indexed {
		return nil
	}
	return m.tx.W.Delete(rows.AuthorBackfillKey(m.tx.Group))
}

// AuthorBackfillDue reports whether [BackfillAuthors] can make progress. It waits for the read state rows that [Backfill] writes, and
// pauses during a slot move, because it would change the rows of hidden and frozen slots.
func AuthorBackfillDue(r fsm.Reader, group uint32) (bool, error) {
	if at, err := rows.ReadAuthorBackfill(r, group); err != nil || at.Done {
		return false, err
	}
	if level, err := fsm.ReadLevel(r, group); err != nil || level < fsm.Level5 {
		return false, err
	}
	if holding, err := fsm.ReadHolding(r, group); err != nil || holding.Moving() {
		return false, err
	}
	return rows.HasFeeds(r, group)
}

// backfillAuthors applies [BackfillAuthors].
func (m *Machine) backfillAuthors(*BackfillAuthors) (res fsm.Result, err error) {
	if due, err := AuthorBackfillDue(m.tx.W, m.tx.Group); err != nil || !due {
		return res, err
	}
	at, err := rows.ReadAuthorBackfill(m.tx.W, m.tx.Group)
	if err != nil {
		return res, err
	}
	from := append(fsm.AppendPrefix(nil, m.tx.Group, fsm.AreaConv), at.Place...)
	for room := authorBackfillWork; ; room -= lookupWork {
		place, err := rows.NextConv(m.tx.W, from)
		if err != nil {
			return res, err
		}
		if place == nil || string(place) != at.Place {
			at = rows.AuthorBackfill{Done: place == nil, Place: string(place)}
		}
		if at.Done || room <= 0 {
			return res, m.put(rows.AuthorBackfillKey(m.tx.Group), &at)
		}
		p := rows.PrefixAt(m.tx.Group, place)
		complete, err := m.completeAuthors(p, &at, &room)
		if err != nil {
			return res, err
		}
		if complete {
			from = p.Key(nil, 0xff)
		}
	}
}

// completeAuthors lists the authors of a conversation's entries after at.After, until *room is used up. It updates both.
func (m *Machine) completeAuthors(p *rows.Prefix, at *rows.AuthorBackfill, room *int) (complete bool, err error) {
	if complete, err := rows.Get(m.tx.W, p.Numbered(rows.KindAuthor), nil); err != nil || complete {
		return complete, err
	}
	row, err := rows.ConvAt(m.tx.W, p)
	if err != nil || row.Deleted {
		return true, err
	}
	if err := m.completeFollowed(p, row.ID, &at.Follows, room); err != nil || *room <= 0 {
		return false, err
	}
	users := map[chat.UserID]bool{}
	err = rows.ScanEntries(m.tx.W, p, at.After+1, rows.End, false, func(e *rows.Stored) (bool, error) {
		known := len(users)
		users[chat.UserID(e.Sender)] = true
		if e.Type == chat.MemberRemoved { // a user who left below feature level 2 has no read state row
			for _, c := range rows.ChangeList(&e.View) {
				users[c.User] = true
			}
		}
		at.After, *room = e.Seq, *room-e.Size-entryWork-(len(users)-known)*lookupWork
		return *room > 0, nil
	})
	reports, reportsErr := rows.StoresReports(m.tx.W, p)
	if err := cmp.Or(err, reportsErr); err != nil {
		return false, err
	}
	if reports {
		users[rows.HasReports] = true
	}
	for _, user := range slices.Sorted(maps.Keys(users)) {
		mark, ok, err := rows.ReadMark(m.tx.W, m.tx.Group, user, row.ID)
		if err == nil && (!ok || mark.OfDeleted()) {
			err = m.listAuthor(p, row.ID, user)
		}
		if err != nil {
			return false, err
		}
	}
	if *room <= 0 {
		return false, nil
	}
	indexed, err := rows.SendersIndexed(m.tx.W, p)
	if err == nil && at.After >= indexed+rows.SegmentEntries {
		err = m.put(m.pendingSegmentKey(row.ID), nil)
	}
	return true, cmp.Or(err, m.put(p.Numbered(rows.KindAuthor), nil))
}
