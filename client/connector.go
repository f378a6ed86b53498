package client

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
)

// dialPatienceMax caps the dial timeout, which doubles after each attempt that times out.
const dialPatienceMax = time.Minute

// connector keeps a client connected. It is a state machine that runs on one goroutine:
//
//	dialing → connected → disconnected → backingOff → dialing
//
// After a failed dial, the state "connected" is skipped. The state machine can stop only in the state "disconnected".
type connector struct {
	c      *Client
	places *places
	first  chan error // reports the first successful connection, or a permanent error, to Dial

	welcomed bool          // the client has connected at least once
	attempt  int           // consecutive failures; the exponent of the backoff
	refusals int           // token rejections since the last successful handshake
	patience time.Duration // the timeout of the next dial
	back     *comeback     // set while the client retries the node that it was last connected to
	lastErr  error         // why there is no connection
}

// state is one state of the connection state machine. The function does that state's work and returns the next state,
// or nil to stop.
type state func(context.Context) state

func newConnector(c *Client) *connector {
	return &connector{c: c, places: newPlaces(c.addresses, c.cfg.InOrder), first: make(chan error, 1), patience: c.cfg.DialTimeout}
}

func (r *connector) run(ctx context.Context) {
	defer close(r.c.done)
	defer r.c.working.Wait()
	for next := r.dialing; next != nil; {
		next = next(ctx)
	}
}

func (r *connector) dialing(ctx context.Context) state {
	began := mono.Now()
	ctx, address := r.back.next(ctx, r.places)
	cn, err := r.c.connect(ctx, address, r.patience)
	if err == nil {
		return r.connected(cn, address)
	}
	if mono.Since(began) >= r.patience {
		// A node queues handshakes when thousands arrive at once, and a client that times out loses its position in that
		// queue.
		r.patience = min(2*r.patience, max(r.c.cfg.DialTimeout, dialPatienceMax))
	}
	if r.back != nil {
		r.back = r.back.failed(err)
	}
	return r.disconnected(err)
}

func (r *connector) connected(cn *conn, address string) state {
	return func(ctx context.Context) state {
		if !r.welcomed {
			r.first <- nil
		}
		r.welcomed, r.refusals, r.patience = true, 0, r.c.cfg.DialTimeout
		began := mono.Now()
		err := r.c.serve(ctx, cn)
		lasted, cameBack := mono.Since(began) >= r.c.cfg.BackoffMax, r.back != nil
		r.back = r.back.end()
		if lasted { // a short-lived connection counts as a failed attempt
			r.attempt = 0
		}
		if lasted || !cameBack { // otherwise the node is up but keeps dropping connections, so try another
			r.back = r.c.comeBack(ctx, address, err)
		}
		return r.disconnected(err)
	}
}

func (r *connector) disconnected(err error) state {
	return func(ctx context.Context) state {
		if ctx.Err() != nil {
			r.c.fail(fault("client", chat.Canceled, "the client is closed; pending requests may or may not have taken effect", nil))
			return nil
		}
		r.lastErr = err
		if chat.CodeOf(err) == chat.Unauthenticated && (!r.welcomed || !errors.Is(err, errNoToken)) {
			r.refusals++
		}
		// After the first connection, plain HTTP is more likely to come from a captive portal than from a wrong address.
		wrongScheme := !r.welcomed && jsonapi.LacksTLS(err)
		if !wrongScheme && !final(err, r.refusals) {
			return r.backingOff
		}
		r.c.log.Error("client stopped reconnecting after a permanent error", "err", err)
		r.c.fail(err)
		if !r.welcomed {
			r.first <- err
		}
		return nil
	}
}

func (r *connector) backingOff(ctx context.Context) state {
	cfg := &r.c.cfg
	// Cap the retry delay that the node requested, because another node may have capacity now.
	pause := max(jitter(cfg.BackoffMin, r.c.longestPause(), r.attempt), min(retryAfter(r.lastErr), cfg.BackoffMax))
	r.c.log.Info("client is reconnecting", "err", r.lastErr, "pause_ms", pause.Milliseconds(), "attempt", r.attempt)
	r.attempt++
	select {
	case <-time.After(pause):
	case <-r.back.over():
	case <-ctx.Done():
	}
	if r.back == nil || r.back.away.Err() != nil {
		r.back = nil
		r.c.discover(ctx, r.places)
	}
	return r.dialing
}

// sendingPauseMax caps the delay between dials while a message is waiting to be sent. The full backoff would
// delay the message by seconds after the nodes recover.
const sendingPauseMax = time.Second

func (c *Client) longestPause() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.box.expiring == nil || c.cfg.ownPauses() {
		return c.cfg.BackoffMax
	}
	return sendingPauseMax
}

// errNoToken marks a failure of the token source, such as a network error, that does not mean that the user is
// unauthorized. Such failures stop the client only before its first connection.
var errNoToken = errors.New("no token is available")

func tokenError(err error) error {
	if code := chat.CodeOf(err); code != chat.Unauthenticated && code != chat.Forbidden {
		err = fmt.Errorf("%w: %w", errNoToken, err)
	}
	reason, args := chat.ReasonOf(err) // such as the need for a second factor
	return fault("dial", chat.Unauthenticated, "cannot get a token from the token source", err).WithReason(reason).WithArgs(args)
}

// final reports whether err is permanent, so that reconnecting is pointless. A token can expire in transit, so
// only a second rejection is permanent.
func final(err error, refusals int) bool {
	switch chat.CodeOf(err) {
	case chat.Replaced, chat.UnsupportedVer, chat.WrongClust, chat.Forbidden, chat.Invalid:
		return true
	case chat.Unauthenticated:
		return refusals > 1
	default:
		return false
	}
}

// jitter returns a random backoff in [0, min(longest, shortest·2^attempt)).
func jitter(shortest, longest time.Duration, attempt int) time.Duration {
	limit := longest
	if attempt < 16 {
		limit = min(longest, shortest<<attempt)
	}
	return rand.N(limit)
}

func retryAfter(err error) time.Duration {
	if e, ok := errors.AsType[*chat.Error](err); ok {
		return e.RetryAfter
	}
	return 0
}
