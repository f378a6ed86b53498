package session

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// draftsPause is how long draft changes are collected into one drafts_changed frame.
const draftsPause = 100 * time.Millisecond

func checkDraftsLevel(b Backend) error {
	return b.Level().Require(fsm.LevelOf(fsm.TagSaveDraft), "draft", "using drafts")
}

// saveDraft proposes a draft to the user's Raft group, and notifies the user's other devices.
func (c Changes) saveDraft(req *wire.DraftRequest, u chat.UserID, now time.Time, done func(*wire.Reply, error)) {
	if err := checkDraftsLevel(c.Backend); err != nil {
		done(nil, err)
		return
	}
	cmd := user.SaveDraft{User: u, Conv: req.Conv, Thread: req.Thread, Text: req.Text, Reply: req.Reply, Base: req.Base}
	c.Backend.Propose(chat.ConvID(u), fsm.Encode(nil, cmd), now.Add(c.Wait), func(r fsm.Result, err error) {
		if err != nil || !r.Refused() { // the draft may have been stored despite an error
			c.Presence.Nudge(u)
		}
		if err = cmp.Or(err, r.Err("draft")); err != nil {
			done(nil, err)
			return
		}
		saved, err := cmd.Saved(r)
		done(&wire.Reply{Type: wire.Drafts, Drafts: wire.DraftPage{Drafts: []wire.SavedDraft{saved}}}, err)
	})
}

func readDrafts(ctx context.Context, b Backend, u chat.UserID, req *wire.DraftsRequest) (wire.DraftPage, error) {
	if err := checkDraftsLevel(b); err != nil {
		return wire.DraftPage{}, err
	}
	return router.Ask(ctx, b, user.DraftsQuery{User: u, Since: req.Since})
}

// drafts handles a drafts request. It starts to watch for changes before it reads, so that no change is missed.
func (s *Session) drafts(req *wire.DraftsRequest) {
	if req.Follow && checkDraftsLevel(s.deps.Backend) == nil {
		s.followDrafts()
	}
	s.read(req, wire.Linearizable)
}

// followDrafts notifies the client whenever the user's drafts may have changed, until the session closes.
func (s *Session) followDrafts() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.presence.followsDrafts || s.state != live {
		return
	}
	s.presence.followsDrafts = true
	var planned atomic.Bool
	tell := func() {
		planned.Store(false)
		s.reply(&wire.Reply{Type: wire.DraftsChanged})
	}
	stop := s.deps.Presence.Listen(s.who.User, func() {
		if !planned.Swap(true) {
			time.AfterFunc(draftsPause, tell)
		}
	})
	context.AfterFunc(s.reading().ctx, stop)
}
