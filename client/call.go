package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/wire"
)

// call is a pending request of any type other than send.
type call struct {
	op       string
	ref      uint64
	req      wire.Request
	done     func(*wire.Reply, error) // nil if the caller has stopped waiting
	once     bool                     // do not retry after a reconnect
	wired    bool
	attempts int
}

// in returns a request header for the conversation conv.
func in(conv chat.ConvID) wire.Header { return wire.Header{Conv: conv} }

// callsMax is the maximum number of pending requests per client.
const callsMax = 1 << 16

// startCall queues k. The caller must hold c.mu.
func (c *Client) startCall(k *call) {
	c.callRef = c.callRef%generationMax + 1
	k.ref = c.callRef<<1 | 1
	k.req.Head().Ref = k.ref
	c.calls[k.ref] = k
	c.callWait = append(c.callWait, k)
	c.fill()
}

// do sends req and waits for the response, retrying across reconnects.
func (c *Client) do(ctx context.Context, req wire.Request) (wire.Reply, error) {
	return c.doAs(ctx, req.Type().String(), req)
}

// doAs is like do, but uses op as the operation name in errors.
func (c *Client) doAs(ctx context.Context, op string, req wire.Request) (wire.Reply, error) {
	type answer struct {
		r   wire.Reply
		err error
	}
	got := make(chan answer, 1)
	k, err := c.begin(op, req, func(r *wire.Reply, err error) {
		if err != nil {
			got <- answer{err: err}
			return
		}
		got <- answer{r: *r}
	})
	if err != nil {
		return wire.Reply{}, err
	}
	select {
	case a := <-got:
		return a.r, a.err
	case <-ctx.Done():
		c.mu.Lock()
		k.done = nil
		if !k.wired {
			delete(c.calls, k.ref)
			c.trimCalls()
		}
		c.mu.Unlock()
		select {
		case a := <-got:
			return a.r, a.err
		default:
			return wire.Reply{}, contextError(ctx, op)
		}
	}
}

func (c *Client) begin(op string, req wire.Request, done func(*wire.Reply, error)) (*call, error) {
	if err := checkRequest(op, req); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failed != nil {
		return nil, c.failed
	}
	if len(c.calls) >= callsMax {
		return nil, fault(op, chat.Busy, fmt.Sprintf("too many pending requests (limit: %d); wait for some to complete", callsMax), nil)
	}
	k := &call{op: op, req: req, done: done}
	c.startCall(k)
	return k, nil
}

// trimCalls removes abandoned calls from the write queue once they make up most of it. Otherwise the queue would
// grow while the node is unresponsive or disconnected.
func (c *Client) trimCalls() {
	if len(c.callWait) > 2*len(c.calls)+64 {
		c.callWait = slices.DeleteFunc(c.callWait, func(k *call) bool { return c.calls[k.ref] != k })
	}
}

// checkRequest rejects a request that any node would reject. This matters most for a request that exceeds the
// frame size: it would get no response, and would break every connection that it is retried on.
func checkRequest(op string, req wire.Request) error {
	var title string
	var changes []chat.Change
	switch req := req.(type) {
	case *wire.CreateRequest:
		title, changes = req.Title, req.Members
	case *wire.MembersRequest:
		changes = req.Changes
	case *wire.AlterRequest:
		title = req.Settings.Title
	}
	switch {
	case len(changes) > chat.MembersPerCommand:
		return fault(op, chat.TooLarge, fmt.Sprintf("too many members in one request (limit: %d); split them into several requests", chat.MembersPerCommand), nil)
	case !utf8.ValidString(title):
		return fault(op, chat.InvalidUTF8, "the title is not valid UTF-8", nil)
	}
	for _, ch := range changes {
		if ch.Role > chat.Owner {
			return fault(op, chat.Invalid, "invalid member role: use reader, writer, admin or owner", nil)
		}
	}
	if err := req.Check(); err != nil {
		code, msg, _ := wire.Explain(err)
		reason, args := chat.ReasonOf(err)
		return fault(op, code, msg, nil).WithReason(reason).WithArgs(args)
	}
	if size := len(wire.AppendRequest(make([]byte, 0, 256), req)); size+frameSlack > wire.FrameBytesMax {
		return fault(op, chat.TooLarge,
			fmt.Sprintf("the request is too large: it has %d bytes as JSON, and the frame size limit is %d bytes", size, wire.FrameBytesMax), nil)
	}
	return nil
}

// takeCall removes and returns the pending call for ref, or nil if there is none.
func (c *Client) takeCall(ref uint64) *call {
	k := c.calls[ref]
	if k == nil {
		return nil
	}
	delete(c.calls, ref)
	if k.wired {
		c.onWire--
	}
	return k
}

// answerCall delivers a response to its caller, or retries the request if the error is temporary.
func (c *Client) answerCall(r *wire.Reply) {
	c.mu.Lock()
	k := c.takeCall(r.Ref)
	if k == nil {
		c.mu.Unlock()
		return
	}
	var err error
	if r.Type == wire.Error {
		e := replyError(k.op, r)
		_, key := k.req.(*wire.KeyRequest) // key requests have hourly and daily rate limits
		long := key && e.Code == chat.RateLimited && r.RetryAfterMS > uint64(max(c.cfg.SendTimeout, time.Minute).Milliseconds())
		if retryable(e.Code) && !k.once && k.done != nil && !long {
			c.repeatCall(k, e.RetryAfter)
			c.fill()
			c.mu.Unlock()
			return
		}
		err = e
	}
	done := k.done
	c.fill()
	c.mu.Unlock()
	if done == nil {
		return
	}
	if err != nil {
		done(nil, err)
		return
	}
	own := *r
	done(&own, nil)
}

// repeatCall queues k again after a backoff.
func (c *Client) repeatCall(k *call, pause time.Duration) {
	k.wired = false
	c.calls[k.ref] = k
	pause = max(pause, jitter(c.cfg.BackoffMin, c.cfg.BackoffMax, k.attempts))
	k.attempts++
	time.AfterFunc(pause, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.calls[k.ref] != k || k.wired {
			return
		}
		if !slices.Contains(c.callWait, k) {
			c.callWait = append(c.callWait, k)
		}
		c.fill()
	})
}

// requeueCalls prepares the pending calls for a new connection. It queues them in their original order, and
// drops those that were tied to the old connection or abandoned.
func (c *Client) requeueCalls() {
	c.onWire = 0
	c.callWait = c.callWait[:0]
	for ref, k := range c.calls {
		k.wired = false
		if k.once || k.done == nil {
			delete(c.calls, ref)
			continue
		}
		c.callWait = append(c.callWait, k)
	}
	slices.SortFunc(c.callWait, func(a, b *call) int { return cmp.Compare(a.ref, b.ref) })
}
