package writes_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/wire"
)

// arrive lets an attempt come to the log that was on its way for long.
func arrive(c *sessiontest.Cluster, cmd []byte) {
	done := make(chan struct{})
	c.Propose("r", cmd, time.Time{}, func(fsm.Result, error) { close(done) })
	<-done
}

// sender sends as bob without naming a predecessor, and gives the code of the answer.
type sender func(id uint64, text string) chat.Code

// submit sends a message from bob without a session, as the HTTP API does.
func submit(t *testing.T, s *writes.Sender, id uint64, text string, done func(fsm.Result, error)) writes.Attempt {
	t.Helper()
	req := &wire.SendRequest{Header: wire.Header{Conv: "r", ID: sessiontest.ID(id)}, Text: text}
	m := writes.NewOutgoing(req, &auth.Principal{User: "bob"}, "http", nil, done)
	if err := s.Prepare(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	return s.Submit(m, time.Time{})
}

func senders(t *testing.T, c *sessiontest.Cluster) map[string]sender {
	t.Helper()
	d := sessiontest.Login(t, sessiontest.Config(), c.Deps(), "bob", "socket")
	ref := uint64(0)
	requests := writes.NewSender(writes.SenderDeps{Backend: c})
	return map[string]sender{
		"socket": func(id uint64, text string) chat.Code {
			ref++
			d.Send(sessiontest.SendFrame(ref, id, "r", text))
			return d.Answer(ref).Code
		},
		"request": func(id uint64, text string) chat.Code {
			got := make(chan chat.Code, 1)
			submit(t, requests, id, text,
				func(r fsm.Result, err error) {
					if err == nil {
						err = r.Err("send")
					}
					got <- chat.CodeOf(err)
				})
			return <-got
		},
	}
}

// A sender is told that a message may have been appended, and goes on with the next
// one. Whatever becomes of the attempts, the first does not land behind the next.
func TestNothingPassesWhatIsUndecided(t *testing.T) {
	for _, way := range []string{"socket", "request"} {
		for _, code := range []chat.Code{chat.Unavailable, chat.Timeout, chat.Internal, chat.ShuttingDn, chat.Canceled} {
			t.Run(fmt.Sprintf("%s/%s", way, code), func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				send := senders(t, c)[way]
				attempts := c.Astray(chat.E("propose", code, "", nil), "one", "two")
				if one, two := send(1, "one"), send(2, "two"); one != code || two != code {
					t.Errorf("told %s and %s, want %s", one, two, code)
				}
				late := attempts()
				if got := send(3, "three"); got != chat.OK {
					t.Errorf("the next message got %s", got)
				}
				for _, cmd := range late {
					arrive(c, cmd)
				}
				if diff := cmp.Diff([]string{"one", "two", "three"}, c.Texts(t, "r")); diff != "" {
					t.Errorf("the log (-want +got):\n%s", diff)
				}
			})
		}
	}
}

// What never lands holds nobody up, and what was certainly not appended is not
// brought back.
func TestWhatIsDecidedIsLeftAlone(t *testing.T) {
	for _, way := range []string{"socket", "request"} {
		t.Run(way+"/refused for good", func(t *testing.T) {
			c := sessiontest.New(t)
			c.Room(t, "r", "bob")
			send := senders(t, c)[way]
			attempts := c.Astray(chat.E("propose", chat.Unavailable, "", nil), "one")
			send(1, "one")
			late := attempts()
			c.Members(t, "r", 100, chat.NoRole, "bob")
			arrive(c, late[0]) // of one who is no member: refused, whenever it comes again
			c.Members(t, "r", 101, chat.Writer, "bob")
			if got := send(2, "two"); got != chat.OK {
				t.Errorf("the next message got %s", got)
			}
			if diff := cmp.Diff([]string{"two"}, c.Texts(t, "r")); diff != "" {
				t.Errorf("the log (-want +got):\n%s", diff)
			}
		})
		t.Run(way+"/without effect", func(t *testing.T) {
			c := sessiontest.New(t)
			c.Room(t, "r", "bob")
			send := senders(t, c)[way]
			none := chat.E("propose", chat.Unavailable, "", nil)
			none.NoEffect = true
			attempts := c.Astray(none, "one")
			send(1, "one")
			attempts()
			if got := send(2, "two"); got != chat.OK {
				t.Errorf("the next message got %s", got)
			}
			if diff := cmp.Diff([]string{"two"}, c.Texts(t, "r")); diff != "" {
				t.Errorf("the log (-want +got):\n%s", diff)
			}
		})
	}
}

// Who sent a request and went away before the answer came is not passed either.
func TestNothingPassesWhoLeft(t *testing.T) {
	c := sessiontest.New(t)
	c.Room(t, "r", "bob")
	requests := writes.NewSender(writes.SenderDeps{Backend: c})
	say := func(id uint64, text string, done func(fsm.Result, error)) (left func()) {
		return submit(t, requests, id, text, done).Abandon
	}
	c.Hold()
	first, second := make(chan struct{}), make(chan fsm.Result, 1)
	say(1, "one", func(fsm.Result, error) { close(first) })()
	say(2, "two", func(r fsm.Result, _ error) { second <- r })
	c.Reverse() // the first attempt comes last
	c.Release()
	<-first
	if r := <-second; r.Code != chat.OK {
		t.Errorf("the next message got %s", r.Code)
	}
	if diff := cmp.Diff([]string{"one", "two"}, c.Texts(t, "r")); diff != "" {
		t.Errorf("the log (-want +got):\n%s", diff)
	}
}
