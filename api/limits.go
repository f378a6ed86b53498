package api

import (
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ratelimit"
	"github.com/chatnode/chatnode/service/session"
)

// answerBytesFree is what an answer may have that needs no place to be written:
// about what a connection takes without its client.
const answerBytesFree = 64 << 10

// limitWriting ends the writing of an answer that its client does not take. The
// connection's next request has its own time.
func (s *Server) limitWriting(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		// An error says that the connection knows no deadlines, as in tests.
		_ = http.NewResponseController(c.Response().Writer).SetWriteDeadline(time.Now().Add(s.cfg.RequestWait))
		return next(c)
	}
}

// admit refuses a request whose connection is one too many, at once and in a moment: others
// wait to be told the same.
func (s *Server) admit(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		if s.deps.Admit == nil || s.deps.Admit(c.Request(), s.always[c.Path()]) {
			return next(c)
		}
		rc, until := http.NewResponseController(c.Response().Writer), time.Now().Add(refusalWait)
		_ = errors.Join(rc.SetReadDeadline(until), rc.SetWriteDeadline(until)) // as in limit
		return session.RetryAfter(chat.Busy,
			fmt.Sprintf("this node has reached its limit of %d connections; try again or use another node", s.deps.Places), time.Second)
	}
}

// limitGuesses makes an address wait that has sent many tokens that do not hold.
func (s *Server) limitGuesses(next echo.HandlerFunc) echo.HandlerFunc {
	return func(c echo.Context) error {
		r := c.Request()
		if s.deps.BadTokens == nil || r.Header.Get(echo.HeaderAuthorization) == "" {
			return next(c)
		}
		from := ratelimit.Network(ratelimit.Host(r))
		if wait := s.deps.BadTokens.Wait(from); wait > 0 {
			return session.RetryAfter(chat.RateLimited, "too many invalid tokens from this IP address; the rate limit is "+s.deps.BadTokens.String(), wait)
		}
		err := next(c)
		if chat.CodeOf(err) == chat.Unauthenticated {
			s.deps.BadTokens.Take(from)
		}
		return err
	}
}

// refusalWait is how long a client may take over the answer that there is no place.
const refusalWait = 2 * time.Second

// acquireSlot takes a slot among the requests in work.
func (c *call) acquireSlot() error {
	select {
	case c.s.slots <- struct{}{}:
		c.slot = true
		return nil
	default:
		return busy(cap(c.s.slots), "requests")
	}
}

// releaseSlot gives the slot back, if it is held.
func (c *call) releaseSlot() {
	if c.slot {
		c.slot = false
		<-c.s.slots
	}
}

// transfer runs fn, which waits for the client: it is no work, and clients that
// are slow with it hold up each other, and nobody else (H5).
func (c *call) transfer(fn func()) error {
	c.releaseSlot()
	select {
	case c.s.transfers <- struct{}{}:
		defer func() { <-c.s.transfers }()
	default:
		return busy(cap(c.s.transfers), "transfers of large requests and responses")
	}
	fn()
	return nil
}

// waiting runs a long poll or a stream, which is no request in work, unless the query has a fault.
func (c *call) waiting(what string, wait func() error) error {
	if c.query.err != nil {
		return c.query.err
	}
	select {
	case c.s.waiters <- struct{}{}:
		defer func() { <-c.s.waiters }()
	default:
		return busy(cap(c.s.waiters), what)
	}
	c.releaseSlot()
	return wait()
}
