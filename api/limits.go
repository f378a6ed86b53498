package api

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/authz"
)

// admit rejects a request whose connection exceeds the connection limit. It uses short deadlines, because other connections may
// be waiting to be rejected too.
func (s *Server) admit(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.deps.Admit == nil || s.deps.Admit(c.Request(), s.always[c.Path()]) {
			return next(c)
		}
		rc, until := http.NewResponseController(c.Response().Writer), time.Now().Add(refusalWait)
		_ = errors.Join(rc.SetReadDeadline(until), rc.SetWriteDeadline(until)) // see limitWriting for why the error is ignored
		return retryafter.Error(chat.Busy,
			fmt.Sprintf("this node has reached its limit of %d connections; try again or use another node", s.deps.Places), time.Second)
	}
}

// limitGuesses throttles an IP address that has sent too many invalid tokens.
func (s *Server) limitGuesses(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		r := c.Request()
		if s.deps.BadTokens == nil || r.Header.Get(echo.HeaderAuthorization) == "" {
			return next(c)
		}
		from := ratelimit.Network(ratelimit.Host(r))
		if wait := s.deps.BadTokens.Wait(from); wait > 0 {
			return retryafter.Error(chat.RateLimited, "too many invalid tokens from this IP address; the rate limit is "+s.deps.BadTokens.String(), wait)
		}
		err := next(c)
		if chat.CodeOf(err) == chat.Unauthenticated {
			s.deps.BadTokens.Take(from)
		}
		return err
	}
}

// refusalWait is the deadline for a connection that is being rejected because of the connection limit.
const refusalWait = 2 * time.Second

// acquireSlot acquires a work slot, which is one unit of the limit on concurrent requests. It returns a busy error if
// no slot is free.
func (c *call) acquireSlot() error {
	select {
	case c.s.slots <- struct{}{}:
		c.slot = true
		return nil
	default:
		return busy(cap(c.s.slots), "requests")
	}
}

// releaseSlot releases the request's work slot (its share of the limit on concurrent requests), if it holds one.
func (c *call) releaseSlot() {
	if c.slot {
		c.slot = false
		<-c.s.slots
	}
}

// transfer runs fn, which waits for the request body. While fn runs, the request counts against the limit on concurrent transfers
// instead of the general limit on concurrent requests. Slow clients thus delay only other transfers (invariant H5).
func (c *call) transfer(fn func()) error {
	c.releaseSlot()
	select {
	case c.s.transfers <- struct{}{}:
		defer func() { <-c.s.transfers }()
	default:
		return busy(cap(c.s.transfers), "transfers of request bodies")
	}
	fn()
	return nil
}

// waiting runs a long poll or an event stream. Such requests have their own concurrency limit, and do not count against the
// general one. If the query parameters are invalid, waiting returns that error instead.
func (c *call) waiting(what string, wait func() error) error {
	if c.query.err != nil {
		return c.query.err
	}
	owner := authz.ConnectionOwner(&c.who)
	if err := c.s.deps.Users.Acquire(owner); err != nil {
		return err
	}
	defer c.s.deps.Users.Release(owner)
	select {
	case c.s.waiters <- struct{}{}:
		defer func() { <-c.s.waiters }()
	default:
		return busy(cap(c.s.waiters), what)
	}
	c.releaseSlot()
	return wait()
}
