package liveview

import (
	"context"
	"slices"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/shard/router"
)

// pagePosts is the number of messages and system messages in a reset, and in an older page.
const pagePosts = 50

// Target names a timeline, or a thread if Thread is not 0.
type Target struct {
	Conv   chat.ConvID
	Thread chat.Seq // any message in the thread
}

func (t Target) query(reader chat.UserID, mode reads.Mode, seq chat.Seq, limit int) reads.MessagesQuery {
	q := reads.Query{Conv: t.Conv, User: reader, Mode: mode, Seq: seq, Limit: limit}
	return reads.MessagesQuery{Query: q, Thread: t.Thread, Timeline: t.Thread == 0}
}

// page is the result of a query for posts.
type page struct {
	reads.Messages
	posts []post
}

// floor returns the floor of a page that was read backward.
func (p *page) floor() uint64 {
	if !p.Before {
		return 0
	}
	return uint64(p.From)
}

// hasExpired reports whether an entry is what history keeps when all messages have expired: the latest one, without its text.
func hasExpired(e *chat.Entry, head chat.Seq) bool {
	return e.Seq == head && e.Type == chat.Message && e.Erased()
}

func (s *Service) readPage(ctx context.Context, q reads.MessagesQuery) (*page, error) {
	m, err := router.Ask(ctx, s.deps.Backend, q)
	if err != nil {
		return nil, err
	}
	p := &page{Messages: m}
	var currents []queries.CurrentMessage
	for i := range m.Entries {
		one := post{entry: &m.Entries[i], version: m.Head}
		one.entry.Conv = q.Conv
		if at := slices.IndexFunc(m.Notes, func(n chat.Note) bool { return n.Seq == one.entry.Seq }); at >= 0 {
			one.note = m.Notes[at]
		}
		switch {
		case hasExpired(one.entry, m.Head):
			continue
		case one.entry.Type == chat.Message:
			currents = append(currents, queries.CurrentOf(one.entry, &one.note))
		case isSystemMessage(one.entry):
			currents = append(currents, queries.CurrentMessage{})
		default:
			continue
		}
		p.posts = append(p.posts, one)
	}
	if err := queries.ReadEdits(ctx, s.deps.Backend, q.User, currents); err != nil {
		return nil, err
	}
	users := make([]chat.UserID, len(currents))
	for i := range p.posts {
		users[i] = p.posts[i].entry.Sender
	}
	senders := s.people.find(ctx, anyMember, users, nameAgeInUpdate)
	for i := range p.posts {
		p.posts[i].current = currents[i]
		p.posts[i].current.Bot = currents[i].Bot || senders[users[i]].Bot
	}
	return p, nil
}

// addPosts adds the posts that a viewer has read to an event, and returns the users whom they name.
func addPosts(e *Event, posts []post, retentionMS int64) (users []chat.UserID) {
	for i := range posts {
		e.Put = append(e.Put, posts[i].render(posts[i].note.OwnReactions(), retentionMS))
		users = append(users, usersOf(posts[i].entry)...)
	}
	return users
}

// Older returns the page of a timeline or thread that precedes a floor.
func (s *Service) Older(ctx context.Context, who *auth.Principal, t Target, floor chat.Seq) (Event, error) {
	reader := queries.ReaderOf(who)
	info, err := router.Ask(ctx, s.deps.Backend, reads.InfoQuery{Conv: t.Conv, User: reader})
	if err != nil {
		return Event{}, err
	}
	p, err := s.readPage(ctx, t.query(reader, reads.Before, floor, pagePosts))
	if err != nil {
		return Event{}, err
	}
	e := Event{Floor: p.floor()}
	users := addPosts(&e, p.posts, info.RetentionMS)
	e.Put = s.people.find(ctx, who, users, nameAgeInRequest).appendItems(e.Put)
	return e, nil
}

// snapshot is the state of a message that has changed. It is immutable.
type snapshot struct {
	head   chat.Seq // includes all changes up to this entry
	post   *post    // nil if there is no such message, or the reader may not see it
	thread chat.Seq // the first message of the thread, if it is a reply
	item   []byte   // for the reader

	// reactors has each user's reactions. It is nil if the message has reactions that were not read.
	reactors map[chat.UserID][]string
}

func (s *Service) readSnapshot(ctx context.Context, key roomKey, reader chat.UserID, seq chat.Seq) (*snapshot, error) {
	q := reads.Query{Conv: key.conv, User: reader, Mode: reads.After, Seq: seq - 1, Limit: 1}
	p, err := s.readPage(ctx, reads.MessagesQuery{Query: q})
	if err != nil {
		return nil, err
	}
	snap := &snapshot{head: p.Head, reactors: map[chat.UserID][]string{}}
	if len(p.posts) == 0 || p.posts[0].entry.Seq != seq {
		return snap, nil
	}
	snap.post = &p.posts[0]
	snap.thread, snap.item = snap.post.entry.Thread(), snap.post.render(snap.post.note.OwnReactions(), key.retentionMS)
	if snap.thread != 0 && snap.post.current.Deleted { // it has lost its metadata, which named the thread
		thread, err := router.Ask(ctx, s.deps.Backend, reads.ThreadQuery{Conv: key.conv, User: reader, Seq: seq})
		snap.thread = thread.Root
		return snap, err
	}
	return snap, nil
}
