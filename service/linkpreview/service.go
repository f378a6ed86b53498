package linkpreview

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/net/safedial"
)

const (
	fetchesMax = 64 // concurrent fetches per node
	waitersMax = 64 // callers waiting for the same fetch
	keptMax    = 4096
	keepTime   = 10 * time.Minute // cache lifetime; covers the time from pasting a link to sending the message
	missTime   = time.Minute      // cache lifetime for a link without a preview, whose site may have been down
	userBurst  = 10
)

// Service fetches and caches the link previews of one node.
type Service struct {
	transport *http.Transport
	fetchTime time.Duration
	perUser   *ratelimit.Rate
	life      context.Context
	end       context.CancelFunc
	work      sync.WaitGroup

	mu      sync.Mutex // guards the fields below; never held while running a callback
	waiting map[request][]func(chat.LinkPreview)
	kept    map[request]result
}

// request is the cache key. It includes the user, because a fast response would otherwise reveal that another user has sent the link.
type request struct {
	user chat.UserID
	link string
}

type result struct {
	preview chat.LinkPreview
	until   time.Time
}

// New returns a service that fetches at most perMinute pages per minute for each user. It stops when ctx is canceled.
func New(ctx context.Context, dialer *safedial.Dialer, perMinute int) *Service {
	s := &Service{
		transport: newTransport(*dialer), fetchTime: fetchTime, perUser: ratelimit.New(perMinute, time.Minute, min(perMinute, userBurst)),
		waiting: make(map[request][]func(chat.LinkPreview)), kept: make(map[request]result),
	}
	s.life, s.end = context.WithCancel(ctx)
	return s
}

// Close cancels all fetches and waits for them to finish.
func (s *Service) Close() {
	s.mu.Lock()
	s.end()
	s.mu.Unlock()
	s.work.Wait()
}

// Lookup returns the cached preview of a link that was recently fetched for the user. The preview is the zero value if the link has none.
func (s *Service) Lookup(user chat.UserID, link string) (p chat.LinkPreview, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r, ok := s.kept[request{user, link}]
	if !ok || time.Now().After(r.until) {
		return p, false
	}
	return r.preview, true
}

// Fetch fetches the preview of a link and calls the callback `done` once with the preview, or with the zero value if the link has none. If
// Fetch returns an error, it does not call `done`. Fetch does not block, and `done` must not block either.
func (s *Service) Fetch(user chat.UserID, link string, done func(chat.LinkPreview)) error {
	if p, known := s.Lookup(user, link); known {
		done(p)
		return nil
	}
	r := request{chat.UserID(strings.Clone(string(user))), strings.Clone(link)} // do not retain a large frame
	s.mu.Lock()
	defer s.mu.Unlock()
	waiters, begun := s.waiting[r]
	switch {
	case s.life.Err() != nil:
		return chat.E("preview", chat.ShuttingDn, "", nil)
	case len(waiters) == waitersMax, !begun && len(s.waiting) == fetchesMax:
		return &chat.Error{Code: chat.Busy,
			Msg: fmt.Sprintf("this node is already fetching too many link previews (limit: %d pages); try again later", fetchesMax), RetryAfter: time.Second}
	case !begun:
		if wait := s.perUser.Take(string(user)); wait > 0 {
			msg := "link preview rate limit exceeded (previews.per_minute): " + s.perUser.String()
			return &chat.Error{Code: chat.RateLimited, Msg: msg, RetryAfter: wait}
		}
		s.work.Go(func() { s.run(r) })
	}
	s.waiting[r] = append(waiters, done)
	return nil
}

func (s *Service) run(r request) {
	ctx, cancel := context.WithTimeout(s.life, s.fetchTime)
	defer cancel()
	var p chat.LinkPreview
	_ = contain.Do(nil, contain.Request, func() { p = fetch(ctx, s.transport, r.link) }) // the link then has no preview
	s.mu.Lock()
	waiters := s.waiting[r]
	delete(s.waiting, r)
	s.keep(r, p)
	s.mu.Unlock()
	for _, done := range waiters {
		done(p)
	}
}

// keep caches a result and drops expired ones. If the cache is full, it evicts an arbitrary entry. The caller must hold s.mu.
func (s *Service) keep(r request, p chat.LinkPreview) {
	now := time.Now()
	for other, kept := range s.kept {
		if now.After(kept.until) || len(s.kept) >= keptMax {
			delete(s.kept, other)
		}
	}
	life := keepTime
	if p.URL == "" {
		life = missTime
	}
	s.kept[r] = result{p, now.Add(life)}
}
