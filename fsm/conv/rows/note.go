package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
)

// Limits on the reactions and edits of one message at earlier feature levels.
const (
	Level4ReactionKindsMax = 20

	Level2EditsMax         = 64
	Level2ReactionBytesMax = 32
)

// Note summarizes the later entries that refer to a message: its edits, deletion, replies and reactions. A message
// without any of these has no Note row.
type Note struct {
	Edits     []chat.Seq // the entries that edited the message, ascending
	Erased    chat.Seq   // the entry that deleted the message; 0 if there is none
	Thread    chat.Seq   // for a reply that has been replied to: the thread's first message
	Replies   uint64     // number of replies in the thread that this message started
	RepliedMS int64      // time of the latest reply
	Repliers  []chat.UserID
	Reactions []chat.Reaction // in order of first use
}

func (n *Note) walk(c *flat.Codec) {
	flat.Uints(c, &n.Edits, chat.EditsKept)
	flat.Uint(c, &n.Erased)
	flat.Uint(c, &n.Thread)
	flat.Uint(c, &n.Replies)
	flat.Uint(c, &n.RepliedMS)
	flat.Str8s(c, &n.Repliers, chat.RepliersMax)
	WalkReactions(c, &n.Reactions)
}

// ReadNote reads the row that summarizes a message's edits, replies and reactions. It returns the zero Note if there is none.
func ReadNote(r fsm.Reader, p *Prefix, seq chat.Seq) (n Note, err error) {
	_, err = Get(r, NoteKey(p, seq), &n)
	return n, err
}

// ReadNotes reads the notes (summaries of edits, replies and reactions) of the messages with sequence numbers from `first` to
// `last` into a map.
func ReadNotes(r fsm.Reader, p *Prefix, first, last chat.Seq, into map[chat.Seq]Note) (err error) {
	if first == last { // a point read is faster, because the store's Bloom filter rules out most missing notes
		into[first], err = ReadNote(r, p, first)
		return err
	}
	return Scan(r, NoteKey(p, first), NoteKey(p, last+1), func(k []byte, n Note) bool {
		into[LastSeq(k)] = n
		return true
	})
}

// WalkReactions encodes or decodes the reactions to a message.
func WalkReactions(c *flat.Codec, list *[]chat.Reaction) {
	for i := range flat.List(c, list, chat.ReactionKindsMax) {
		flat.Str8(c, &(*list)[i].Text)
		flat.Uint(c, &(*list)[i].Count)
	}
}

// Replied records a new reply to the message: it increments the reply count and updates the list of users who replied.
func (n *Note) Replied(by chat.UserID, ms int64) {
	n.Replies++
	n.RepliedMS, n.Repliers = ms, chat.AddReplier(n.Repliers, by)
}

// ThreadOf returns the first message of the thread that contains the message seq. The parameter `answers` is the message that
// seq replies to. If `answers` is 0, the result is seq itself.
func ThreadOf(r fsm.Reader, p *Prefix, seq, answers chat.Seq) (chat.Seq, error) {
	if answers == 0 {
		return seq, nil
	}
	n, err := ReadNote(r, p, answers)
	if n.Thread != 0 {
		return n.Thread, err
	}
	return answers, err
}

// Edited adds an edit to a message's note (the row that summarizes its edits, replies and reactions). If the note then lists
// too many edits, Edited removes one older edit from the note and returns that edit. The caller must erase that edit's text
// immediately, because deleting the message erases only the listed edits.
//
// The removed edit is the one that was superseded after the fewest entries. The intermediate steps of a streamed bot response
// are therefore dropped first. A version that a user replied to, or last saw before leaving the conversation, is kept longer.
func (n *Note) Edited(seq chat.Seq) (dropped chat.Seq) {
	n.Edits = append(n.Edits, seq)
	if len(n.Edits) <= chat.EditsKept {
		return 0
	}
	shortest := seq
	for i, edit := range n.Edits[:chat.EditsKept/2] {
		if stood := n.Edits[i+1] - edit; stood < shortest {
			dropped, shortest = edit, stood
		}
	}
	n.Edits = slices.DeleteFunc(n.Edits, func(edit chat.Seq) bool { return edit == dropped })
	return dropped
}

// RecountMax limits the replies that are reread when a reply is deleted.
const RecountMax = 256

// Reply is a message in a thread.
type Reply struct {
	Sender  chat.UserID
	TimeMS  int64
	Deleted bool
}

// Recount updates the reply count and the repliers after a reply by sender was deleted. The parameter `newest` holds the
// thread's last [RecountMax] replies, in ascending order.
func (n *Note) Recount(sender chat.UserID, newest []Reply) {
	left, whole := n.Replies-1, len(newest) < RecountMax
	n.Repliers = slices.DeleteFunc(n.Repliers, func(u chat.UserID) bool { return u == sender })
	if whole || left == 0 {
		n.Replies, n.RepliedMS, n.Repliers = 0, 0, nil
	}
	for _, r := range newest {
		if !r.Deleted {
			n.Replied(r.Sender, r.TimeMS)
		}
	}
	if !whole {
		n.Replies = left
	}
}
