package session

import (
	"context"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// feedPause is the minimum interval between two reads of a conversation list that keeps changing. If a Raft group does not
// respond, the read is retried with exponential backoff from feedRetry to feedRetryMax.
const (
	feedPause    = 100 * time.Millisecond
	feedRetry    = time.Second
	feedRetryMax = 30 * time.Second
)

// feedPush is the state for pushing changes of the conversation list to a client that has requested the list once.
type feedPush struct {
	following bool
	last      bool            // a request has asked for last messages, so all later updates have them
	stop      func()          // stops watching; nil until watching has started
	token     string          // the sync token of the state that the client has
	reading   bool            // a read, or the pause after it, is in progress
	moved     []shard.GroupID // the groups that changed since the last read started; [shard.Meta] means all
	unread    unreadSums      // once the session follows the list, accessed only by the goroutine that reads
	retry     time.Duration
	timer     *time.Timer // fires the next retry
}

// fetchFeed reads the conversation list for the client. Until the session follows the list, it keeps the unread counts of a complete
// response, so that following does not have to read all Raft groups again.
func (s *Session) fetchFeed(ctx context.Context, req *wire.FeedRequest) (*wire.Reply, error) {
	if req.Last {
		s.mu.Lock()
		s.feed.last = true
		s.mu.Unlock()
	}
	var sums unreadSums
	f, err := readFeed(ctx, s.deps.Backend, s.who.User, req, nil, &sums)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && !f.Partial && f.Token != "" && !s.feed.following {
		s.feed.token, s.feed.unread = f.Token, sums
	}
	return &wire.Reply{Type: wire.FeedType, Feed: f}, err
}

// followFeed starts to push the changes to the conversation list that were made after the response with the given sync token. Later
// responses do not advance the token, because they may cover only one page, or may be handled by a different part of the client than the
// pushed changes.
func (s *Session) followFeed(token string) {
	s.mu.Lock()
	first := !s.feed.following && s.state == live
	complete := s.feed.token == token // the unread counts belong to this response
	if first && !complete {
		s.feed.token, s.feed.unread = token, unreadSums{}
	}
	s.feed.following = true
	var seq uint64
	if first {
		seq = s.feed.unread.indexed
	}
	s.mu.Unlock()
	if !first {
		return
	}
	stop := s.deps.Follow(s.who.User, seq, s.feedMoved)
	s.mu.Lock()
	s.feed.stop = stop
	over := s.state == closed
	s.mu.Unlock()
	if over {
		stop()
	} else if !complete {
		s.feedMoved(shard.Meta)
	}
}

// feedMoved schedules a read of the conversation list's changes in a Raft group, either now or after the current pause.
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
	s.mu.Lock()
	req := wire.FeedRequest{Token: s.feed.token, Limit: wire.FeedRowsMax, Sealed: s.sealed, Last: s.feed.last}
	groups := s.feed.moved
	s.feed.moved = nil
	s.mu.Unlock()
	// A read waits until some group responds. If the changed groups have lost their leaders, the other groups' changes must not wait long.
	wait := min(s.cfg.ReadWait, s.deps.Backend.RoundTrip().Timeout(feedRetry))
	if slices.Contains(groups, shard.Meta) {
		s.feed.unread, wait = unreadSums{}, s.cfg.ReadWait
	}
	ctx, cancel := context.WithTimeout(s.reads.ctx, wait)
	defer cancel()
	f, err := readFeed(ctx, s.deps.Backend, s.who.User, &req, groups, &s.feed.unread)
	s.mu.Lock()
	if s.feed.timer != nil {
		s.feed.timer.Stop()
	}
	if err != nil || f.Partial {
		s.feed.unread = unreadSums{} // makes the next read cover all groups, whichever one triggers it
		s.feed.retry = min(max(2*s.feed.retry, feedRetry), feedRetryMax)
		s.feed.timer = time.AfterFunc(s.feed.retry, func() { s.feedMoved(shard.Meta) })
	} else {
		s.feed.retry = 0
	}
	if req.Last != s.feed.last { // these rows would remove the last messages that the client has received in the meantime
		s.feed.moved = append(s.feed.moved, shard.Meta)
	} else if err == nil {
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
	time.AfterFunc(feedPause+s.deps.CPU.Delay(), func() {
		s.mu.Lock()
		s.feed.reading = false
		again := s.feed.moved
		s.mu.Unlock()
		if len(again) > 0 {
			s.feedMoved(again[0])
		}
	})
}
