package reads

import (
	"cmp"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/wire"
)

const (
	opFeed    = "feed"
	feedRetry = 5 * time.Second

	// FeedRowsMax bounds the rows of one answer.
	FeedRowsMax = 1000

	feedTitleBytesMax = 256 << 10 // of one answer to another node
)

// FeedQuery asks for the conversations of a user in one group.
type FeedQuery struct {
	User   chat.UserID
	After  uint64 // index up to which the caller knows the group: only what has changed since
	Limit  int    // 0 means the most, [FeedRowsMax]
	Before FeedPlace

	OpenOnly bool // private conversations are neither listed nor counted; from level 3 on
}

func (q *FeedQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.After)
	flat.Count(c, &q.Limit, FeedRowsMax)
	flat.Uint(c, &q.Before.TimeMS)
	flat.Str8(c, &q.Before.Conv)
	if c.More(q.OpenOnly) {
		c.Flags(&q.OpenOnly)
	}
}

// Request encodes the query.
func (q FeedQuery) Request() ([]byte, error) {
	q.Limit = min(max(q.Limit, 0), FeedRowsMax)
	return request(fsm.ReadHeader{Kind: readFeed, Level: wire.Leader}, q.walk)
}

// Decode reads the answer.
func (FeedQuery) Decode(b []byte) (Feed, error) { return decode(opFeed, b, (*Feed).walk) }

// AppendFeed appends an encoded feed to dst, for another node.
func AppendFeed(dst []byte, f *Feed) []byte {
	const typicalRowBytes = 64
	return flat.Encode(slices.Grow(dst, typicalRowBytes*len(f.Rows)), f.walk)
}

func answerFeed(dst []byte, r fsm.Reader, group uint32, req []byte) ([]byte, error) {
	var q FeedQuery
	v, ok := r.(FeedView)
	if !ok || !flat.Decode(req, q.walk) {
		return dst, fsm.ErrRead()
	}
	f, err := ReadFeed(v, group, q)
	if err != nil {
		return dst, err
	}
	room := feedTitleBytesMax
	for i := range f.Rows {
		if card := f.Rows[i].Card; card != nil {
			room -= len(card.Title)
		}
		if room < 0 {
			f.Rows, f.More = f.Rows[:i], true
			break
		}
	}
	return AppendFeed(dst, &f), nil
}

// FeedPlace is the place of a row in a feed: by its time, the newest
// first, then by the conversation. In a query it is that of the last row that the caller
// has, and zero for the first page.
type FeedPlace struct {
	TimeMS int64
	Conv   chat.ConvID
}

// Compare is negative when p comes before q.
func (p FeedPlace) Compare(q FeedPlace) int {
	if p.TimeMS != q.TimeMS {
		return cmp.Compare(q.TimeMS, p.TimeMS)
	}
	return cmp.Compare(p.Conv, q.Conv)
}

// Feed is the answer of one group.
type Feed struct {
	Index  uint64 // of the view: what changes from now on has a larger one
	Unread uint64 // messages in all conversations that are not hidden
	More   bool   // there are rows behind the last
	Rows   []FeedRow
}

func (f *Feed) walk(c *flat.Codec) {
	flat.Uint(c, &f.Index)
	flat.Uint(c, &f.Unread)
	c.Flags(&f.More)
	for i := range flat.List(c, &f.Rows, FeedRowsMax) {
		f.Rows[i].walk(c)
	}
}

// FeedRow is a conversation as one of its members sees it in his feed.
type FeedRow struct {
	Conv         chat.ConvID
	Version      uint64     // of two rows of a conversation the one with the larger is newer
	Head         chat.Seq   // the newest entry that he may see
	MsgNo        chat.MsgNo // of that entry
	TimeMS       int64      // of the newest entry that is not quiet, or of a later answer in a thread that the user follows
	Role         chat.Role  // NoRole for a former member
	Flags        rows.MarkFlags
	Read         chat.Seq
	ReadNo       chat.MsgNo
	Erased       uint64 // deleted messages and thread-only answers after ReadNo
	Delivered    chat.Seq
	MutedUntilMS int64
	Mentions     int        // that he has not read, among the newest [MentionsCounted]
	Card         *rows.Card // nil where the caller has it; shared, so not to be changed

	Attention

	Deleted bool // the conversation is gone, and the caller may still have it
}

// Attention is what a row says of threads and notifications. It is zero below level 3.
type Attention struct {
	Notify  chat.Notify
	Threads int      // that the user follows, with unread answers that show only there
	Answer  chat.Seq // the newest unread answer in a thread that the user follows
	Here    chat.Seq // the newest unread message with @here
}

func (r *FeedRow) walk(c *flat.Codec) {
	flat.Str8(c, &r.Conv)
	flat.Byte(c, &r.Role)
	flat.Byte(c, &r.Flags)
	hasCard, hasErased := r.Card != nil, r.Erased > 0
	hasPicture := hasCard && r.Card.Picture != ""
	hasAttention := r.Attention != Attention{}
	c.Flags(&hasCard, &r.Deleted, &hasErased, &hasPicture, &hasAttention)
	flat.Uint(c, &r.Version)
	flat.Uint(c, &r.Head)
	flat.Uint(c, &r.MsgNo)
	flat.Uint(c, &r.TimeMS)
	flat.Uint(c, &r.Read)
	flat.Uint(c, &r.ReadNo)
	flat.Uint(c, &r.Delivered)
	flat.Uint(c, &r.MutedUntilMS)
	flat.Count(c, &r.Mentions, MentionsCounted)
	if hasCard && r.Card == nil {
		r.Card = new(rows.Card)
	}
	if hasCard {
		r.Card.Walk(c)
	}
	if hasErased { // only at level 3, which every process has to know before the cluster gets there
		flat.Uint(c, &r.Erased)
	}
	if hasCard && hasPicture { // likewise
		flat.Str(c, &r.Card.Picture, chat.PictureVersionBytes)
	}
	if hasAttention {
		flat.Byte(c, &r.Notify)
		flat.Count(c, &r.Threads, rows.ThreadsCounted)
		flat.Uint(c, &r.Answer)
		flat.Uint(c, &r.Here)
	}
}

// Place is the place of the row.
func (r *FeedRow) Place() FeedPlace { return FeedPlace{r.TimeMS, r.Conv} }

// Unread is the number of messages that wait for the user. None wait for a former member, who cannot mark them as read.
func (r *FeedRow) Unread() uint64 {
	if r.Role == chat.NoRole || r.ReadNo >= r.MsgNo {
		return 0
	}
	return uint64(r.MsgNo-r.ReadNo) - r.Erased
}

// FeedView is a view of a group that knows the index of what it shows.
type FeedView interface {
	fsm.Reader
	Index() uint64
}

// covering is a view that knows how far behind its index the log has no command. Replicas with equal rows can differ in
// their index, because a snapshot moves it past Raft's own entries. A caller who has the higher one from another replica
// must not take this one for outdated.
type covering interface {
	Covers(index uint64) bool
}

// ReadFeed reads what has changed in the conversations of a user. While a cluster is
// upgraded the answer is busy.
func ReadFeed(v FeedView, group uint32, q FeedQuery) (Feed, error) {
	l, err := ListOf(v, group, q.User)
	if err != nil {
		return Feed{}, err
	}
	h, err := fsm.ReadHolding(v, group)
	if err != nil {
		return Feed{}, err
	}
	f := l.page(&q)
	for i := 0; h != nil && i < len(f.Rows); i++ {
		f.Rows[i].Version += h.Base // clients compare it with those from the conversation's earlier groups
	}
	f.Index = v.Index()
	if c, ok := v.(covering); ok && c.Covers(q.After) {
		f.Index = max(f.Index, q.After)
	}
	if sabotage.FeedToken() {
		f.Index++
	}
	return f, nil
}

func errNoFeeds(r fsm.Reader, group uint32) error {
	level, err := fsm.ReadLevel(r, group)
	if err != nil {
		return err
	}
	msg := "this request requires feature level 2: run `chatnode upgrade` to see how to raise the cluster's level"
	if level >= fsm.Level2 {
		msg = "the cluster is still indexing existing conversations after an upgrade: try again in a moment"
	}
	return &chat.Error{Op: opFeed, Code: chat.Busy, RetryAfter: feedRetry, Msg: msg}
}

func eachMark(r fsm.Reader, group uint32, user chat.UserID, fn func(conv []byte, mark rows.Mark)) error {
	lower := rows.MarkKey(nil, group, user, "")
	upper := append(slices.Clone(lower), 0xff) // behind every id, which is ASCII
	return rows.Scan(r, lower, upper, func(k []byte, mark rows.Mark) bool {
		fn(k[len(lower):], mark)
		return true
	})
}

// EachConversation calls fn with the conversations in a group of which a user is a member. fn must
// not keep the id.
func EachConversation(r fsm.Reader, group uint32, user chat.UserID, fn func(conv []byte)) error {
	return eachMark(r, group, user, func(conv []byte, mark rows.Mark) {
		if mark.Role != chat.NoRole {
			fn(conv)
		}
	})
}

// MentionsCounted is up to how many mentions of a user in a group are counted for his feed.
const MentionsCounted = 1000
