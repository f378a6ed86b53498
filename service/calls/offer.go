package calls

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/retryafter"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/shard/router"
)

// hostsTriedMax limits how often one offer follows a call to a new host, which happens when servers compete for it.
const hostsTriedMax = 3

// Offer is a participant's request for a media connection.
type Offer struct {
	Conv   chat.ConvID   `json:"conv"`
	Call   chat.Seq      `json:"call"`
	SeatID chat.ClientID `json:"seat_id"`
	SDP    []byte        `json:"sdp"` // as a string, JSON could make it six times as long
}

// Answer is the host's response to an [Offer].
type Answer struct {
	SDP   string `json:"sdp"`
	Epoch uint64 `json:"epoch"` // the participant must make a new offer when the call's epoch exceeds it
}

// Offer connects the caller's seat to the call's host. The token is the caller's, which another host verifies for itself.
func (s *Service) Offer(ctx context.Context, from *Caller, token string, offer Offer) (Answer, error) {
	if len(offer.SDP) > media.OfferBytesMax { // checked here too, because a host that cannot read a forwarded offer would lose the call
		return Answer{}, chat.E("call", chat.TooLarge, fmt.Sprintf("the offer exceeds the limit of %d bytes", media.OfferBytesMax), nil)
	}
	if err := errRateLimited("offers", s.offers, s.offers.Take(string(from.Who.User))); err != nil {
		return Answer{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	for range hostsTriedMax {
		call, seat, err := s.findSeat(ctx, from, offer)
		if err != nil {
			return Answer{}, err
		}
		if call.Host == s.deps.Self && s.host != nil {
			return s.host.connect(ctx, &from.Who, &call, seat, offer.SDP)
		}
		var failure error
		if call.Host.URL != "" && call.Host != s.deps.Self {
			var answer Answer
			answer, failure = s.forward(ctx, call.Host, forwardedOffer{Offer: offer, Token: token, Device: from.Device})
			if !errors.Is(failure, errNoHost) {
				return answer, failure
			}
		}
		if err := s.becomeHost(ctx, &call, failure); err != nil {
			return Answer{}, err
		}
	}
	return Answer{}, retryafter.Error(chat.Unavailable, "the call is moving to another server; try again", time.Second)
}

// findSeat reads the call, and returns the number of the seat that the offer names. Only its holder gets past this check (C1).
func (s *Service) findSeat(ctx context.Context, from *Caller, offer Offer) (call rows.ActiveCall, seat int, err error) {
	call, err = router.Ask(ctx, s.deps.Backend, reads.CallQuery{Conv: offer.Conv, User: from.Who.User})
	if err != nil {
		return call, 0, err
	}
	if call.ID != offer.Call {
		return call, 0, errEnded()
	}
	seat = call.SeatWithID(from.Who.User, offer.SeatID)
	if seat < 0 || call.Seats[seat].Device != from.Device {
		return call, 0, errSeatLost()
	}
	return call, seat, nil
}

// becomeHost proposes this server as the call's host. Another server may win. The failure is that of the current host, if there is one.
func (s *Service) becomeHost(ctx context.Context, call *rows.ActiveCall, failure error) error {
	switch {
	case s.host == nil && call.Epoch == 0:
		return errDisabled()
	case s.host == nil: // other servers have calls turned on, so the client should keep trying
		return chat.E("call", chat.Unavailable, "the call has lost its host, and this server hosts no calls; try another server", failure).
			WithReason(chat.ReasonCallMediaFailed)
	}
	if _, err := s.host.readyProcess(); err != nil {
		return err
	}
	result, err := propose(ctx, s.deps.Backend, call.Conv, conv.HostCall{Conv: call.Conv, Call: call.ID, Epoch: call.Epoch, Host: s.deps.Self})
	if err != nil || failure == nil {
		return err
	}
	moved, err := conv.CallOf(result)
	if err != nil || moved.Host != s.deps.Self {
		return err
	}
	s.host.takeovers.Add(1)
	if held, ok := s.unreached.Now(time.Now()); ok {
		s.deps.Logger.Warn("took over a call whose host did not answer; if that server is running, check that this one can reach its advertise.client",
			"host", call.Host.Node, "url", call.Host.URL, "err", failure, "not_logged", held)
	}
	return nil
}
