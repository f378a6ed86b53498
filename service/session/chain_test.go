package session_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/ratelimit"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// TestRefusedSendsBreakTheChain sends a good message, one that is refused and
// one behind it, in one frame and in three.
func TestRefusedSendsBreakTheChain(t *testing.T) {
	id := sessiontest.ID(2)
	send := func(fields string) string {
		return fmt.Sprintf(`{"type":"send","ref":2,"conv":"r",%s}`, fields)
	}
	named := func(fields string) string { return send(fmt.Sprintf(`"id":%q,%s`, id, fields)) }
	tests := []struct {
		name, frame string
		code        chat.Code
		lands       bool // the one behind it
	}{
		{"too large", named(`"text":"` + strings.Repeat("x", chat.TextRunesMax+1) + `"`), chat.TooLarge, false},
		{"text no string", named(`"text":7`), chat.Invalid, false},
		{"text no string before the id", fmt.Sprintf(`{"text":7,"id":%q,"conv":"r","ref":2,"type":"send"}`, id), chat.Invalid, false},
		{"no text", named(`"x":7`), chat.Invalid, false},
		{"empty text", named(`"text":""`), chat.Invalid, false},
		{"half a character", named(`"text":"\ud83d"`), chat.InvalidUTF8, false},
		{"content type too large", named(`"text":"x","content_type":"` + strings.Repeat("x", 65) + `"`), chat.TooLarge, false},
		{"content type malformed", named(`"text":"x","content_type":"\u0000"`), chat.Invalid, false},
		{"after no UUID", named(`"text":"x","after":"1"`), chat.Invalid, false},
		{"expired", send(`"id":"018f3c5e-7b1a-7000-8000-000000000003","text":"x"`), chat.Expired, false},
		{"no id", send(`"text":"x"`), chat.Invalid, true},
		{"id no UUID", send(`"id":"1","text":"x"`), chat.Invalid, true},
		{"conflict", send(fmt.Sprintf(`"id":%q,"text":"another"`, sessiontest.ID(9))), chat.Conflict, true},
	}
	for _, tt := range tests {
		for _, one := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s/one frame %v", tt.name, one), func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
				d.Send(sessiontest.SendFrame(9, 9, "r", "there"))
				d.Answer(9)
				c.Hold()
				all := []string{sessiontest.SendFrame(1, 1, "r", "a"), tt.frame, sessiontest.SendFrame(3, 3, "r", "c")}
				if one {
					all = []string{"[" + strings.Join(all, ",") + "]"}
				}
				for _, f := range all {
					d.Send(f)
				}
				c.Release()
				a, b, behind := d.Answer(1), d.Answer(2), d.Answer(3)
				if a.Type != wire.Ack || b.Code != tt.code {
					t.Errorf("got %+v and %+v, want an ack and %s", a, b, tt.code)
				}
				if tt.lands != (behind.Type == wire.Ack) || !tt.lands && behind.Code != chat.PredecessorAbsent {
					t.Errorf("the one behind got %+v, lands should be %v", behind, tt.lands)
				}
				d.Send(sessiontest.SendFrame(4, 4, "r", "anew"))
				if r := d.Answer(4); r.Type != wire.Ack {
					t.Errorf("with every answer there, a send got %+v, want an ack", r)
				}
			})
		}
	}
}

// TestTheFirstOfAChainIsRefused: nothing before it is unanswered.
func TestTheFirstOfAChainIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
		d.Send(fmt.Sprintf(`[{"type":"send","ref":1,"conv":"r","id":%q,"text":7},%s]`, sessiontest.ID(1), sessiontest.SendFrame(2, 2, "r", "b")))
		if r := d.Answer(2); r.Code != chat.PredecessorAbsent {
			t.Errorf("the one behind got %+v, want predecessor_missing", r)
		}
		synctest.Wait() // until the errors are taken
		d.Send("[" + sessiontest.SendFrame(3, 1, "r", "a") + "," + sessiontest.SendFrame(4, 2, "r", "b") + "]")
		if a, b := d.Answer(3), d.Answer(4); a.Ack.Seq != 2 || b.Ack.Seq != 3 {
			t.Errorf("sent again: %+v and %+v, want acks of 2 and 3", a, b)
		}
		d.Close()
	})
}

// TestBusyBreaksTheChain: a send over the limit of unanswered ones may be sent
// again at once; those behind it fail.
func TestBusyBreaksTheChain(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob")
	cfg := sessiontest.Config()
	cfg.UnackedMax = 2
	d := sessiontest.Login(t, cfg, c.Deps(), "bob", "d")
	c.Hold()
	d.Send("[" + sessiontest.SendFrame(1, 1, "r", "a") + "," + sessiontest.SendFrame(2, 2, "r", "b") + "," + sessiontest.SendFrame(3, 3, "r", "c") + "]")
	if r := d.Answer(3); r.Code != chat.Busy {
		t.Fatalf("one too many got %+v, want busy", r)
	}
	cfg.UnackedMax = 4
	d.Send("[" + sessiontest.SendFrame(4, 4, "r", "d") + "," + sessiontest.SendFrame(5, 4, "r", "d") + "]")
	c.Release()
	if r := d.Answer(4); r.Code != chat.PredecessorAbsent {
		t.Errorf("the one behind got %+v, want predecessor_missing", r)
	}
	if r := d.Answer(5); r.Code != chat.PredecessorAbsent {
		t.Errorf("the same again got %+v, want predecessor_missing", r)
	}
}

// TestChainOfAFrameThatWaits: an error that is handed over while a frame waits for
// room was not known to the client when it sent that frame.
func TestChainOfAFrameThatWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		cfg := sessiontest.Config()
		cfg.QueueBytesMax = 1
		d := sessiontest.Login(t, cfg, c.Deps(), "bob", "d")
		synctest.Wait() // until the welcome is taken
		d.Stall(true)
		d.Send(fmt.Sprintf(`{"type":"send","ref":1,"conv":"r","id":%q,"text":7}`, sessiontest.ID(1))) // fills the queue
		received := make(chan struct{})
		go func() {
			defer close(received)
			d.Send(sessiontest.SendFrame(2, 2, "r", "b"))
		}()
		synctest.Wait()
		d.Stall(false)
		if r := d.Answer(2); r.Code != chat.PredecessorAbsent {
			t.Errorf("the one behind got %+v, want predecessor_missing", r)
		}
		<-received
		d.Close()
	})
}

// TestSendDoesNotOvertakeUnconfirmedError rejects a message in each way, and sends the next one before the client has confirmed the error.
func TestSendDoesNotOvertakeUnconfirmedError(t *testing.T) {
	for _, name := range []string{"busy", "disk full", "unavailable", "user rate", "connection rate", "in flight", "webhook down", "webhook rejects"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				cfg, deps := sessiontest.Config(), c.Deps()
				d := sessiontest.Login(t, cfg, deps, "bob", "d")
				d.SkipConfirmation.Store(true)
				normalCfg, normalDeps := *cfg, *deps
				webhook := func(v writes.Verdict, err error) {
					check := sessiontest.CheckFunc(func(context.Context, *writes.Candidate) (writes.Verdict, error) { return v, err })
					deps.Sender = writes.NewSender(writes.SenderDeps{Backend: c, BeforeSend: check})
				}
				switch name {
				case "busy":
					c.Astray(chat.E("propose", chat.Busy, "", nil), "one")
				case "disk full":
					c.Astray(chat.E("propose", chat.DiskFull, "", nil), "one")
				case "unavailable":
					c.Astray(&chat.Error{Code: chat.Unavailable, NoEffect: true}, "one")
				case "user rate":
					deps.Writes = ratelimit.New(1, time.Hour, 1)
					deps.Writes.Take("bob")
				case "connection rate":
					cfg.ObjectsPerSecMax = 0
				case "in flight":
					cfg.SendsMax = 0
				case "webhook down":
					webhook(writes.Verdict{}, chat.E("check", chat.Unavailable, "", nil))
				case "webhook rejects":
					webhook(writes.Verdict{Rejected: true}, nil)
				}
				d.Send(sessiontest.SendFrame(1, 1, "r", "one"))
				synctest.Wait()
				*cfg, *deps = normalCfg, normalDeps
				c.Refuse(nil)
				d.Send(sessiontest.SendFrame(2, 2, "r", "two"))
				if one, two := d.Answer(1), d.Answer(2); one.Type != wire.Error || two.Code != chat.PredecessorAbsent {
					t.Errorf("got %+v and %+v, want an error and predecessor_missing", one, two)
				}
				if name == "webhook rejects" { // permanent, so it cannot be resent
					return
				}
				d.Send("[" + sessiontest.SendFrame(3, 1, "r", "one") + "," + sessiontest.SendFrame(4, 2, "r", "two") + "]")
				d.Answer(4)
				if got := c.Texts(t, "r"); !slices.Equal(got, []string{"one", "two"}) {
					t.Errorf("after the resend, the conversation has %q", got)
				}
			})
		})
	}
}

// TestClientThatNeverResendsIsNotBlocked sends a new message every second after an error.
func TestClientThatNeverResendsIsNotBlocked(t *testing.T) {
	for name, test := range map[string]struct{ lag, rejected uint64 }{
		"confirms at once": {0, 0}, "confirms two messages late": {2, 4}, "never confirms": {100, 10},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "d")
				d.SkipConfirmation.Store(true)
				for i := uint64(1); i <= 15; i++ {
					text := "x"
					if i == 1 {
						text = ""
					}
					d.Send(sessiontest.SendFrame(i, i, "r", text))
					if r := d.Answer(i); (r.Type == wire.Ack) != (i > 1+test.rejected) {
						t.Errorf("message %d got %+v", i, r)
					}
					time.Sleep(time.Second)
					if i > test.lag {
						d.S.Confirm(1 + i - test.lag) // the welcome is frame 1
					}
				}
			})
		})
	}
}
