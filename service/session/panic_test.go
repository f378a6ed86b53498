package session_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

type faultyMeter struct{ *sessiontest.Fault }

func (faultyMeter) Received()             {}
func (m faultyMeter) Failed(chat.Code)    { m.Trip("Failed") }
func (faultyMeter) Read(time.Duration)    {}
func (m faultyMeter) Wrote(time.Duration) { m.Trip("Wrote") }

// A dependency panics in each kind of goroutine that works for a session, with and without the session's lock. That session fails with an
// internal error and can be closed, while another session still sends and receives.
func TestPanicEndsOnlyItsSession(t *testing.T) {
	const subscribe = `{"type":"subscribe","ref":1,"conv":"r","from":1}`
	send := sessiontest.SendFrame(2, 2, "r", "hello")
	create := fmt.Sprintf(`{"type":"create","ref":2,"conv":"s","id":%q,"kind":"group","members":[{"user":"cas","role":"writer"}]}`, sessiontest.ID(2))
	say := func(t *testing.T, c *sessiontest.Cluster) { t.Helper(); c.Say(t, "r", 3, "news") }
	// Subscribers read this entry from the log.
	share := func(t *testing.T, c *sessiontest.Cluster) {
		t.Helper()
		options := conv.Options{Policy: chat.AllHistory, ShareHistory: true}
		c.Must(t, conv.AlterWithPermissions{Alter: conv.Alter{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(3)}, Options: options})
	}
	for name, tt := range map[string]struct {
		in      string // where the panic happens
		kind    contain.Kind
		before  string // a frame that is sent first
		frame   string // the frame that causes the panic, unless `change` does
		change  func(*testing.T, *sessiontest.Cluster)
		webhook bool
	}{
		"frame handler":        {in: "Propose", kind: contain.Request, frame: send},
		"error response":       {in: "Failed", kind: contain.Request, frame: `{"type":"nonsense","ref":2}`},
		"result of a send":     {in: "Wrote", kind: contain.Request, frame: send},
		"result of a change":   {in: "Wrote", kind: contain.Request, frame: create},
		"creation":             {in: "Propose", kind: contain.Request, frame: create},
		"held send":            {in: "Propose", kind: contain.Request, frame: send, webhook: true},
		"before-send webhook":  {in: "Check", kind: contain.Request, frame: send, webhook: true},
		"read":                 {in: "Read", kind: contain.Request, frame: `{"type":"history","ref":2,"conv":"r"}`},
		"response to a read":   {in: "Failed", kind: contain.Request, frame: `{"type":"history","ref":2,"conv":"none"}`},
		"conversation list":    {in: "ReadEach", kind: contain.Request, frame: `{"type":"feed","ref":2}`},
		"opening a tail":       {in: "Tails", kind: contain.Subscription, frame: subscribe},
		"first read":           {in: "Read", kind: contain.Subscription, frame: `{"type":"subscribe","ref":1,"conv":"r","marks":true}`},
		"refused subscription": {in: "Failed", kind: contain.Subscription, frame: `{"type":"subscribe","ref":1,"conv":"none"}`},
		"delivery":             {in: "Next", kind: contain.Subscription, before: subscribe, change: say},
		"catch-up":             {in: "Read", kind: contain.Subscription, before: subscribe, change: share},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, fault := sessiontest.New(t), new(sessiontest.Fault)
				c.Room(t, "r", "bob", "cas")
				deps := c.Deps()
				faulty := fault.Inject(deps)
				faulty.Meter = faultyMeter{fault}
				if tt.webhook {
					check := func(context.Context, *writes.Candidate) (writes.Verdict, error) {
						fault.Trip("Check")
						return writes.Verdict{}, nil
					}
					faulty.Sender = writes.NewSender(writes.SenderDeps{Backend: faulty.Backend, BeforeSend: sessiontest.CheckFunc(check)})
				}
				bob, cas := sessiontest.Login(t, sessiontest.Config(), faulty, "bob", "d"), sessiontest.Login(t, sessiontest.Config(), deps, "cas", "d")
				cas.Send(subscribe)
				if tt.before != "" {
					bob.Send(tt.before)
				}
				synctest.Wait()
				counted := tt.kind.Panics()
				fault.Arm(tt.in)
				if tt.change != nil {
					tt.change(t, c)
				} else {
					bob.Send(tt.frame)
				}

				if bye := bob.Find("bye", func(r *wire.Reply) bool { return r.Type == wire.Bye }); bye.Code != chat.Internal {
					t.Errorf("the session ended with %q, want internal", bye.Code)
				}
				bob.Close()
				if n := tt.kind.Panics() - counted; n != 1 {
					t.Errorf("counted %d panics of the kind %s, want 1", n, tt.kind)
				}
				if n := deps.Subscriptions.Registry.Len(); n != 1 {
					t.Errorf("%d connections are registered, want 1", n)
				}
				cas.Send(sessiontest.SendFrame(9, 9, "r", "still here"))
				cas.DeliveredEntry("r", cas.Answer(9).Ack.Seq)
			})
		})
	}
}

// The query that checks the access of many subscribers panics. Its subscriber gets an error, and later checks are still sent.
func TestPanicInABatchedAccessCheck(t *testing.T) {
	c, fault := sessiontest.New(t), new(sessiontest.Fault)
	c.Room(t, "r", "bob")
	deps := c.Deps()
	deps.Subscriptions.Accesses = subscription.NewAccesses(fault.Inject(deps).Backend, deps.Logger)
	d := sessiontest.Login(t, sessiontest.Config(), deps, "bob", "d")
	fault.Arm("Read")
	for i, want := range []chat.Code{chat.Internal, chat.OK} {
		d.Send(fmt.Sprintf(`{"type":"subscribe","ref":%d,"conv":"r"}`, i+1))
		if r := d.Answer(uint64(i + 1)); r.Code != want {
			t.Errorf("subscription %d got %q, want %q", i+1, r.Code, want)
		}
	}
}
