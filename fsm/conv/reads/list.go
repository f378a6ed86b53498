package reads

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
)

// List holds all conversations of a user in one Raft group. It is immutable and safe for concurrent use.
type List struct {
	group uint32
	user  chat.UserID
	items []*Listed // in the order of the conversation list

	unread    uint64
	sealed    uint64                     // the unread messages that are in end-to-end encrypted conversations
	version   uint64                     // the highest version of any item
	textBytes int                        // total size of the IDs, titles and calls
	mentions  map[chat.ConvID][]chat.Seq // nil if no read state has the Mentioned flag
	blocked   []chat.UserID              // as from [ReadBlocked], in ascending order
}

// Listed is one conversation in a [List]. The fields Card, Mentions and Replies of its FeedRow stay empty until a page of the
// list is built.
type Listed struct {
	FeedRow
	At Place

	card      rows.Card
	cardIndex uint64
	mentioned bool
	active    bool           // for the list index; a cached list may lack it
	behind    bool           // the user has unread replies in a followed thread
	liftedMS  int64          // see [rows.Mark]
	answerMS  int64          // time of the latest thread-only reply
	called    bool           // the conversation has a message with @all
	calls     []rows.Mention // the unread messages with @all
	own       rows.OwnMessages
	replies   [][]chat.Seq // the unread replies of the followed threads that Threads does not count
}

// Title returns the conversation's title, as far as the user may know it.
func (c *Listed) Title() string { return c.card.Title }

// ListCache is a view of the store that can return a user's conversation list from a cache, without reading all its rows.
type ListCache interface {
	List(group uint32, user chat.UserID) (*List, error)
}

// ListOf returns a user's conversation list from the cache if r is a [ListCache], and otherwise calls [ReadList].
func ListOf(r fsm.Reader, group uint32, user chat.UserID) (*List, error) {
	if c, ok := r.(ListCache); ok {
		return c.List(group, user)
	}
	return ReadList(r, group, user)
}

// ReadList builds a user's conversation list from the user's read state rows ([rows.Mark]) and each conversation's shared list
// data ([rows.Head]).
func ReadList(r fsm.Reader, group uint32, user chat.UserID) (*List, error) {
	has, err := rows.HasFeeds(r, group)
	if err != nil {
		return nil, err
	}
	if !has {
		return nil, errNoFeeds(r, group)
	}
	return ScanList(r, group, user)
}

// ScanList is like [ReadList] for a caller that knows that [rows.HasFeeds] is true.
func ScanList(r fsm.Reader, group uint32, user chat.UserID) (*List, error) {
	l := &List{group: group, user: user}
	err := eachMark(r, group, user, func(conv []byte, k rows.Mark) { l.items = append(l.items, listedOf(chat.ConvID(conv), &k)) })
	if err != nil {
		return nil, err
	}
	if err := readHeads(r, group, user, l.items); err != nil {
		return nil, err
	}
	return l, l.summarize(r)
}

// listedOf builds a list item from a read state row. For a former member, the read state row supplies nearly all of the item's
// data, because the item must not reveal activity after the member left.
func listedOf(conv chat.ConvID, k *rows.Mark) *Listed {
	return &Listed{
		FeedRow: FeedRow{
			Conv: conv, Version: k.Index, Head: k.Left.Seq, MsgNo: k.Left.MsgNo, TimeMS: k.Left.TimeMS, Role: k.Role, Flags: k.Flags,
			Read: k.Read, ReadNo: k.ReadNo, Delivered: k.Delivered, MutedUntilMS: k.MutedUntil, Deleted: k.OfDeleted(),
			Attention: Attention{Notify: k.Notify}, Reacted: k.Reacted.Latest(), Seen: k.Seen,
		},
		At: PlaceOf(conv), card: rows.Card{Title: k.Title}, cardIndex: k.Index, mentioned: k.Flags&rows.Mentioned != 0,
		behind: k.Behind, liftedMS: k.LiftedMS, own: k.Own,
	}
}

// readHeads completes the items of a conversation list with each conversation's shared data ([rows.Head]), and sorts them into
// list order.
func readHeads(r fsm.Reader, group uint32, user chat.UserID, items []*Listed) error {
	if len(items) == 0 {
		return nil
	}
	// Read in key order, so that each conversation's [rows.Head] row is in or near the block that the store has just loaded.
	slices.SortFunc(items, func(a, b *Listed) int { return bytes.Compare(a.At[:], b.At[:]) })
	p, key := rows.PrefixAt(group, new(Place)[:]), make([]byte, 0, rows.PrefixBytes+1)
	for _, c := range items {
		copy(p[fsm.GroupBytes+1:], c.At[:])
		if c.Deleted {
			continue
		}
		var h rows.Head
		if ok, err := rows.Get(r, p.HeadKey(key), &h); !ok {
			return cmp.Or(err, rows.Corrupt(opFeed, "a conversation has a read state row but no head row"))
		}
		if err := c.addHead(r, p, user, &h); err != nil {
			return err
		}
	}
	slices.SortFunc(items, func(a, b *Listed) int { return a.Place().Compare(b.Place()) })
	return nil
}

func (c *Listed) addHead(r fsm.Reader, p *rows.Prefix, user chat.UserID, h *rows.Head) (err error) {
	switch {
	case h.Card.Kind == 0:
		c.FeedRow = FeedRow{Conv: c.Conv, Version: h.CardIndex, TimeMS: h.Newest.TimeMS, Deleted: true}
	case c.Role == chat.NoRole && !sabotage.NoAccess():
		c.card.Kind, c.Reacted, c.Seen = h.Card.Kind, 0, ""
	default:
		c.Version, c.ReadNo = max(c.Version, h.Index), max(c.ReadNo, h.Trimmed)
		c.Head, c.MsgNo, c.TimeMS = h.Newest.Seq, h.Newest.MsgNo, cmp.Or(h.Annotated.ListedMS, h.Newest.TimeMS)
		c.card, c.cardIndex, c.active = h.Card, h.CardIndex, h.Awake || h.Card.Members > rows.DormantMembersMax
		if max(h.Annotated.Deleted, h.Annotated.Answer) > c.Read {
			c.Erased, err = rows.CountDeleted(r, p, c.ReadNo)
		}
		err = cmp.Or(err, c.addAttention(r, p, user, h))
		if err == nil && c.own != "" {
			err = c.omitOwn(r, p, user)
		}
		if err == nil && h.InCall {
			err = c.addCall(r, p)
		}
		if h.Archived {
			c.ChannelArchived, c.Flags, c.Attention = true, c.Flags&^rows.Unread|rows.Hidden, Attention{Notify: c.Notify}
			c.replies = nil
		}
	}
	return err
}

// addAttention adds the member's unread @all and @here messages and unread thread replies to an item of the member's
// conversation list. For most conversations, addAttention does not have to read any additional rows.
func (c *Listed) addAttention(r fsm.Reader, p *rows.Prefix, user chat.UserID, h *rows.Head) (err error) {
	c.TimeMS, c.answerMS, c.called = max(c.TimeMS, c.liftedMS), h.Annotated.AnswerMS, h.Called.All != 0
	if h.Called.Here > c.Read {
		c.Here = h.Called.Here
	}
	if h.Called.All > c.Read {
		c.calls, err = rows.ReadCalls(r, p, c.Conv, c.Read+1, h.Called.All, rows.CallsCounted)
	}
	if err != nil || !c.behind {
		return err
	}
	u, err := readAnswers(r, p, user, c.Progress())
	c.Threads, c.Answer, c.TimeMS = u.threads, u.last.Seq, max(c.TimeMS, u.liftedMS)
	c.replies = u.inTimeline
	return err
}

// omitOwn excludes the messages that the member has sent after their read position from the unread messages and mentions.
func (c *Listed) omitOwn(r fsm.Reader, p *rows.Prefix, user chat.UserID) error {
	own, err := c.own.After(c.ReadNo).CountUndeleted(r, p)
	c.Erased += own
	isOwn := func(seq chat.Seq) bool {
		e, readErr := rows.ReadEntry(r, p, seq)
		err = cmp.Or(err, readErr)
		return string(e.Sender) == string(user)
	}
	c.calls = slices.DeleteFunc(c.calls, func(call rows.Mention) bool { return isOwn(call.Seq) })
	if c.Here != 0 && isOwn(c.Here) {
		c.Here = 0
	}
	return err
}

// summarize computes the totals of a user's conversation list, and reads the user's mentions if they are needed and not loaded
// yet.
func (l *List) summarize(r fsm.Reader) error {
	mentioned := false
	for _, c := range l.items {
		if c.Flags&rows.Hidden == 0 {
			l.unread += c.Unread()
			if chat.IsPrivate(c.Conv) {
				l.sealed += c.Unread()
			}
		}
		l.version = max(l.version, c.Version)
		l.textBytes += len(c.Conv) + len(c.card.Title) + callBytes(c.Call)
		mentioned = mentioned || c.mentioned
		if c.Flags&rows.Blocks != 0 && !chat.IsPrivate(c.Conv) {
			l.blocked = append(l.blocked, rows.PeerOf(c.Conv, l.user))
		}
	}
	slices.Sort(l.blocked)
	l.blocked = l.blocked[:min(len(l.blocked), BlockedMax)]
	if !mentioned {
		l.mentions = nil
	}
	if !mentioned || l.mentions != nil {
		return nil
	}
	newest, err := rows.ReadCountedMentions(r, l.group, l.user, MentionsCounted)
	l.mentions = make(map[chat.ConvID][]chat.Seq)
	for _, m := range newest {
		l.mentions[m.Conv] = append(l.mentions[m.Conv], m.Seq)
	}
	return err
}

// Len returns the number of conversations.
func (l *List) Len() int { return len(l.items) }

// Items returns the conversations in the order used for search, most recently active first. Every thread-only reply counts as
// activity for this order and for TimeMS, which is not the case in the list that clients display. The caller must not modify
// the items.
func (l *List) Items() []*Listed {
	answered := func(c *Listed) bool { return c.answerMS > c.TimeMS }
	if !slices.ContainsFunc(l.items, answered) {
		return l.items
	}
	items := slices.Clone(l.items)
	for i, c := range items {
		if answered(c) {
			items[i] = new(*c)
			items[i].TimeMS = c.answerMS
		}
	}
	slices.SortFunc(items, func(a, b *Listed) int { return a.Place().Compare(b.Place()) })
	return items
}

// longList is the minimum number of conversations in a long [List]. In a cluster with eight Raft groups, this length
// corresponds to a user with about 500 conversations in total.
const longList = 64

// Long reports whether the list is long enough to justify more memory for faster access.
func (l *List) Long() bool { return len(l.items) >= longList }

// NewAfter reports whether the conversation must be sent to a client that has synchronized this Raft group up to the
// given log index.
func (c *Listed) NewAfter(index uint64) bool {
	switch {
	case c.Version <= index:
		return false
	case c.Deleted:
		return index > 0
	}
	// Until a direct conversation has its first message, only its creator sees it.
	return c.MsgNo != 0 || c.Read != 0 || !rows.IsDirect(c.Conv)
}

// seek returns the number of items that sort at or before the list position p.
func seek(items []*Listed, p FeedPlace) int {
	n, found := slices.BinarySearchFunc(items, p, func(c *Listed, p FeedPlace) int { return c.Place().Compare(p) })
	if found {
		n++
	}
	return n
}

// beginPage returns a response without rows, and the items from which to select them.
func (l *List) beginPage(q *FeedQuery) (Feed, []*Listed) {
	f := Feed{Unread: l.unread}
	if q.OpenOnly {
		f.Unread -= l.sealed
	}
	if !q.Resend && q.After >= l.version {
		return f, nil
	}
	if q.Before != (FeedPlace{}) {
		return f, l.items[seek(l.items, q.Before):]
	}
	return f, l.items
}

func (l *List) page(q *FeedQuery) Feed {
	f, items := l.beginPage(q)
	limit := bounded(q.Limit, FeedRowsMax)
	picked := make([]*Listed, 0, 64)
	for _, c := range items {
		if !c.NewAfter(q.After) || q.OpenOnly && chat.IsPrivate(c.Conv) {
			continue
		}
		if len(picked) == limit {
			f.More = true
			break
		}
		picked = append(picked, c)
	}
	f.Rows = slices.Grow(f.Rows, len(picked))
	for _, c := range picked {
		f.Rows = append(f.Rows, l.row(c, q.After))
	}
	return f
}

func (l *List) row(c *Listed, after uint64) FeedRow {
	row := c.FeedRow
	mayBeNew := c.card.Kind == chat.Direct // it can be older than its first message, until which it is hidden
	if needsCard := mayBeNew || c.cardIndex > after; needsCard && !c.Deleted {
		row.Card = &c.card
	}
	l.eachUnreadMention(c, func(chat.Seq) { row.Mentions++ })
	for _, replies := range c.replies {
		if slices.ContainsFunc(replies, func(seq chat.Seq) bool { return !l.isMention(c, seq) }) {
			row.Replies++
		}
	}
	return row
}

// isMention reports whether [FeedRow.Mentions] counts an unseen message.
func (l *List) isMention(c *Listed, seq chat.Seq) bool {
	return slices.Contains(l.mentions[c.Conv], seq) || slices.ContainsFunc(c.calls, func(call rows.Mention) bool { return call.Seq == seq })
}

// eachUnreadMention calls fn for each message that [FeedRow.Mentions] counts.
func (l *List) eachUnreadMention(c *Listed, fn func(chat.Seq)) {
	if c.ChannelArchived {
		return
	}
	count := 0
	for _, seq := range l.mentions[c.Conv] {
		if c.Progress().Unseen(seq) && c.Role != chat.NoRole {
			count++
			fn(seq)
		}
	}
	for _, call := range c.calls {
		if count < MentionsCounted && !c.Seen.Has(call.Seq) && !slices.Contains(l.mentions[c.Conv], call.Seq) {
			count++
			fn(call.Seq)
		}
	}
}
