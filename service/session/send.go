package session

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/trace"
	"github.com/chatnode/chatnode/wire"
)

// writes tracks the commands of a session that have no response yet.
type writes struct {
	pipelines map[chat.ConvID]*pipeline
	inflight  int
	failures  []failure // ordered by frame number
	holds     holds
}

// pipeline keeps the unacknowledged sends to one conversation in order.
type pipeline struct {
	conv     chat.ConvID
	last     chat.ClientID // the ID of the latest send
	previous chat.ClientID // the predecessor of the send `last`; reused if that send is retried
	unacked  int
	failed   int // the number of rejected sends whose error the client may not have received yet
	held     []heldSend
}

// failure records a rejected send, and the number of the outgoing frame that contains its error.
type failure struct {
	pipeline *pipeline
	frame    uint64
}

// idlePipelinesMax is how many empty per-conversation send queues a session keeps to avoid allocating them again.
const idlePipelinesMax = 256

// pending is a send in progress. Values are pooled, so that the done callback is allocated only once.
type pending struct {
	s        *Session
	pipeline *pipeline
	ref      uint64
	came     time.Time
	span     *trace.Span
	conv     chat.ConvID // the conversation ID to include in the ack, or ""
	cmd      conv.Append
	capitals chat.Capitals // the uppercase letters of the message ID
	link     string        // the URL for a link preview
	id       chat.ClientID // `id` and `sent` are the ID and encoded command, kept in case the outcome is unknown
	sent     []byte
	done     func(fsm.Result, error)
	answer   func(fsm.Result, error) // done, or a wrapper around it
}

func newPending() any {
	p := new(pending)
	p.done = p.complete
	return p
}

// send handles a send request.
func (s *Session) send(req *wire.SendRequest, now time.Time) {
	if err := CheckPeer(s.deps.Backend, s.who.User, req.To); err != nil {
		s.refuse(req.Ref, err)
		return
	}
	id := destination(req, s.who.User)
	p := s.deps.Registry.pool.Get().(*pending)
	p.s, p.ref, p.came, p.capitals, p.link = s, req.Ref, now, req.Capitals, req.Preview
	if req.To != "" {
		p.conv = id
	}
	after, waits, err := s.startSend(p, id, req.ID, req.After)
	if err != nil {
		p.free()
		s.failSend(req, err)
		return
	}
	p.cmd = AppendCommand(req, id, s.who.User, s.device)
	p.cmd.After, p.answer, p.span = after, p.done, s.beginSpan(wire.Send)
	switch {
	case req.Forwards() || hasUploads(req.Attachments):
		who, from, forwards := s.who, req.Forward, req.Forwards()
		s.hold(p, func(ctx context.Context) (err error) {
			if forwards {
				p.answer, err = s.deps.Registry.Forward(ctx, s.deps.Backend, &who, from, &p.cmd, p.answer)
			}
			if err == nil {
				p.answer, err = s.deps.Registry.WithFiles(ctx, &p.cmd, p.answer)
			}
			return err
		})
	case waits:
		s.hold(p, nil)
	default:
		s.propose(p, now)
	}
}

// propose submits a send to the Raft log.
func (s *Session) propose(p *pending, now time.Time) {
	id := p.cmd.Conv
	done := s.deps.Registry.WithPreview(s.deps.Backend, &p.cmd, p.link, p.answer)
	done = s.deps.Registry.directs.screen(s.deps.Backend, &p.cmd, done)
	b, deadline := Traced(s.deps.Backend, p.span), now.Add(s.cfg.ProposeWait)
	if u := &s.deps.Registry.inDoubt; p.cmd.After.IsZero() && u.has(sender{s.who.User, s.device, id}) {
		behind := p.cmd
		p.cmd = conv.Append{}
		u.proposeAfter(b, &behind, p.capitals, deadline, done)
		return
	}
	cmd := fsm.Encode(make([]byte, 0, 144+len(id)+len(p.cmd.Text)), &p.cmd)
	p.id, p.sent = p.cmd.ClientID, withCapitals(s.deps.Backend, id, p.capitals, cmd)
	p.cmd = conv.Append{} // release the reference to the frame's text
	b.Propose(id, p.sent, deadline, done)
}

func destination(req *wire.SendRequest, from chat.UserID) chat.ConvID {
	if req.To != "" {
		return chat.DirectID(from, req.To)
	}
	return req.Conv
}

// AppendCommand builds the command for a send request to the conversation `id`.
func AppendCommand(req *wire.SendRequest, id chat.ConvID, user chat.UserID, device chat.DeviceID) conv.Append {
	return conv.Append{
		Conv: id, Sender: user, Device: device, ClientID: req.ID, After: req.After, Direct: req.To,
		ContentType: req.ContentType, Text: req.Text, Target: req.Target, Mentions: req.Mentions, Attachments: req.Attachments,
		ThreadOnly: req.ThreadOnly, Everyone: req.Everyone,
	}
}

// startSend adds a send to its conversation's queue of unacknowledged sends. It returns the ID of the message that must be appended before
// this one, and whether an earlier send is still waiting to be proposed.
func (s *Session) startSend(p *pending, conv chat.ConvID, id, after chat.ClientID) (chat.ClientID, bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	line := s.pipeline(conv)
	if line.unacked >= s.cfg.UnackedMax {
		return after, false, busy(s.cfg.UnackedMax, "messages per conversation")
	}
	if s.writes.inflight >= s.cfg.SendsMax {
		return after, false, busy(s.cfg.SendsMax, "writes per connection")
	}
	after = line.chain(id, after)
	line.unacked++
	s.writes.inflight++
	s.presence.typedAt = 0 // do not throttle the typing indicator for the next message
	p.pipeline = line
	return after, len(line.held) > 0, nil
}

// pipeline returns a conversation's queue of unacknowledged sends, creating the queue if necessary. The caller holds s.mu.
func (s *Session) pipeline(conv chat.ConvID) *pipeline {
	line := s.writes.pipelines[conv]
	if line == nil {
		line = &pipeline{conv: chat.ConvID(strings.Clone(string(conv)))}
		if s.writes.pipelines == nil {
			s.writes.pipelines = make(map[chat.ConvID]*pipeline)
		}
		s.writes.pipelines[line.conv] = line
	}
	return line
}

// chain records `id` as the latest send to the conversation, and returns the ID of the message that must be appended before it.
func (line *pipeline) chain(id, after chat.ClientID) chat.ClientID {
	if after.IsZero() && line.unacked+line.failed > 0 {
		if after = line.last; after == id {
			after = line.previous
		}
	}
	line.last, line.previous = id, after
	return after
}

// failSend rejects a request. If the request is a send with a valid ID and conversation, later sends use it as their predecessor. The
// rejected send never reaches the log, so the later sends fail too, which preserves their order.
func (s *Session) failSend(req wire.Request, err error) {
	s.mu.Lock()
	s.refuseLocked(req.Head().Ref, err)
	if send, ok := req.(*wire.SendRequest); ok && s.state == live && !send.ID.IsZero() {
		if conv := destination(send, s.who.User); chat.ValidConvID(conv) {
			line := s.pipeline(conv)
			line.chain(send.ID, send.After)
			s.addFailure(line)
		}
	}
	s.unlockAndWake()
}

// addFailure records a rejected send, so that later sends to the conversation fail too instead of overtaking it. The record is kept until
// the error that was just queued has been passed to the transport. The caller holds s.mu.
func (s *Session) addFailure(line *pipeline) {
	line.failed++
	s.writes.failures = append(s.writes.failures, failure{line, s.out.number()})
}

// dropDelivered forgets the rejected sends whose errors were passed to the transport before the client's current frame arrived. The caller
// holds s.mu.
func (s *Session) dropDelivered() {
	n := 0
	for ; n < len(s.writes.failures) && s.writes.failures[n].frame <= s.out.taken; n++ {
		line := s.writes.failures[n].pipeline
		line.failed--
		s.dropIdle(line)
	}
	if s.writes.failures = s.writes.failures[n:]; len(s.writes.failures) == 0 {
		s.writes.failures = nil
	}
}

// dropIdle deletes a conversation's send queue if the queue is idle and the session has more than idlePipelinesMax such queues.
func (s *Session) dropIdle(line *pipeline) {
	if line.unacked+line.failed == 0 && len(s.writes.pipelines) > idlePipelinesMax {
		delete(s.writes.pipelines, line.conv)
	}
}

// busy returns the error for a request that exceeds a limit on pending operations.
func busy(limit int, what string) error {
	return RetryAfter(chat.Busy, fmt.Sprintf("too many pending requests: the limit is %d %s; try again shortly", limit, what), 20*time.Millisecond)
}

func (p *pending) free() {
	pool := &p.s.deps.Registry.pool
	p.s, p.pipeline, p.conv, p.sent, p.link, p.answer, p.span = nil, nil, "", nil, "", nil, nil
	pool.Put(p)
}

// complete queues the response to a send. It runs on the goroutine that delivers the result, and must not block.
func (p *pending) complete(r fsm.Result, err error) {
	s := p.s
	s.deps.Registry.Meter.Wrote(time.Since(p.came))
	s.mu.Lock()
	s.writes.inflight--
	if u := &s.deps.Registry.inDoubt; p.sent != nil && (err != nil || u.count.Load() > 0) {
		u.resolve(sender{s.who.User, s.device, p.pipeline.conv}, p.id, p.sent, r, err)
	}
	if err == nil && r.Code != chat.OK {
		err = r.Err("send")
	}
	switch {
	case s.finished():
	case err != nil:
		s.refuseLocked(p.ref, err)
		s.addFailure(p.pipeline)
	default:
		buf := wire.AppendAck(s.out.begin(), p.ref, p.conv, &r.Ack)
		if s.presence.viewer != nil {
			buf = wire.AddPeer(buf, s.peer(p.pipeline.conv))
		}
		s.out.commit(buf)
	}
	p.pipeline.unacked--
	s.dropIdle(p.pipeline)
	s.unlockAndWake()
	p.span.End(err)
	p.free()
}
