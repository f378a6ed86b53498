package liveview

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/tuning/cpubudget"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/service/subscription"
)

const (
	readWait     = 10 * time.Second       // for the reads of one event
	refreshEvery = 250 * time.Millisecond // how long the changes of a message are combined
)

// Backend gives access to the replicated log. A node's router implements it.
type Backend interface {
	queries.Backend
	convlist.Backend
}

// Deps holds the dependencies of a [Service].
type Deps struct {
	Backend Backend
	Follow  convlist.Follow
	CPU     *cpubudget.Budget // may be nil

	Subscriptions *subscription.Service

	// People returns the users whose profiles the viewer may see.
	People func(ctx context.Context, viewer *auth.Principal, users []chat.UserID) ([]Person, error)
}

// Service opens live views. It is safe for concurrent use.
type Service struct {
	deps   Deps
	people *people

	mu    sync.Mutex // guards rooms; never held together with another lock
	rooms map[roomKey]*room
}

// New returns a Service.
func New(deps Deps) *Service {
	return &Service{deps: deps, people: newPeople(deps.People), rooms: make(map[roomKey]*room)}
}

func (s *Service) log() *slog.Logger { return s.deps.Subscriptions.Logger }

// Request holds what is needed to open any view.
type Request struct {
	Who    auth.Principal
	Cursor string // of the last event that the client has applied; "" for none
	Wake   func() // asks for a call of [View.Next]; must not block
}

// View is an open live view. Calls of its methods must not overlap.
type View interface {
	// Next returns the next event, which is empty if nothing has changed. It may wait for reads. After the last event, it sets `ended`.
	Next(ctx context.Context) (e Event, ended bool)
	// Tick must be called every few seconds while the client is connected, and be followed by Next.
	Tick(now time.Time)
	// Close releases the view. Set `left` if the client has closed the connection.
	Close(left bool)
}
