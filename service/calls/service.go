package calls

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/late"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/internal/ops/obs"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
)

// requestWait limits the work for one request of a client, and is longer than an election.
const requestWait = 10 * time.Second

// Deps holds the dependencies of a [Service].
type Deps struct {
	Backend writes.Backend
	Sender  *writes.Sender
	Self    rows.CallHost   // this server
	Network network.Network // for forwarded offers
	Logger  *slog.Logger

	Subscriptions *subscription.Service // follows the access of each participant (C2)

	// Secret returns the current auth secret, which protects forwarded offers.
	Secret func() *auth.HS256
	// Verify authenticates the token in a forwarded offer.
	Verify func(token string) (auth.Principal, error)
}

// Service executes the requests that concern calls. It is safe for concurrent use.
type Service struct {
	deps      Deps
	host      *host // nil if this server has calls turned off
	unreached obs.Rarely
	offers    *ratelimit.Rate // by user
	starts    *ratelimit.Rate // by user and conversation
}

// New returns a Service for a valid configuration. If calls are enabled on a fixed port, it starts the media process, so that a port that
// is in use fails the server's start and not the first call. The caller must call [Service.Close].
func New(cfg Config, deps Deps) (*Service, error) {
	s := &Service{deps: deps, offers: ratelimit.New(offersPerMinute, time.Minute, offersBurst), starts: ratelimit.New(startsPerHour, time.Hour, startsBurst)}
	if !cfg.Enabled() {
		return s, nil
	}
	s.host = newHost(cfg, deps)
	if cfg.hasFixedPort() {
		if _, err := s.host.mediaProcess(); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Caller is the authenticated sender of a request.
type Caller struct {
	Who    auth.Principal
	Device chat.DeviceID
}

// Join is a request to start or join a call. See [conv.JoinCall] for its fields.
type Join struct {
	Conv     chat.ConvID
	ID       chat.ClientID
	Call     chat.Seq
	Video    bool
	TakeOver bool
	To       chat.UserID
}

// Join gives the caller a seat, and returns the call and the seat's number.
func (s *Service) Join(ctx context.Context, from *Caller, req Join) (call *chat.Call, seat int, err error) {
	if s.host == nil {
		return nil, 0, errDisabled()
	}
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	cmd := conv.JoinCall{
		Conv: req.Conv, User: from.Who.User, Device: from.Device, ClientID: req.ID, Call: req.Call, Video: req.Video, TakeOver: req.TakeOver, Direct: req.To,
	}
	if err := s.deps.Sender.CheckCall(ctx, &from.Who, &cmd); err != nil {
		return nil, 0, err
	}
	if err := s.proposeJoin(ctx, &from.Who, cmd); err != nil {
		return nil, 0, err
	}
	row, err := router.Ask(ctx, s.deps.Backend, reads.CallQuery{Conv: req.Conv, User: from.Who.User})
	if err != nil {
		return nil, 0, err
	}
	if row.ID == 0 {
		return nil, 0, errEnded()
	}
	if seat = row.SeatWithID(from.Who.User, req.ID); seat < 0 { // a retry of a join whose seat has been freed
		return nil, 0, errSeatLost()
	}
	return row.Shown(), seat, nil
}

// proposeJoin applies the rate limit for starting calls. Only a call that has started counts, so that retries during an outage use nothing up.
func (s *Service) proposeJoin(ctx context.Context, who *auth.Principal, cmd conv.JoinCall) error {
	key := string(cmd.User) + " " + string(cmd.Conv)
	if cmd.Call == 0 {
		if err := errRateLimited("calls started in this conversation", s.starts, s.starts.Wait(key)); err != nil {
			return err
		}
	}
	// The result is awaited even if the caller disconnects, who could otherwise ring without being counted.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), requestWait)
	defer cancel()
	// With the request's key, a late copy neither takes a seat nor starts another call.
	backend := writes.BackendFor(writes.WithKey(s.deps.Backend, late.Key{Caller: cmd.User, ID: cmd.ClientID}), who)
	result, err := propose(ctx, backend, cmd.Conv, cmd)
	if started := result.Ack.Seq != 0 && !result.Ack.Dup; started {
		s.starts.Take(key)
	}
	return err
}

// Leave frees the user's seat, or declines the call if seatID is zero. It works on a server that has calls turned off too.
func (s *Service) Leave(ctx context.Context, user chat.UserID, id chat.ConvID, call chat.Seq, seatID chat.ClientID) error {
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	_, err := propose(ctx, s.deps.Backend, id, conv.LeaveCall{Conv: id, User: user, Call: call, SeatID: seatID})
	return err
}

// HandOver gives up the calls that this server hosts, so that their participants connect through other servers. The server hosts no
// call until [Service.Resume].
func (s *Service) HandOver(ctx context.Context) {
	if s.host != nil {
		s.host.handOver(ctx)
	}
}

// Resume lets the server host calls again after [Service.HandOver].
func (s *Service) Resume() {
	if s.host != nil {
		s.host.setRetired(false)
	}
}

// Close hands the hosted calls over, and stops the media process.
func (s *Service) Close(ctx context.Context) error {
	if s.host != nil {
		s.host.close(ctx)
	}
	return nil
}

// Stats describes the calls that a server hosts.
type Stats struct {
	Calls        int    // with at least one media connection, established or not
	Participants int    // whose media connection is established
	Takeovers    uint64 // calls that this server took from a host that did not answer
	Unconnected  uint64 // media connections that ended without having been established
	Media        media.Stats
}

// Stats returns the current numbers.
func (s *Service) Stats() Stats {
	if s.host == nil {
		return Stats{}
	}
	return s.host.stats()
}

// propose waits for a command until the deadline of ctx, and returns its rejection as an error.
func propose(ctx context.Context, b writes.Backend, id chat.ConvID, cmd fsm.Command) (fsm.Result, error) {
	deadline, _ := ctx.Deadline()
	result, err := router.Await(ctx, func(done func(fsm.Result, error)) { b.Propose(id, fsm.Encode(nil, cmd), deadline, done) })
	if err != nil && ctx.Err() != nil {
		return result, router.ContextError(ctx, "call")
	}
	return result, cmp.Or(err, result.Err("call"))
}

func errDisabled() error {
	return chat.E("call", chat.Forbidden, "calls are turned off on this server; an operator can enable them with calls.listen", nil).
		WithReason(chat.ReasonCallsDisabled)
}

func errSeatLost() error {
	return chat.E("call", chat.Conflict, "this device no longer has a seat in the call; join it again", nil).WithReason(chat.ReasonCallSeatLost)
}

func errEnded() error {
	return chat.E("call", chat.Invalid, "this call has ended", nil).WithReason(chat.ReasonCallEnded)
}
