package convlist

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/wire"
)

// If a Raft group does not respond, the read is retried with exponential backoff from feedRetry to feedRetryMax.
const (
	feedRetry    = time.Second
	feedRetryMax = 30 * time.Second
)

// feedPush is the state for pushing changes of the conversation list to a client that has requested the list once.
type feedPush struct {
	opener    *wire.FeedRequest // the request that opened a filtered list; nil for the whole list
	following bool
	stopped   bool
	last      bool    // a request has asked for last messages, so all later updates have them
	stop      func()  // stops watching; nil until watching has started
	token     string  // the sync token of the state that the client has
	reading   bool    // a read, or the pause after it, is in progress
	moved     changes // since the last read started
	partial   bool    // the latest update may have had a wrong total
	pacer     ratelimit.Pacer
	interest  fanout.Interest // of the subscription
	unread    unreadSums      // once the client follows the list, accessed only by the goroutine that reads
	retry     time.Duration
	timer     *time.Timer // fires the next retry
}

// Fetch reads a conversation list for the client, as the function [Fetch] does. Until the client follows the list, it keeps the unread
// counts of a complete response, so that following does not have to read all Raft groups again.
func (l *Live) Fetch(ctx context.Context, req *wire.FeedRequest) (*wire.Reply, error) {
	p := l.pushOf(req)
	if p == nil {
		return Fetch(ctx, l.deps.Backend, l.deps.Who, req)
	}
	if req.Last {
		l.mu.Lock()
		p.last = true
		l.mu.Unlock()
	}
	var sums unreadSums
	rep, err := fetch(ctx, l.deps.Backend, l.deps.Who, req, &sums)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if f := &rep.Feed; !f.Partial && f.Token != "" && !p.following {
		p.token, p.unread = f.Token, sums
	}
	return rep, nil
}

// Follow starts to push the changes to the conversation list that were made after the response with the given sync token. Later
// responses do not advance the token, because they may cover only one page, or may be handled by a different part of the client than the
// pushed changes.
func (l *Live) Follow(req *wire.FeedRequest, token string) {
	p := l.pushOf(req)
	if p == nil || token == "" { // only a first page has a token
		return
	}
	l.mu.Lock()
	first := !p.following && !p.stopped
	complete := p.token == token // the unread counts belong to this response
	if first && !complete {
		p.token, p.unread = token, unreadSums{}
	}
	p.following = true
	q := queryOf(l.deps.Who.User, l.nextRequest(p))
	sub := fanout.ListSubscription{Interest: fanout.InterestOf(&q), Moved: func(g shard.GroupID, u *fanout.Update) { l.feedMoved(p, g, u) }}
	if first {
		sub.Indexed = p.unread.indexed
	}
	changed := sub.Interest != p.interest && !p.stopped // a later request can ask for last messages
	p.interest = sub.Interest
	l.mu.Unlock()
	if !changed {
		return
	}
	l.subscribe(p, sub)
	if first && !complete {
		l.feedMoved(p, shard.Meta, nil)
	}
}

// subscribe replaces the subscription of a list.
func (l *Live) subscribe(p *feedPush, sub fanout.ListSubscription) {
	stop := l.deps.Follow(l.deps.Who.User, sub)
	l.mu.Lock()
	if !p.stopped {
		stop, p.stop = p.stop, stop
	}
	l.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// stopFeed ends the updates of a list.
func (l *Live) stopFeed(p *feedPush) {
	l.mu.Lock()
	stop := p.stop
	p.stop, p.stopped = nil, true
	l.mu.Unlock()
	if stop != nil {
		stop()
	}
}

// feedMoved schedules a read of the conversation list's changes in a Raft group, either now or after the current pause.
func (l *Live) feedMoved(p *feedPush, g shard.GroupID, update *fanout.Update) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p.moved.add(g, update)
	l.schedule(p)
}

// schedule starts the next read if one is due. The caller holds l.mu.
func (l *Live) schedule(p *feedPush) {
	if len(p.moved) > 0 && !p.reading && !p.stopped {
		p.reading = l.deps.Client.Schedule(func() { l.pushFeed(p) })
	}
}

// nextRequest returns the request for the changes that the client lacks. The caller holds l.mu.
func (l *Live) nextRequest(p *feedPush) *wire.FeedRequest {
	req := &wire.FeedRequest{Token: p.token, Limit: wire.FeedRowsMax, Sealed: l.deps.Sealed, Last: p.last}
	if p.opener != nil {
		req.Filter, req.List = p.opener.Filter, p.opener.List
	}
	return req
}

func (l *Live) pushFeed(p *feedPush) {
	l.mu.Lock()
	if p.stopped {
		l.mu.Unlock()
		return
	}
	req, changed := l.nextRequest(p), p.moved
	p.moved = nil
	l.mu.Unlock()
	// A read waits until some group responds. If the changed groups have lost their leaders, the other groups' changes must not wait long.
	wait := min(l.deps.ReadWait, l.deps.Backend.RoundTrip().Timeout(feedRetry))
	if changed.has(shard.Meta) {
		p.unread, wait = unreadSums{}, l.deps.ReadWait
	}
	ctx, cancel := context.WithTimeout(l.ctx, wait)
	defer cancel()
	f, err := readFeed(ctx, l.deps.Backend, l.deps.Who.User, req, changed, &p.unread)
	l.mu.Lock()
	if p.timer != nil {
		p.timer.Stop()
	}
	if err != nil || f.Partial {
		p.unread = unreadSums{} // makes the next read cover all groups, whichever one triggers it
		p.retry = min(max(2*p.retry, feedRetry), feedRetryMax)
		p.timer = time.AfterFunc(p.retry, func() { l.feedMoved(p, shard.Meta, nil) })
	} else {
		p.retry = 0
	}
	if req.Last != p.last { // these rows would remove the last messages that the client has received in the meantime
		p.moved.add(shard.Meta, nil)
	} else if err == nil {
		p.token = f.Token
		if sabotage.FeedEarly() {
			for i := range f.Rows {
				f.Rows[i].Head++
				f.Rows[i].MsgNo++
			}
		}
		correctsTotal := p.partial && !f.Partial
		hasNews := len(f.Rows) > 0 || correctsTotal
		if hasNews && !p.stopped {
			p.partial = f.Partial
			l.deps.Client.Push(f)
		}
	}
	pause := p.pacer.Pause(fanout.UpdateEvery, fanout.UpdateBurst)
	l.mu.Unlock()
	if pause += l.deps.CPU.Delay(); pause > 0 {
		time.AfterFunc(pause, func() { l.resume(p) })
	} else {
		l.resume(p)
	}
}

// resume ends the pause after a read.
func (l *Live) resume(p *feedPush) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p.reading = false
	l.schedule(p)
}
