package calls

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Session is a subscription on behalf of a participant. Package session implements it.
type Session interface {
	// NextText returns the next frame. If there is none, it returns "", and reports whether the session has ended.
	NextText() (text string, ended bool)
	// Tick ends the session if its token has expired.
	Tick(now time.Time)
	Close()
}

// access follows a participant's right to read the conversation (C2). It uses a subscription, because everything that ends access already
// ends those. The entries are discarded.
type access struct {
	session    Session
	frames     wake.Signal
	subscribed bool
}

// openAccess returns once the participant is known to be a member. The caller must close the session.
func openAccess(ctx context.Context, deps *Deps, who *auth.Principal, id chat.ConvID) (*access, error) {
	a := &access{frames: wake.New()}
	a.session = deps.Listen(context.Background(), a.frames.Notify, *who, &wire.SubscribeRequest{Header: wire.Header{Ref: 1, Conv: id}})
	err := a.check()
	for err == nil && !a.subscribed {
		select {
		case <-a.frames:
			err = a.check()
		case <-ctx.Done():
			err = router.ContextError(ctx, "call")
		}
	}
	if err != nil {
		a.session.Close()
		return nil, err
	}
	return a, nil
}

// check consumes the session's frames, and returns an error if access has ended.
func (a *access) check() error {
	for {
		text, ended := a.session.NextText()
		if ended && text == "" {
			return chat.E("call", chat.Unavailable, "the session has ended; try again", nil)
		}
		if text == "" {
			return nil
		}
		for frame := wire.NewDecoder(text); frame.Next(); {
			var r wire.Reply
			if err := frame.Reply(&r); err != nil {
				return chat.E("call", chat.Internal, "", err)
			}
			switch r.Type {
			case wire.Subscribed:
				a.subscribed = true
			case wire.Unsubscribed:
				return errSeatLost()
			case wire.Error, wire.Bye:
				return &chat.Error{Op: "call", Code: r.Code, Reason: r.Reason, Args: r.Args, Msg: r.Message}
			}
		}
	}
}

// connection is the media connection that one offer has created.
type connection struct {
	user   chat.UserID
	seatID chat.ClientID
	access *access
	peer   *media.Peer
}

// run returns when the participant loses access or the peer ends, and closes both. It reports whether the peer was seen connected.
func (c *connection) run() (wasConnected bool) {
	defer c.access.session.Close()
	defer c.peer.Close()
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	for c.access.check() == nil {
		wasConnected = wasConnected || c.peer.Connected()
		select {
		case <-c.peer.Done():
			return wasConnected
		case <-c.access.frames:
		case now := <-tick.C:
			c.access.session.Tick(now)
		}
	}
	return wasConnected
}
