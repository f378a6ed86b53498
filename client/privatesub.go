package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// opener decrypts the entries of a subscription to a private conversation as they pass from the subscription's queue
// to its consumer. Decryption may need requests to the server, so it cannot run on the goroutine that reads frames.
type opener struct {
	turn   chan struct{} // capacity 1; held by the consumer, and guards the fields below
	sealed []chat.Entry  // entries taken from the queue but not yet decrypted
	clear  []chat.Entry
	last   *chat.Entry // the last decrypted entry
	failed error       // a permanent error
}

// openPrivate makes s deliver decrypted entries. Call it with c.mu held, before s is opened.
func (s *Subscription) openPrivate() {
	s.opener = &opener{turn: make(chan struct{}, 1)}
	handler, skipped, from := s.handler, s.skipped, s.next
	s.handler, s.skipped = nil, nil
	if handler == nil {
		return
	}
	_ = s.c.backgroundLocked(func(ctx context.Context) { // cannot fail: the caller checked that the client is running
		for attempt := 0; ; {
			entries, err := s.nextClear(ctx, s.c.cfg.SubscriptionQueue)
			if err != nil {
				if attempt++; s.Err() != nil || !s.c.pause(ctx, attempt) {
					return
				}
				continue
			}
			if !s.hand(entries, &from, handler, skipped) {
				return
			}
		}
	})
}

// hand calls handler with each batch of consecutive entries. It returns false if the subscription was closed.
func (s *Subscription) hand(entries []chat.Entry, next *chat.Seq, handler func([]chat.Entry), skipped func(from, to chat.Seq)) bool {
	s.c.calling.Lock()
	defer s.c.calling.Unlock()
	for len(entries) > 0 {
		if chat.CodeOf(s.Err()) == chat.Canceled {
			return false
		}
		n := 1
		for n < len(entries) && entries[n].Seq == entries[n-1].Seq+1 {
			n++
		}
		if skipped != nil && *next != 0 && entries[0].Seq > *next {
			skipped(*next, entries[0].Seq-1)
		}
		*next = entries[n-1].Seq + 1
		handler(entries[:n])
		entries = entries[n:]
	}
	return true
}

// nextClear returns at least one decrypted entry. The parameter `most` limits the number of entries. No entries are
// lost after a temporary error, such as the cancellation of ctx.
func (s *Subscription) nextClear(ctx context.Context, most int) ([]chat.Entry, error) {
	o := s.opener
	select {
	case o.turn <- struct{}{}:
		defer func() { <-o.turn }()
	case <-ctx.Done():
		return nil, contextError(ctx, "subscription")
	}
	if len(o.clear) == 0 && o.failed == nil {
		if err := s.openQueued(ctx); err != nil {
			return nil, err
		}
	}
	if len(o.clear) == 0 {
		return nil, o.failed
	}
	n := min(most, len(o.clear))
	entries := o.clear[:n:n]
	o.clear = o.clear[n:]
	return entries, nil
}

// openQueued waits until the subscription has received an entry, and then decrypts all queued entries.
func (s *Subscription) openQueued(ctx context.Context) error {
	o := s.opener
	if len(o.sealed) == 0 {
		first, err := s.nextQueued(ctx)
		if err != nil {
			return err
		}
		o.sealed = append(o.sealed, first)
		s.c.mu.Lock()
		for len(s.queue) > 0 {
			o.sealed = append(o.sealed, s.popLocked())
		}
		s.c.mu.Unlock()
	}
	var err error
	if !s.live {
		err = s.c.gapless(ctx, s.conv, o.last, o.sealed)
	}
	if err == nil {
		o.clear, err = s.c.Open(ctx, s.conv, o.sealed)
	}
	switch {
	case err == nil:
		o.last, o.sealed = new(o.sealed[len(o.sealed)-1]), nil
	case ctx.Err() != nil || retryable(chat.CodeOf(err)):
		return err
	default:
		o.failed, o.clear = err, nil
		s.end(err)
	}
	return nil
}
