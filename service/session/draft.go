package session

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/presence"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// draftsPause is how long changes are collected into one drafts_changed or scheduled_changed frame.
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
			c.Presence.Nudge(u, presence.Drafts)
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
		s.followChanges(&s.presence.followsDrafts, presence.Drafts, wire.DraftsChanged)
	}
	if req.FollowScheduled {
		s.followChanges(&s.presence.followsScheduled, presence.Scheduled, wire.ScheduledChanged)
	}
	s.read(req, wire.Linearizable)
}

// followChanges sends a frame of the given type whenever the user's data of a topic may have changed, until the session closes. The flag
// `follows` records that it does.
func (s *Session) followChanges(follows *bool, topic presence.Topic, frame wire.Type) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if *follows || s.state != live {
		return
	}
	*follows = true
	var planned atomic.Bool
	tell := func() {
		planned.Store(false)
		s.reply(&wire.Reply{Type: frame})
	}
	stop := s.deps.Presence.Listen(s.who.User, topic, func() {
		if !planned.Swap(true) {
			time.AfterFunc(draftsPause, tell)
		}
	})
	context.AfterFunc(s.reading().ctx, stop)
}
