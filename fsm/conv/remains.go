package conv

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// restMax is the maximum number of rows, not counting entry rows, that one [Trim] deletes.
const restMax = 256

// removeRest deletes the next batch of a deleted conversation's rows other than entries, such as members, reactions,
// invitations and per-message summaries ([rows.Note]). When no such rows remain, it removes the conversation from the list of
// conversations that await cleanup ([rows.Deleted]), and queues it for [Reclaim].
func (m *Machine) removeRest(h *hot) error {
	if err := m.writeFeeds(); err != nil {
		return err
	}
	room := restMax
	for _, kind := range [...]byte{
		rows.KindMember, rows.KindFormerReader, rows.KindNote, rows.KindReaction, rows.KindReply, rows.KindInvitation, rows.KindDeleted,
		rows.KindQuiet, rows.KindFollower, rows.KindFollowed, rows.KindCall, rows.KindErasedFile, rows.KindBox, rows.KindKeyEvent, rows.KindKeyDebt,
		rows.KindRestriction, rows.KindAdmission, rows.KindCase, rows.KindOpenCase, rows.KindErasure, rows.KindWebhook, rows.KindImport,
		rows.KindGrant, rows.KindSyncVersion, rows.KindWritten, rows.KindAuthor, rows.KindSenders, rows.KindMemberIndex, rows.KindThreadIndex,
	} {
		lower := h.Prefix.Key(nil, kind)
		if kind == rows.KindImport && m.tx.Level >= fsm.Level5 {
			lower = append(lower, 0) // keeps [rows.Import]
		}
		keys, err := rows.Keys(m.tx.W, lower, h.Prefix.Key(nil, kind+1), room)
		if err != nil {
			return err
		}
		for _, key := range keys {
			if kind == rows.KindMember {
				if err := m.endMark(h, chat.UserID(key[len(lower):])); err != nil {
					return err
				}
			}
			if kind == rows.KindRestriction {
				if err := m.deleteRestrictionRows(h, chat.UserID(key[len(lower):])); err != nil {
					return err
				}
			}
			if kind == rows.KindAuthor && len(key) > len(lower) {
				if err := m.tx.W.Delete(rows.AuthorKey(m.tx.Group, chat.UserID(key[len(lower):]), h.ID)); err != nil {
					return err
				}
			}
			if kind == rows.KindErasure {
				if err := m.tx.W.Delete(rows.ErasureID{Conv: h.ID, User: chat.UserID(key[len(lower):])}.RunningKey(m.tx.Group)); err != nil {
					return err
				}
			}
			if err := m.tx.W.Delete(key); err != nil {
				return err
			}
		}
		room -= len(keys)
		if room == 0 {
			return nil
		}
	}
	m.tx.Erase(h.Prefix.Key(nil, 0), h.Prefix.Key(nil, 0xff))
	head := h.Prefix.HeadKey(nil) // earlier versions of the head row contain the title
	m.tx.Erase(head, head)
	if err := m.tx.W.Delete(rows.DeletedKey(m.tx.Group, h.ID)); err != nil {
		return err
	}
	return m.queueReclaim(h)
}

// endMark replaces a user's read state with a tombstone. The tombstone tells devices that were offline that the conversation
// was deleted.
func (m *Machine) endMark(h *hot, user chat.UserID) error {
	k, ok, err := rows.ReadMark(m.tx.W, m.tx.Group, user, h.ID)
	if err != nil || !ok {
		return err
	}
	if err := m.unindex(h.ID, user); err != nil {
		return err
	}
	m.key = rows.MarkKey(m.key[:0], m.tx.Group, user, h.ID)
	if k.Title != "" {
		m.tx.Erase(m.key, m.key)
	}
	gone := rows.Mark{Index: h.cardIndex}
	return m.put(m.key, &gone)
}
