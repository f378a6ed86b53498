package search

import (
	"encoding/base64"
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// threadsOption marks a search request as a [ThreadsQuery], like [timeOption].
const threadsOption = 2

// ThreadsQuery asks a Raft group for the threads that a user follows.
type ThreadsQuery struct {
	User  chat.UserID
	After ThreadCursor
	Limit int
}

// Threads is a Raft group's response to a [ThreadsQuery].
type Threads struct {
	List    []reads.Followed // with one more than the limit if there are further threads
	Blocked []chat.UserID    // the user's blocks in this Raft group, which apply to the threads of all groups
	Partial bool
}

// ThreadCursor is the position of the last thread that the caller has, or zero.
type ThreadCursor reads.ThreadPlace

// Text encodes the cursor for clients.
func (c ThreadCursor) Text() string { return base64.RawURLEncoding.EncodeToString(fsm.Write(nil, c)) }

// ParseThreadCursor parses the result of [ThreadCursor.Text], or "".
func ParseThreadCursor(text string) (c ThreadCursor, err error) {
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err == nil {
		c, err = fsm.Read[ThreadCursor](b)
	}
	if err != nil || text != "" && !chat.ValidConvID(c.Conv) {
		return c, chat.E("threads", chat.Invalid, "invalid cursor: the page parameter must be the next field of the previous response", nil)
	}
	return c, nil
}

// Walk implements [fsm.Walker].
func (c *ThreadCursor) Walk(f *fsm.Codec) {
	fsm.Bool(f, 1, &c.Unread)
	fsm.Uint(f, 2, &c.TimeMS, math.MaxInt64)
	fsm.Text(f, 3, &c.Conv)
	fsm.Uint(f, 4, &c.Thread, math.MaxUint64)
}

// Request encodes the query as a read request.
func (q ThreadsQuery) Request() ([]byte, error) {
	h := fsm.ReadHeader{Kind: fsm.QuerySearch, Level: wire.Leader, Options: [2]byte{threadsOption}}
	b, err := h.Append(nil)
	return fsm.Write(b, q), err
}

// Walk implements [fsm.Walker].
func (q *ThreadsQuery) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &q.User)
	fsm.One(f, 2, &q.After)
	fsm.Uint(f, 3, &q.Limit, chat.ThreadsPageMax)
}

// Decode decodes the response. An empty one has no threads.
func (ThreadsQuery) Decode(b []byte) (Threads, error) { return fsm.Read[Threads](b) }

// Walk implements [fsm.Walker].
func (a *Threads) Walk(f *fsm.Codec) {
	fsm.List(f, 1, &a.List, 0, func(t *reads.Followed, f *fsm.Codec) {
		fsm.Text(f, 1, &t.Conv)
		fsm.Text(f, 2, &t.Title)
		fsm.Uint(f, 3, &t.Thread, math.MaxUint64)
		fsm.One(f, 4, (*threadMessage)(&t.Root))
		fsm.One(f, 5, (*threadMessage)(&t.Latest))
		fsm.Uint(f, 6, &t.Replies, math.MaxUint64)
		fsm.Bool(f, 7, &t.Unread)
		fsm.Uint(f, 8, &t.RepliedMS, math.MaxInt64)
	})
	fsm.Texts(f, 2, &a.Blocked, 0)
	fsm.Bool(f, 3, &a.Partial)
}

type threadMessage chat.Excerpt

// Walk implements [fsm.Walker].
func (m *threadMessage) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &m.Seq, math.MaxUint64)
	fsm.Uint(f, 2, &m.TimeMS, math.MaxInt64)
	fsm.Text(f, 3, &m.Sender)
	fsm.Text(f, 4, &m.Text)
}

func answerThreads(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	q, err := fsm.Read[ThreadsQuery](req)
	if err != nil {
		return dst, err
	}
	var a Threads
	if a.List, a.Partial, err = reads.ReadFollowed(r, uint32(g), q.User, reads.ThreadPlace(q.After), q.Limit+1); err != nil {
		return dst, err
	}
	for i := range a.List {
		t := &a.List[i]
		t.Root.Text, _ = excerpt([]byte(t.Root.Text), nil)
		t.Latest.Text, _ = excerpt([]byte(t.Latest.Text), nil)
	}
	a.Blocked, err = reads.ReadBlocked(r, uint32(g), q.User)
	return fsm.Write(dst, a), err
}
