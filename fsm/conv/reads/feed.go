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

	// FeedRowsMax is the maximum number of rows in one response.
	FeedRowsMax = 1000

	feedTextBytesMax = 256 << 10 // total size of the titles and details in one response to another node
)

// FeedQuery asks one Raft group for the rows of a user's conversation list that are stored in that group.
type FeedQuery struct {
	User   chat.UserID
	After  uint64 // return only rows that changed after this Raft log index
	Limit  int    // 0 means the maximum, [FeedRowsMax]
	Before FeedPlace

	OpenOnly bool // omit end-to-end encrypted conversations from rows and counts; feature level 3
	Details  bool // set [FeedRow.Details] and [Feed.Blocked]; feature level 6
	Blocks   bool // set only [Feed.Blocked]; for [ReadFeed], because a request does not encode it

	// MinVersion is the version of the user's latest list index entry for this Raft group. A former leader that has not reached it must not
	// respond, because the caller's sync token will claim that change.
	MinVersion uint64

	Filter *wire.FeedFilter // nil selects all rows; feature level 7
	Resend bool             // with Filter: also return the matching rows that have not changed
}

func (q *FeedQuery) walk(c *flat.Codec) {
	flat.Str8(c, &q.User)
	flat.Uint(c, &q.After)
	flat.Count(c, &q.Limit, FeedRowsMax)
	flat.Uint(c, &q.Before.TimeMS)
	flat.Str8(c, &q.Before.Conv)
	if c.More(q.OpenOnly || q.Details || q.MinVersion != 0 || q.Filter != nil) {
		c.Flags(&q.OpenOnly, &q.Details)
	}
	if c.More(q.MinVersion != 0 || q.Filter != nil) {
		flat.Uint(c, &q.MinVersion)
	}
	if c.More(q.Filter != nil) {
		if q.Filter == nil {
			q.Filter = new(wire.FeedFilter)
		}
		c.Flags(&q.Resend)
		walkFilter(q.Filter, c)
	}
}

// Request encodes the query.
func (q FeedQuery) Request() ([]byte, error) {
	q.Limit = min(max(q.Limit, 0), FeedRowsMax)
	return request(fsm.ReadHeader{Kind: fsm.QueryFeed, Level: wire.Leader}, q.walk)
}

// Decode decodes the response.
func (FeedQuery) Decode(b []byte) (Feed, error) { return decode(opFeed, b, (*Feed).walk) }

// AppendFeed appends an encoded feed to dst, for sending to another node.
func AppendFeed(dst []byte, f *Feed) []byte {
	const typicalRowBytes, detailsNumberBytes = 64, 24
	size := typicalRowBytes * len(f.Rows)
	for i := 0; i < len(f.Rows) && f.Rows[i].Details != nil; i++ {
		size += detailsNumberBytes + f.Rows[i].Details.Bytes()
	}
	return flat.Encode(slices.Grow(dst, size), f.walk)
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
	room := feedTextBytesMax
	for i := range f.Rows {
		if card := f.Rows[i].Card; card != nil {
			room -= len(card.Title)
		}
		if details := f.Rows[i].Details; details != nil {
			room -= details.Bytes()
		}
		if room -= callBytes(f.Rows[i].Call); room < 0 {
			f.Rows, f.More = f.Rows[:i], true
			break
		}
	}
	return AppendFeed(dst, &f), nil
}

// FeedPlace is the sort position of a row in a conversation list, which is ordered by descending time and then by
// conversation ID. In a query, it is the position of the last row of the previous page, or zero for the first page.
type FeedPlace struct {
	TimeMS int64
	Conv   chat.ConvID
}

// Compare returns a negative number if p sorts before q, a positive number if it sorts after q, and 0 if they are
// equal.
func (p FeedPlace) Compare(q FeedPlace) int {
	if p.TimeMS != q.TimeMS {
		return cmp.Compare(q.TimeMS, p.TimeMS)
	}
	return cmp.Compare(p.Conv, q.Conv)
}

// Feed is one Raft group's response to a [FeedQuery].
type Feed struct {
	Index  uint64 // Raft log index of the view; later changes have higher indexes
	Unread uint64 // total unread messages in all conversations that are not hidden
	More   bool   // more rows follow the last one
	Rows   []FeedRow

	Blocked []chat.UserID // the users whom the user has blocked in this Raft group; shared, so it must not be modified
}

func (f *Feed) walk(c *flat.Codec) {
	flat.Uint(c, &f.Index)
	flat.Uint(c, &f.Unread)
	c.Flags(&f.More)
	for i := range flat.List(c, &f.Rows, FeedRowsMax) {
		f.Rows[i].walk(c)
	}
	hasDetails := len(f.Rows) > 0 && f.Rows[0].Details != nil
	if !c.More(hasDetails || len(f.Blocked) > 0) { // only in the response to a query with Details
		return
	}
	flat.Str8s(c, &f.Blocked, BlockedMax)
	if !hasDetails {
		decoded := make([]RowDetails, len(f.Rows))
		for i := range f.Rows {
			f.Rows[i].Details = &decoded[i]
		}
	}
	anyWhole := false
	for i := range f.Rows {
		f.Rows[i].Details.walk(c, f.Rows[i].Card != nil)
		anyWhole = anyWhole || f.Rows[i].Details.isWhole()
	}
	if c.More(anyWhole) { // feature level 9
		for i := range f.Rows {
			f.Rows[i].Details.walkWhole(c)
		}
	}
}

// FeedRow is one conversation in a user's conversation list.
type FeedRow struct {
	Conv         chat.ConvID
	Version      uint64     // increases with every change of the row
	Head         chat.Seq   // the latest entry that the user may see
	MsgNo        chat.MsgNo // the message number of that entry
	TimeMS       int64      // time of the latest entry that is shown in the timeline, or of a later reply in a followed thread
	Role         chat.Role  // NoRole for a former member
	Flags        rows.MarkFlags
	Read         chat.Seq
	ReadNo       chat.MsgNo
	Erased       uint64 // number of deleted messages, thread-only replies and the user's own messages after ReadNo
	Delivered    chat.Seq
	MutedUntilMS int64
	Mentions     int        // unread mentions, among the user's latest [MentionsCounted]
	Card         *rows.Card // nil if the caller already has it; shared, so it must not be modified

	Details *RowDetails // nil unless the query asked for it

	Attention

	// These fields require feature level 9.
	Reacted chat.Seq // the latest unread reaction to one of the user's messages
	Replies int      // followed threads with unread replies that neither Threads nor Mentions counts
	Seen    rows.SeenMessages
	Call    *chat.Call // shared, so it must not be modified

	Deleted  bool // the conversation was deleted, and the caller should remove it
	Excluded bool // the row does not match [FeedQuery.Filter], and has only its ID, version, time and role

	// ChannelArchived is set for the members of an archived channel. The row then has the flag [rows.Hidden], which released clients
	// know, and nothing unread. The stored read state is unchanged.
	ChannelArchived bool
}

// Attention holds the fields of a [FeedRow] about threads and notifications. All its fields are zero below feature level 3.
type Attention struct {
	Notify  chat.Notify
	Threads int      // number of followed threads with unread thread-only replies
	Answer  chat.Seq // the latest unread reply in a followed thread
	Here    chat.Seq // the newest unread message with @here
}

func (r *FeedRow) walk(c *flat.Codec) {
	flat.Str8(c, &r.Conv)
	flat.Byte(c, &r.Role)
	flat.Byte(c, &r.Flags)
	hasCard, hasErased := r.Card != nil, r.Erased > 0
	hasPicture := hasCard && r.Card.Picture != ""
	hasAttention := r.Attention != Attention{}
	hasUnseen := r.Reacted != 0 || r.Replies != 0 || r.Seen != ""
	hasLevel9 := hasUnseen || r.Call != nil
	c.Flags(&hasCard, &r.Deleted, &hasErased, &hasPicture, &hasAttention, &r.ChannelArchived, &r.Excluded, &hasLevel9)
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
	if hasErased { // set only at feature level 3, when every process can decode it
		flat.Uint(c, &r.Erased)
	}
	if hasCard && hasPicture { // also set only at feature level 3
		flat.Str(c, &r.Card.Picture, chat.PictureVersionBytes)
	}
	if hasAttention {
		flat.Byte(c, &r.Notify)
		flat.Count(c, &r.Threads, rows.ThreadsCounted)
		flat.Uint(c, &r.Answer)
		flat.Uint(c, &r.Here)
	}
	if hasLevel9 {
		flat.Uint(c, &r.Reacted)
		flat.Count(c, &r.Replies, rows.ThreadsCounted)
		r.Seen.Walk(c)
		walkListedCall(c, &r.Call)
	}
}

// Progress returns what the user has seen of the conversation.
func (r *FeedRow) Progress() rows.Progress { return rows.Progress{Read: r.Read, Seen: r.Seen} }

// Place returns the sort position of the row.
func (r *FeedRow) Place() FeedPlace { return FeedPlace{r.TimeMS, r.Conv} }

// Unread returns the number of unread messages. It is 0 for a former member, who could not mark them as read, and in an archived channel.
func (r *FeedRow) Unread() uint64 {
	if r.Role == chat.NoRole || r.ChannelArchived || r.ReadNo >= r.MsgNo {
		return 0
	}
	return uint64(r.MsgNo-r.ReadNo) - r.Erased
}

// FeedView is a view of a Raft group that reports the log index of its state.
type FeedView interface {
	fsm.Reader
	Index() uint64
}

// covering is a view that can tell whether the Raft log has no commands between the view's index and a higher one. Replicas
// with the same rows can have different indexes, because installing a snapshot also advances the index past Raft's internal log
// entries, which contain no commands. A caller that got the higher index from another replica must not conclude that this
// replica is stale.
type covering interface {
	Covers(index uint64) bool
}

// ReadFeed returns the rows of a user's conversation list that have changed in this Raft group. It fails with the error code
// `busy` until the upgrade to feature level 2 and its backfill are complete.
func ReadFeed(v FeedView, group uint32, q FeedQuery) (Feed, error) {
	l, err := ListOf(v, group, q.User)
	if err != nil {
		return Feed{}, err
	}
	h, err := fsm.ReadHolding(v, group)
	if err != nil {
		return Feed{}, err
	}
	if h.Version(v.Index()) < q.MinVersion {
		return Feed{}, chat.E(opFeed, chat.Unavailable, "this replica is behind the list index", nil)
	}
	var f Feed
	if q.Filter == nil {
		f = l.page(&q)
	} else if f, err = l.filteredPage(v, &q); err != nil {
		return Feed{}, err
	}
	if err := omitRepliesBelowLevel9(v, group, f.Rows); err != nil {
		return Feed{}, err
	}
	if q.Details || q.Blocks {
		f.Blocked = l.blocked
	}
	if q.Details {
		if err := AddDetails(v, group, q.User, f.Rows); err != nil {
			return Feed{}, err
		}
	}
	for i := 0; h != nil && i < len(f.Rows); i++ {
		f.Rows[i].Version += h.Base // keep versions increasing for clients after the conversation has moved between groups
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

// omitRepliesBelowLevel9 clears [FeedRow.Replies] while the cluster may have a process that cannot decode it.
func omitRepliesBelowLevel9(r fsm.Reader, group uint32, list []FeedRow) error {
	if !slices.ContainsFunc(list, func(row FeedRow) bool { return row.Replies > 0 }) {
		return nil
	}
	level, err := fsm.ReadLevel(r, group)
	if err != nil || level >= fsm.Level9 {
		return err
	}
	for i := range list {
		list[i].Replies = 0
	}
	return nil
}

func errNoFeeds(r fsm.Reader, group uint32) error {
	level, err := fsm.ReadLevel(r, group)
	if err != nil {
		return err
	}
	msg := fsm.Level2.RequiredBy("this request")
	if level >= fsm.Level2 {
		msg = "the cluster is still indexing existing conversations after an upgrade: try again in a moment"
	}
	return &chat.Error{Op: opFeed, Code: chat.Busy, RetryAfter: feedRetry, Msg: msg}
}

func eachMark(r fsm.Reader, group uint32, user chat.UserID, fn func(conv []byte, mark rows.Mark)) error {
	return eachMarkWith(r, group, user, "", fn)
}

// eachMarkWith visits a user's read state rows for the conversations whose IDs have a prefix.
func eachMarkWith(r fsm.Reader, group uint32, user chat.UserID, prefix string, fn func(conv []byte, mark rows.Mark)) error {
	lower := rows.MarkKey(nil, group, user, prefix)
	upper := append(slices.Clone(lower), 0xff) // sorts after every ID, because IDs are ASCII
	return r.Scan(lower, upper, false, func(k, val []byte) (bool, error) {
		var mark rows.Mark // rows.Scan would allocate it on the heap
		if err := rows.Decode(k, val, &mark); err != nil {
			return false, err
		}
		fn(k[len(lower)-len(prefix):], mark)
		return true, nil
	})
}

// EachConversation calls fn for each of the user's current conversations in one Raft group. fn must not retain the ID.
func EachConversation(r fsm.Reader, group uint32, user chat.UserID, fn func(conv []byte)) error {
	return eachMark(r, group, user, func(conv []byte, mark rows.Mark) {
		if mark.Role != chat.NoRole {
			fn(conv)
		}
	})
}

// MentionsCounted is the maximum number of a user's mentions in one Raft group that the conversation list counts.
const MentionsCounted = 1000
