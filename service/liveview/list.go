package liveview

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const (
	// listCursorLife is the longest absence after which a list resumes. The rows that report deleted conversations are not kept forever.
	listCursorLife = time.Hour

	reviewWait  = time.Second // short, because updates wait meanwhile
	reviewRetry = 30 * time.Second
)

// list is the view of a user's conversation list.
type list struct {
	s       *Service
	who     auth.Principal
	cursors cursors
	wake    func()
	stream  *subscription.Stream
	live    *convlist.Live
	cancel  context.CancelFunc // cancels the reads of live

	read   atomic.Pointer[func()] // the next read of live, which Next runs
	update *wire.Feed             // the result of that read, if it has one
	token  string                 // the sync token of what has been sent

	names    names
	reviewAt time.Time // when [list.review] is due, in cluster time; zero for never
	ticked   bool      // since the last call of Next, so the periodic checks are due
}

// OpenList opens the view of a user's conversation list, and returns its first event. The context limits only this call.
func (s *Service) OpenList(ctx context.Context, req Request) (View, Event, error) {
	l := &list{s: s, who: req.Who, wake: req.Wake, cursors: cursorsFor(s.deps.Backend.Clock(), router.ClusterOf(s.deps.Backend), string(req.Who.User))}
	l.names = s.namesFor(&l.who)
	var life context.Context
	life, l.cancel = context.WithCancel(context.Background())
	l.stream = s.deps.Subscriptions.Attend(req.Who, "", false, req.Wake)
	l.live = convlist.NewLive(life, convlist.LiveDeps{
		Backend: s.deps.Backend, Follow: s.deps.Follow, Client: l, Who: &l.who, ReadWait: readWait, CPU: s.deps.CPU,
	})
	e, err := l.start(ctx, l.tokenOf(req.Cursor))
	if err != nil {
		l.Close(true)
		return nil, Event{}, err
	}
	return l, e, nil
}

// tokenOf returns the sync token in a cursor, or "" if the list cannot resume from it.
func (l *list) tokenOf(cursor string) string {
	issued, token, ok := l.cursors.adopt(cursor)
	if !ok || l.now().Sub(time.Unix(int64(issued), 0)) > listCursorLife {
		return ""
	}
	return token
}

func (l *list) now() time.Time { return l.s.deps.Backend.Clock().Now() }

func (l *list) cursor() string {
	return l.cursors.issue(uint64(l.now().Unix()), l.token)
}

// start subscribes to the list, replacing any earlier subscription. It returns the changes since a sync token, or a reset if there is no token
// or too much has changed.
func (l *list) start(ctx context.Context, token string) (_ Event, err error) {
	defer contain.Recover(l.s.log(), contain.LiveView, func(failure error) { err = failure })
	ctx, cancel := context.WithTimeout(ctx, readWait)
	defer cancel()
	req := listRequest()
	req.List, req.Token = 1, token
	if _, err := l.live.Open(req); err != nil {
		return Event{}, err
	}
	rep, err := l.live.Fetch(ctx, req)
	if err != nil {
		return Event{}, err
	}
	if token != "" && rep.Feed.Before != "" {
		return l.start(ctx, "")
	}
	rows, floor, err := l.s.pageOfRows(ctx, &l.who, rep.Feed)
	if err != nil {
		return Event{}, err
	}
	e := Event{Reset: token == "", Floor: floor}
	if e.Reset {
		l.cursors.noteReset()
		l.names.sent = nil
	}
	l.add(ctx, &e, rows, nameAgeInRequest)
	if !e.Reset {
		l.review(ctx, &e)
	}
	l.token = rep.Feed.Token
	e.Cursor = l.cursor()
	l.live.Follow(req, l.token)
	return e, nil
}

// add adds rows to an event, with the users whom they name.
func (l *list) add(ctx context.Context, e *Event, rows []wire.FeedRow, nameAge time.Duration) {
	addRows(e, l.who.User, rows)
	l.names.add(ctx, e, usersOfRows(l.who.User, rows), nameAge)
	l.planReview(rows)
}

// planReview makes a review due when the first of the rows' last messages expires.
func (l *list) planReview(rows []wire.FeedRow) {
	for i := range rows {
		last := rows[i].Last
		if last == nil || last.ExpiresMS == 0 {
			continue
		}
		if at := time.UnixMilli(last.ExpiresMS); l.reviewAt.IsZero() || at.Before(l.reviewAt) {
			l.reviewAt = at
		}
	}
}

// review adds to an event what can change on the first page without an update: the names, and the rows whose last message may have expired.
func (l *list) review(ctx context.Context, e *Event) {
	brief, cancel := context.WithTimeout(ctx, l.s.deps.Backend.RoundTrip().Timeout(reviewWait))
	defer cancel()
	f, err := l.s.fetchRows(brief, &l.who, "")
	if err != nil { // one unavailable Raft group must not stop the updates from the others
		l.reviewAt = l.now().Add(reviewRetry)
		return
	}
	l.reviewAt = time.Time{}
	l.planReview(f.Rows)
	l.names.add(ctx, e, usersOfRows(l.who.User, f.Rows), nameAgeInRequest)
	addRows(e, l.who.User, slices.DeleteFunc(f.Rows, func(row wire.FeedRow) bool { return row.Last != nil }))
}

// Schedule implements [convlist.Client].
func (l *list) Schedule(read func()) bool {
	l.read.Store(&read)
	l.wake()
	return true
}

// Push implements [convlist.Client]. Only the read that Next runs calls it.
func (l *list) Push(update wire.Feed) { l.update = &update }

// Next implements [View].
func (l *list) Next(ctx context.Context) (e Event, ended bool) {
	defer contain.Recover(l.s.log(), contain.LiveView, func(error) { e, ended = Event{}, true })
	if _, ended := l.stream.Next(); ended { // its only event is its end
		return Event{}, true
	}
	if read := l.read.Swap(nil); read != nil {
		(*read)()
	}
	update, ticked := l.update, l.ticked
	l.update, l.ticked = nil, false
	overflows := update != nil && update.Before != "" // the changes do not fit in one update
	if overflows || ticked && l.cursors.resetDue() {
		e, err := l.start(ctx, "")
		return e, err != nil
	}
	if update != nil {
		l.token = update.Token
		l.add(ctx, &e, update.Rows, nameAgeInUpdate)
	}
	if ticked {
		l.names.recheck(ctx, &e)
		if !l.reviewAt.IsZero() && l.now().After(l.reviewAt) {
			l.review(ctx, &e)
		}
	}
	if !e.Empty() {
		e.Cursor = l.cursor()
	}
	return e, false
}

// Tick implements [View].
func (l *list) Tick(now time.Time) {
	l.stream.Tick(now)
	l.ticked = true
}

// Close implements [View].
func (l *list) Close(left bool) {
	l.cancel()
	l.live.Close()
	l.stream.Close(left)
}
