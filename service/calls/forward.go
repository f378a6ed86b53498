package calls

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/network"
	"github.com/chatnode/chatnode/service/calls/media"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

// Offers travel between servers over the client port, because front-ends have no other. That port may have no TLS, or a certificate that
// is valid only for a public name. Both directions are therefore encrypted with the auth secret, which also proves that a server wrote them.

// ForwardPath is the endpoint at which a host accepts offers from the other servers of its cluster.
const ForwardPath = "/v1/calls/forwarded"

const (
	forwardWait     = 2 * time.Second         // a host that takes longer loses the call
	forwardLife     = 10 * time.Second        // limits the replay of a recorded request
	forwardBytesMax = 2 * media.OfferBytesMax // an offer in base64, and a token
)

// errNoHost means that the server in a call's row does not forward its media, so another server should take the call over.
var errNoHost = errors.New("the call's host is unavailable")

type forwardedOffer struct {
	Offer
	Token  string        `json:"token"`
	Device chat.DeviceID `json:"device"`
	SentMS int64         `json:"sent"`
	Nonce  string        `json:"nonce"` // ties the response to this request
}

// forwardedAnswer has an answer, a problem for the client, or the reason why the server does not host the call.
type forwardedAnswer struct {
	Answer   Answer        `json:"answer"`
	Problem  *wire.Problem `json:"problem,omitempty"`
	Declined string        `json:"declined,omitempty"`
}

func (s *Service) offerPurpose() string { return "call offer " + router.ClusterOf(s.deps.Backend) }

func answerPurpose(nonce string) string { return "call answer " + nonce }

func (s *Service) encrypt(purpose string, v any) []byte {
	plain, _ := json.Marshal(v) // cannot fail for the types of this file
	return s.deps.Secret().Encrypt(purpose, plain)
}

func (s *Service) decrypt(purpose string, body io.Reader, into any) error {
	encrypted, err := io.ReadAll(io.LimitReader(body, forwardBytesMax))
	if err != nil {
		return err
	}
	plain, ok := s.deps.Secret().Decrypt(purpose, encrypted)
	if !ok {
		return errors.New("the message is not encrypted with this cluster's auth secret")
	}
	return json.Unmarshal(plain, into)
}

// forward sends an offer to the call's host. The error wraps [errNoHost] if the host is unreachable or declines.
func (s *Service) forward(ctx context.Context, to rows.CallHost, offer forwardedOffer) (Answer, error) {
	offer.SentMS, offer.Nonce = s.deps.Backend.Clock().Now().UnixMilli(), rand.Text()
	reply, err := s.post(ctx, to.URL+ForwardPath, &offer)
	switch p := reply.Problem; {
	case ctx.Err() != nil: // the host may be healthy
		return Answer{}, router.ContextError(ctx, "call")
	case err != nil:
		return Answer{}, fmt.Errorf("%w: %w", errNoHost, err)
	case reply.Declined != "":
		return Answer{}, fmt.Errorf("%w: %s", errNoHost, reply.Declined)
	case p != nil:
		wait := time.Duration(p.RetryAfterMS) * time.Millisecond
		return Answer{}, &chat.Error{Op: "call", Code: p.Code, Msg: p.Detail, Reason: p.Reason, Args: p.Args, RetryAfter: wait}
	}
	return reply.Answer, nil
}

func (s *Service) post(ctx context.Context, url string, offer *forwardedOffer) (reply forwardedAnswer, err error) {
	wait := s.deps.Backend.RoundTrip().Timeout(forwardWait)
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(s.encrypt(s.offerPurpose(), offer)))
	if err != nil {
		return reply, err
	}
	// A bare transport follows no redirect and uses no proxy (C4). The encryption of the bodies replaces the check of the certificate.
	transport := &http.Transport{
		DialContext: network.Dialer(s.deps.Network, wait), DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
	}
	res, err := transport.RoundTrip(req)
	if err != nil {
		return reply, err
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusOK {
		return reply, fmt.Errorf("it responded with the status %d", res.StatusCode)
	}
	err = s.decrypt(answerPurpose(offer.Nonce), res.Body, &reply)
	return reply, err
}

// ServeForwarded handles [ForwardPath]. Calls must be enabled. It never forwards an offer again, and never takes a call over (C4).
func (s *Service) ServeForwarded(w http.ResponseWriter, r *http.Request) {
	// Anyone can send a body, so a slow one must not hold its memory. Only the writers of tests have no deadlines.
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(forwardLife))
	var offer forwardedOffer
	err := s.decrypt(s.offerPurpose(), r.Body, &offer)
	if err != nil || s.deps.Backend.Clock().Since(time.UnixMilli(offer.SentMS)).Abs() > forwardLife {
		p := wire.ProblemOf(chat.E("call", chat.Forbidden, "only servers of this cluster may call this endpoint", err))
		p.RequestID = w.Header().Get("X-Request-Id")
		p.SetHeaders(w.Header().Set)
		w.WriteHeader(p.Status)
		_, _ = w.Write(wire.AppendProblem(nil, &p)) // fails only when the caller has disconnected
		return
	}
	var reply forwardedAnswer
	switch reply.Answer, err = s.answerForwarded(r.Context(), &offer); {
	case errors.Is(err, errNoHost):
		reply.Declined = err.Error()
	case err != nil:
		reply.Problem = new(wire.ProblemOf(err))
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	_, _ = w.Write(s.encrypt(answerPurpose(offer.Nonce), &reply)) // as above
}

func (s *Service) answerForwarded(ctx context.Context, offer *forwardedOffer) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, requestWait)
	defer cancel()
	who, err := s.deps.Verify(offer.Token)
	if err != nil {
		return Answer{}, err
	}
	call, seat, err := s.findSeat(ctx, &Caller{who, offer.Device}, offer.Offer)
	if err != nil {
		return Answer{}, err
	}
	if call.Host != s.deps.Self {
		return Answer{}, fmt.Errorf("%w: the offer reached the server %s instead", errNoHost, s.deps.Self.Node)
	}
	return s.host.connect(ctx, &who, &call, seat, offer.SDP)
}
