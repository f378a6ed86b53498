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

// draftsPause gathers changes of drafts into one frame.
const draftsPause = 100 * time.Millisecond

func checkDraftsLevel(b Backend) error {
	if b.Level() >= fsm.LevelOf(fsm.TagSaveDraft) {
		return nil
	}
	return chat.E("draft", chat.Invalid, "drafts require feature level 3; an operator can enable it with chatnode upgrade --finalize", nil)
}

// saveDraft proposes a draft to the group of its user, and tells the user's other devices.
func (c Changes) saveDraft(req *wire.DraftRequest, u chat.UserID, now time.Time, done func(*wire.Reply, error)) {
	if err := checkDraftsLevel(c.Backend); err != nil {
		done(nil, err)
		return
	}
	cmd := user.SaveDraft{User: u, Conv: req.Conv, Thread: req.Thread, Text: req.Text, Reply: req.Reply, Base: req.Base}
	c.Backend.Propose(chat.ConvID(u), fsm.Encode(nil, cmd), now.Add(c.Wait), func(r fsm.Result, err error) {
		if err != nil || !r.Refused() { // after an error it may have been stored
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

// drafts serves a drafts frame. It listens before it reads, so that no change falls between the two.
func (s *Session) drafts(req *wire.DraftsRequest) {
	if req.Follow && checkDraftsLevel(s.deps.Backend) == nil {
		s.followDrafts()
	}
	s.read(req, wire.Linearizable)
}

// followDrafts tells the client whenever its user's drafts may have changed, until the session ends.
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
