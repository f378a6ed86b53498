package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// MarkReactions marks the reactions to a member's own messages as read; see [rows.ReactedMessages].
type MarkReactions struct {
	Conv   chat.ConvID
	User   chat.UserID
	Target chat.Seq // the message; 0 for all of them
	Read   chat.Seq // a message with a later reaction stays unread
}

// Tag implements [fsm.Command].
func (MarkReactions) Tag() fsm.Tag { return fsm.TagMarkReactions }

// AppendBody implements [fsm.Command].
func (c MarkReactions) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *MarkReactions) Walk(f *fsm.Codec) { (*MarkThread)(c).Walk(f) }

// markReactions applies [MarkReactions].
func (m *Machine) markReactions(c *MarkReactions) (fsm.Result, error) {
	f, res, err := m.findFollower(c.Conv, c.User)
	if f != nil {
		f.setReacted(f.mark.Reacted.Without(c.Target, c.Read))
	}
	return res, err
}

// tellAuthor updates the author's [rows.ReactedMessages] for the latest entry, which has changed the reactions to a message. Either
// reaction may be empty.
func (r *reacting) tellAuthor(removed, added string) error {
	adds := added != "" && added != removed
	isVote := r.msg.poll != nil && r.msg.poll.IsVote(added)
	bySomeoneElse := r.user != r.msg.sender && r.m.kind != rows.ByImporter
	isNews := adds && bySomeoneElse && !isVote
	if r.m.tx.Level < fsm.Level9 || !isNews && len(r.msg.Reactions) > 0 {
		return nil
	}
	author, err := r.m.follower(r.h, r.msg.sender)
	switch {
	case author == nil || err != nil:
	case isNews:
		author.setReacted(author.mark.Reacted.With(r.msg.seq, r.h.Seq))
	default: // the last reaction has been taken back
		author.setReacted(author.mark.Reacted.Without(r.msg.seq, math.MaxUint64))
	}
	return err
}

// setReacted stores a member's [rows.ReactedMessages].
func (f *follower) setReacted(reacted rows.ReactedMessages) {
	if reacted == f.mark.Reacted {
		return
	}
	f.mark.Reacted = reacted
	f.changedPrivately()
}
