package fsmtest

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// markSeen applies a [conv.MarkSeen]. The generator stays below the limit.
func (m *Model) markSeen(c conv.MarkSeen) fsm.Result {
	in := m.Convs[c.Conv]
	switch {
	case in == nil:
		return refuse(chat.NotFound)
	case !in.Standings()[c.User].member():
		return refuse(in.membersOnly())
	case in.message(c.User, c.Target) == nil:
		return refuse(chat.Invalid)
	}
	in.Marks[c.User].Seen = append(in.Marks[c.User].Seen, c.Target)
	return fsm.Result{}
}

func (m *Mark) unseen(seq chat.Seq) bool { return seq > m.Read && !slices.Contains(m.Seen, seq) }

func (m *Mark) seenMessages() (set rows.SeenMessages) {
	for _, seq := range m.Seen {
		if seq > m.Read {
			set = set.With(seq)
		}
	}
	return set
}

// countReplies returns the number of followed threads whose unread replies all appear in the main timeline, and are not all mentions.
func (c *Conversation) countReplies(id chat.ConvID, u chat.UserID, mentions []rows.Mention) int {
	threads, threadOnly := map[chat.Seq]bool{}, map[chat.Seq]bool{}
	for _, e := range c.UnreadAnswers(u) {
		isMention := slices.ContainsFunc(mentions, func(m rows.Mention) bool { return m.Conv == id && m.Seq == e.Seq })
		if e.ThreadOnly {
			threadOnly[c.Thread(e.Seq)] = true
		} else if !isMention && e.Structure().Everyone != chat.EveryoneAll {
			threads[c.Thread(e.Seq)] = true
		}
	}
	for thread := range threadOnly {
		delete(threads, thread)
	}
	return len(threads)
}
