package session

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// The least time between two looks at a feed that moves all the time, and until the next one
// when some groups have not answered, which doubles.
const (
	feedPause    = 100 * time.Millisecond
	feedRetry    = time.Second
	feedRetryMax = 30 * time.Second
)

// feedPush keeps the feed of a client up to date that has asked for it once.
type feedPush struct {
	following bool
	stop      func()          // nil until it has begun
	token     string          // of what the client has
	reading   bool            // or the pause after it
	moved     []shard.GroupID // since the last read began; [shard.Meta] stands for all
	unread    unreadSums      // of the goroutine that reads
	retry     time.Duration
	timer     *time.Timer // of the next retry
}

// followFeed begins to push what changes behind an answer with token. Later answers do not move the token: they may
// be a single page, or go to another part of the client than the pushes.
func (s *Session) followFeed(token string) {
	s.mu.Lock()
	first := !s.feed.following && s.state == live
	if first {
		s.feed.token = token
	}
	s.feed.following = true
	s.mu.Unlock()
	if !first {
		return
	}
	stop := s.deps.Follow(s.who.User, s.feedMoved)
	s.mu.Lock()
	s.feed.stop = stop
	over := s.state == closed
	s.mu.Unlock()
	if over {
		stop()
	}
}

// feedMoved looks at what has changed of the feed, now or after the pause.
func (s *Session) feedMoved(g shard.GroupID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.Contains(s.feed.moved, g) {
		s.feed.moved = append(s.feed.moved, g)
	}
	if !s.feed.reading && s.state == live {
		s.feed.reading = true
		s.enqueueRead(&s.reading().subscribe, s.pushFeed)
	}
}

func (s *Session) pushFeed() {
	ctx, cancel := context.WithTimeout(s.reads.ctx, s.cfg.ReadWait)
	defer cancel()
	s.mu.Lock()
	req := wire.FeedRequest{Token: s.feed.token, Limit: wire.FeedRowsMax, Sealed: s.sealed}
	groups := s.feed.moved
	s.feed.moved = nil
	s.mu.Unlock()
	if slices.Contains(groups, shard.Meta) {
		s.feed.unread = unreadSums{}
	}
	f, err := readFeed(ctx, s.deps.Backend, s.who.User, &req, groups, &s.feed.unread)
	s.mu.Lock()
	if s.feed.timer != nil {
		s.feed.timer.Stop()
	}
	if err != nil || f.Partial {
		s.feed.unread = unreadSums{} // the next read is of all groups, whichever moves first
		s.feed.retry = min(max(2*s.feed.retry, feedRetry), feedRetryMax)
		s.feed.timer = time.AfterFunc(s.feed.retry, func() { s.feedMoved(shard.Meta) })
	} else {
		s.feed.retry = 0
	}
	if err == nil {
		s.feed.token = f.Token
		if sabotage.FeedEarly() {
			for i := range f.Rows {
				f.Rows[i].Head++
				f.Rows[i].MsgNo++
			}
		}
		if len(f.Rows) > 0 && !s.finished() {
			s.out.add(&wire.Reply{Type: wire.FeedType, Feed: f})
		}
	}
	s.unlockAndWake()
	time.AfterFunc(feedPause, func() {
		s.mu.Lock()
		s.feed.reading = false
		again := s.feed.moved
		s.mu.Unlock()
		if len(again) > 0 {
			s.feedMoved(again[0])
		}
	})
}
