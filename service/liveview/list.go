package liveview

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// listCursorLife is the longest absence after which a list resumes. The rows that report deleted conversations are not kept forever.
const listCursorLife = time.Hour

// list is the view of a user's conversation list.
type list struct {
	s       *Service
	who     auth.Principal
	scope   scope
	wake    func()
	session Session
	live    *convlist.Live
	cancel  context.CancelFunc // cancels the reads of live

	read   atomic.Pointer[func()] // the next read of live, which Next runs
	update *wire.Feed             // the result of that read, if it has one
}

// OpenList opens the view of a user's conversation list, and returns its first event. The context limits only this call.
func (s *Service) OpenList(ctx context.Context, req Request) (View, Event, error) {
	l := &list{s: s, who: req.Who, wake: req.Wake, scope: scopeOf(router.ClusterOf(s.deps.Backend), string(req.Who.User))}
	var life context.Context
	life, l.cancel = context.WithCancel(context.Background())
	l.session = s.deps.Attend(life, req.Wake, req.Who, nil)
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
	issued, token, ok := l.scope.parse(cursor)
	if !ok || l.s.deps.Backend.Clock().Now().Sub(time.Unix(int64(issued), 0)) > listCursorLife {
		return ""
	}
	return token
}

func (l *list) cursor(token string) string {
	return l.scope.cursor(uint64(l.s.deps.Backend.Clock().Now().Unix()), token)
}

// start subscribes to the list, replacing any earlier subscription. It returns the changes since a sync token, or a reset if there is no token
// or too much has changed.
func (l *list) start(ctx context.Context, token string) (Event, error) {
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
	e, err := l.s.pageOfRows(ctx, &l.who, rep.Feed)
	if err != nil {
		return Event{}, err
	}
	e.Reset, e.Cursor = token == "", l.cursor(rep.Feed.Token)
	l.live.Follow(req, rep.Feed.Token)
	return e, nil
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
	if text, ended := l.session.NextText(); text != "" || ended { // its only frame is bye
		return Event{}, true
	}
	if read := l.read.Swap(nil); read != nil {
		(*read)()
	}
	update := l.update
	l.update = nil
	switch {
	case update == nil:
		return Event{}, false
	case update.Before != "": // the changes do not fit in one update
		e, err := l.start(ctx, "")
		return e, err != nil
	}
	e.Cursor = l.cursor(update.Token)
	l.s.addRows(ctx, &l.who, update.Rows, &e)
	return e, false
}

// Tick implements [View].
func (l *list) Tick(now time.Time) {
	l.session.Heard(mono.Of(now))
	l.session.Tick(now)
}

// Close implements [View].
func (l *list) Close(left bool) {
	l.cancel()
	l.live.Close()
	closeSession(l.session, left)
}
