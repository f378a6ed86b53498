package liveview

import (
	"context"
	"sync"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/cpubudget"
	"github.com/chatnode/chatnode/service/convlist"
	"github.com/chatnode/chatnode/service/queries"
	"github.com/chatnode/chatnode/wire"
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

// Session is the server side of a view's connection. Package session implements it.
type Session interface {
	// NextText returns the next frame. If there is none, it returns "", and reports whether the session has ended.
	NextText() (text string, ended bool)
	// UseFrame is like NextText, but lends the frame, if any, to a function.
	UseFrame(use func(text []byte)) (ended bool)
	// Tick closes the session if its token has expired.
	Tick(now time.Time)
	// Heard keeps the user online. The time is from mono.Now.
	Heard(at int64)
	// Left records that the client has closed the connection.
	Left()
	Close()
}

// Deps holds the dependencies of a [Service].
type Deps struct {
	Backend Backend
	Follow  convlist.Follow
	CPU     *cpubudget.Budget // may be nil

	// Attend starts a session. It has no subscription if subscribe is nil. The callback `wake` signals that it has a frame.
	Attend func(ctx context.Context, wake func(), who auth.Principal, subscribe *wire.SubscribeRequest) Session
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

func closeSession(s Session, left bool) {
	if left {
		s.Left()
	}
	s.Close()
}
