package fsmtest

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Mark is the model's read position and personal settings of one user in one conversation.
type Mark struct {
	Read, Delivered chat.Seq
	Flags           rows.MarkFlags
	MutedUntilMS    int64
	Notify          chat.Notify
	LiftedMS        int64
	Reacted         map[chat.Seq]chat.Seq // the latest unread reaction to each of the user's messages
	Seen            []chat.Seq
}

// entryAdded updates the read positions for a new entry. The sender of a message and a new member have read everything.
func (c *Conversation) entryAdded(e chat.Entry) {
	if c.Marks == nil {
		c.Marks = map[chat.UserID]*Mark{}
	}
	if e.Type == chat.React {
		c.tellAuthor(e)
	}
	for _, ch := range e.Body.Changes {
		if c.Marks[ch.User] == nil {
			c.Marks[ch.User] = &Mark{}
		}
		if e.Type == chat.MemberAdded {
			c.Marks[ch.User].readTo(e.Seq)
			c.Marks[ch.User].Flags &^= rows.Mentioned
			c.readThreads(ch.User, 0, e.Seq)
		}
	}
	if e.Device == chat.ImportDevice && !c.Standings()[e.Sender].member() {
		return
	}
	own := c.Marks[e.Sender]
	if own == nil || e.Device == chat.WebhookDevice || c.rights.App && !c.Standings()[e.Sender].member() { // only members have a read position
		own = &Mark{}
	}
	if e.Device == chat.ImportDevice && !c.importing {
		if e.Type == chat.Message {
			own.Flags |= rows.Wrote
		}
		return
	}
	if e.ThreadOnly {
		own.Flags |= rows.Wrote
		own.LiftedMS = e.TimeMS
		return
	}
	if e.Type == chat.Message || e.Type == chat.Created {
		own.readTo(e.Seq)
	}
	if e.Type == chat.Message {
		own.Flags = own.Flags&^rows.Mentioned | rows.Wrote
	}
	if e.Structure().Mentions == nil || e.Type == chat.Edit && uncounted(c.Entries[e.Target-1]) {
		return
	}
	for u, s := range c.Standings() {
		if s.Role != chat.NoRole && u != e.Sender && slices.Contains(e.Structure().Mentions, u) && (e.Type == chat.Message || c.Marks[u].Read < e.Target) {
			c.Marks[u].Flags |= rows.Mentioned
		}
	}
}

// Raise raises the model to feature level 2. The members of existing conversations then count as having read everything, and
// have the default settings.
func (m *Model) Raise() {
	m.level = fsm.Level2
	for _, c := range m.Convs {
		c.Marks = map[chat.UserID]*Mark{}
		head := c.Entries[len(c.Entries)-1]
		for u, s := range c.Standings() {
			if s.Role == chat.NoRole {
				continue
			}
			c.Marks[u] = &Mark{}
			if head.MsgNo > 0 || u == c.Entries[0].Sender {
				c.Marks[u].readTo(head.Seq)
			}
		}
	}
}

func (m *Mark) readTo(seq chat.Seq) {
	if seq <= m.Read {
		return
	}
	m.Read, m.Flags = seq, m.Flags&^rows.Unread
	if m.Flags&rows.Private == 0 {
		m.Delivered = max(m.Delivered, seq)
	}
}

func (m *Model) marks(c conv.Marks) fsm.Result {
	for _, i := range c.Items {
		in := m.Convs[i.Conv]
		if in == nil || !in.Standings()[i.User].member() {
			continue
		}
		head, mark := chat.Seq(len(in.Entries)), in.Marks[i.User]
		if read := min(i.Read, head); read > mark.Read {
			mark.Flags &^= rows.Private
			if i.Private {
				mark.Flags |= rows.Private
			}
			mark.readTo(read)
			if in.Entries[read-1].MsgNo == in.Entries[head-1].MsgNo {
				mark.Flags &^= rows.Mentioned
			}
		}
		if m.level >= fsm.Level3 && i.Private && min(i.Delivered, head) > mark.Delivered {
			mark.Flags |= rows.Private
		}
		if m.level >= fsm.Level3 && i.Read > 0 && in.Entries[min(i.Read, head)-1].MsgNo == in.Entries[mark.Read-1].MsgNo {
			mark.Flags &^= rows.Unread
		}
		mark.Delivered = max(mark.Delivered, min(i.Delivered, head))
	}
	return fsm.Result{}
}

func (m *Model) setMark(ms int64, salt chat.Salt, c conv.SetMark, notify *chat.Notify) fsm.Result {
	const own = rows.Pinned | rows.Archived | rows.Unread | rows.Hidden | rows.Blocks
	direct := len(c.Conv) > 2 && c.Conv[:2] == "d~"
	if c.Mask&^own != 0 || c.Flags&^c.Mask != 0 || c.MutedUntilMS != 0 && !c.Mute || c.Mask&rows.Blocks != 0 && !direct {
		return refuse(chat.Invalid)
	}
	if c.Flags&(rows.Blocks|rows.Unread) != 0 && m.saved(c.Conv, c.User) {
		return refuse(chat.Invalid)
	}
	if m.Convs[c.Conv] == nil {
		all := slices.Concat(users, ProviderUsers)
		at := slices.IndexFunc(all, func(u chat.UserID) bool { return chat.DirectID(c.User, u) == c.Conv })
		switch {
		case !direct || c.Flags&rows.Blocks == 0 && notify == nil && (c.MutedUntilMS == 0 || m.level < fsm.Level3):
			return refuse(chat.NotFound)
		case c.Conv == chat.DirectID(c.User, c.User) && !m.saved(c.Conv, c.User):
			return refuse(chat.Invalid)
		case at < 0:
			return refuse(chat.NotFound)
		}
		m.Convs[c.Conv] = &Conversation{}
		m.Convs[c.Conv].add(ms, salt, chat.Entry{
			Conv: c.Conv, Sender: c.User, Device: c.Device, Type: chat.Created, Body: directBody(c.User, all[at]),
		})
	}
	mark := m.Convs[c.Conv].Marks[c.User]
	if mark == nil {
		return refuse(chat.NotFound)
	}
	mark.Flags = mark.Flags&^c.Mask | c.Flags
	if c.Mute {
		mark.MutedUntilMS = c.MutedUntilMS
	}
	if notify != nil {
		mark.Notify = *notify
	}
	return fsm.Result{}
}

// blocked reports whether the other user of a direct conversation has blocked the sender.
func (c *Conversation) blocked(sender chat.UserID) bool {
	for u, mark := range c.Marks {
		if u != sender && mark.Flags&rows.Blocks != 0 && !c.rights.App {
			return true
		}
	}
	return false
}

// Feed returns a user's expected conversation list, without versions.
func (m *Model) Feed(u chat.UserID) (feed []reads.FeedRow) {
	mentions := m.Mentions(u)
	for id, c := range m.Convs {
		s, mark := c.Standings()[u], c.Marks[u]
		if s == nil || mark == nil {
			continue
		}
		head, card := c.Entries[len(c.Entries)-1], &rows.Card{Kind: c.Entries[0].Body.Kind, Title: c.Shown().Title}
		if s.Role == chat.NoRole {
			head = c.Entries[s.Seq-1]
			card.Title = (&Conversation{Entries: c.Entries[:s.Seq]}).Shown().Title
		} else {
			for _, other := range c.Standings() {
				if other.Role != chat.NoRole {
					card.Members++
				}
			}
		}
		row := reads.FeedRow{
			Conv: id, Head: head.Seq, MsgNo: head.MsgNo, TimeMS: head.TimeMS, Role: s.Role, Flags: mark.Flags,
			Read: mark.Read, Delivered: mark.Delivered, MutedUntilMS: mark.MutedUntilMS, Card: card,
		}
		for _, e := range mentions {
			unseen := e.Conv == id && mark.unseen(e.Seq) && s.member()
			if unseen && !uncounted(c.Entries[e.Seq-1]) && c.Entries[e.Seq-1].Structure().Everyone != chat.EveryoneAll {
				row.Mentions++
			}
		}
		if mark.Read > 0 {
			row.ReadNo = c.Entries[mark.Read-1].MsgNo
		}
		if c.Trimmed > 0 && s.Role != chat.NoRole {
			row.ReadNo = max(row.ReadNo, c.Entries[c.Trimmed-1].MsgNo)
		}
		for _, e := range c.Entries[:head.Seq] {
			if e.Type == chat.Message && uncounted(e) && s.member() && e.MsgNo > row.ReadNo {
				row.Erased++
			}
			switch {
			case e.ThreadOnly:
			case e.Seq <= c.level2, e.Type == chat.Message, e.Target <= 1:
				row.TimeMS = e.TimeMS
			case e.Type == chat.Redact && s.member() && c.Entries[e.Target-1].MsgNo > row.ReadNo && !uncounted(c.Entries[e.Target-1]):
				row.Erased++
			}
		}
		row.Notify = mark.Notify
		if s.member() {
			c.attend(&row, u)
			row.Reacted, row.Seen = mark.latestReaction(), mark.seenMessages()
		}
		if s.member() && !c.archived() && m.level >= fsm.Level9 {
			row.Replies = c.countReplies(id, u, mentions)
		}
		if s.member() && c.archived() {
			row.ChannelArchived, row.Flags = true, row.Flags&^rows.Unread|rows.Hidden
			row.Mentions, row.Threads, row.Answer, row.Here = 0, 0, 0, 0
		}
		if c.Entries[0].Body.Kind != chat.Direct || head.MsgNo > 0 || mark.Read > 0 {
			feed = append(feed, row)
		}
	}
	slices.SortFunc(feed, func(a, b reads.FeedRow) int { return a.Place().Compare(b.Place()) })
	return feed
}

// Mentions returns the messages that mention a user and have not been erased, latest first.
func (m *Model) Mentions(u chat.UserID) (list []rows.Mention) {
	for _, all := range []map[chat.ConvID]*Conversation{m.Convs, m.Deleted} {
		for id, c := range all {
			for _, e := range c.Entries {
				if e.Type != chat.Message || e.Sender == u || e.Erased() {
					continue
				}
				by := c.mentioning(e)
				if slices.Contains(by.Structure().Mentions, u) && (&Conversation{Entries: c.Entries[:by.Seq]}).Standings()[u].member() {
					list = append(list, rows.Mention{TimeMS: e.TimeMS, Conv: id, Seq: e.Seq})
				}
			}
		}
	}
	slices.SortFunc(list, func(a, b rows.Mention) int {
		return cmp.Or(cmp.Compare(b.TimeMS, a.TimeMS), cmp.Compare(a.Conv, b.Conv), cmp.Compare(b.Seq, a.Seq))
	})
	return list
}
