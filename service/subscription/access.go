package subscription

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/wire"
)

// Access follows a user's right to read a conversation. It ends exactly when a subscription would, because it is one. New entries only
// advance its cursor, and are read from the log only if they have left memory.
type Access struct {
	stream  *Stream
	changed wake.Signal
}

// WatchAccess returns once the user is known to have access. The context limits only this call. The caller must close the result.
func (s *Service) WatchAccess(ctx context.Context, who auth.Principal, id chat.ConvID) (*Access, error) {
	a := &Access{changed: wake.New()}
	prompt := *s
	prompt.Backlogs = nil // no client holds these pages, and a removal must not wait for other clients' memory
	a.stream = prompt.Listen(who, &wire.SubscribeRequest{Header: wire.Header{Conv: id}}, a.changed.Notify)
	if _, err := a.stream.Await(ctx, a.changed); err != nil {
		a.Close()
		return nil, err
	}
	a.changed.Notify() // the stream signals nothing more until its events have been taken
	return a, nil
}

// Changed signals that [Access.Check] is due.
func (a *Access) Changed() <-chan struct{} { return a.changed }

// Check returns the reason if access has just been lost. Call it every few seconds too, because the expiry of a token is not signaled.
func (a *Access) Check(now time.Time) error {
	a.stream.Tick(now)
	for {
		if e, ok := a.stream.Next(); !ok || e.Err != nil {
			return e.Err
		}
	}
}

// Close releases the watch.
func (a *Access) Close() { a.stream.Close(false) }
