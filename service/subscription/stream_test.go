package subscription_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/service/subscription"
	"github.com/chatnode/chatnode/wire"
)

func principal(id chat.UserID) auth.Principal {
	return auth.Principal{User: id, Expires: time.Now().Add(time.Hour)}
}

// drain returns the events of a stream until the test's goroutines have nothing left to do.
func drain(s *subscription.Stream) (events []subscription.Event) {
	for idle := 0; idle < 2; idle++ { // a call without an event may start a read
		synctest.Wait()
		for e, ok := s.Next(); ok; e, ok = s.Next() {
			events, idle = append(events, e), 0
		}
	}
	return events
}

// A member attends a conversation in which someone types, writes, and then removes that member.
func TestStreamYieldsTypedEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		s := c.Deps().Subscriptions.Attend(principal("bob"), "r", true, func() {})
		defer s.Close(true)
		if got := drain(s); len(got) != 2 || got[0].Head != 1 || got[1].Type != wire.MarksType {
			t.Fatalf("the stream begins with %+v, want the subscription and the receipts", got)
		}
		c.Bus.Typing("r", "ann")
		if got := drain(s); len(got) != 1 || got[0].User != "ann" {
			t.Errorf("got %+v, want that ann is typing", got)
		}
		c.Say(t, "r", 1, "hello")
		c.Members(t, "r", 2, chat.NoRole, "bob")
		c.Say(t, "r", 3, "secret")
		got := drain(s)
		if len(got) != 2 || got[0].Len() != 2 || got[0].Entry(0).Body.Text != "hello" {
			t.Fatalf("got %+v, want the message and the removal, and then the end", got)
		}
		if !errors.Is(got[1].Err, subscription.ErrRemoved) {
			t.Errorf("the stream ended with %v", got[1].Err)
		}
	})
}

// A watch of access ignores messages, and returns the reason for each way to lose access.
func TestAccessEnds(t *testing.T) {
	for name, want := range map[string]chat.Code{"removed": chat.NotFound, "revoked": chat.Unauthenticated, "expired": chat.Unauthenticated} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				service := c.Deps().Subscriptions
				if _, err := service.WatchAccess(t.Context(), principal("eve"), "r"); chat.CodeOf(err) != chat.NotFound {
					t.Errorf("a stranger got %v", err)
				}
				a, err := service.WatchAccess(t.Context(), principal("bob"), "r")
				if err != nil {
					t.Fatal(err)
				}
				c.Say(t, "r", 1, "hello")
				synctest.Wait()
				<-a.Changed()
				now := time.Now()
				if err := a.Check(now); err != nil {
					t.Fatal(err)
				}
				switch name {
				case "removed":
					c.Members(t, "r", 2, chat.NoRole, "bob")
					<-a.Changed()
				case "revoked":
					service.Registry.SignOut(user.SessionID{User: "bob"}, now)
					<-a.Changed()
				case "expired":
					now = now.Add(2 * time.Hour)
				}
				if err := a.Check(now); chat.CodeOf(err) != want {
					t.Errorf("access ended with %v, want %s", err, want)
				}
				a.Close()
				if service.Registry.Len()+c.Hub.Len() > 0 {
					t.Error("a credential or a tail is left")
				}
			})
		})
	}
}

// Slow readers have used up their budget while a watch of access is far behind in a conversation. It still notices the removal at once.
func TestAccessDoesNotWaitForMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob")
		service := c.Deps().Subscriptions
		service.Backlogs = backlog.New(1<<20, service.Logger)
		a, err := service.WatchAccess(t.Context(), principal("bob"), "r")
		if err != nil {
			t.Fatal(err)
		}
		defer a.Close()
		for n := range uint64(10) {
			c.Say(t, "r", n+1, strings.Repeat("x", chat.TextRunesMax))
		}
		for service.Backlogs.Admits(1 << 20) { // reserves the budget while no time passes
		}
		check := func() error { synctest.Wait(); return a.Check(time.Now()) }
		if err := check(); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		c.Members(t, "r", 11, chat.NoRole, "bob")
		for i := 0; i < 3 && err == nil; i++ { // a check may only start a read
			err = check()
		}
		if !errors.Is(err, subscription.ErrRemoved) {
			t.Errorf("after the removal, the check returns %v", err)
		}
	})
}

// A stream's work panics in each goroutine that it runs on: the caller's, its own, and the one that notifies all subscribers. Only that
// stream ends.
func TestPanicEndsOnlyItsStream(t *testing.T) {
	for name, atOpening := range map[string]bool{"Tails": true, "Read": true, "Next": false, "wake": false, "wake for typing": false} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, fault := sessiontest.New(t), new(sessiontest.Fault)
				c.Room(t, "r", "bob", "cas")
				deps, counted := c.Deps(), contain.Subscription.Panics()
				if atOpening {
					fault.Arm(name)
				}
				bob := fault.Inject(deps).Subscriptions.Attend(principal("bob"), "r", true, func() { fault.Trip("wake"); fault.Trip("wake for typing") })
				defer bob.Close(true)
				cas := deps.Subscriptions.Attend(principal("cas"), "r", false, func() {})
				defer cas.Close(true)
				got := drain(bob)
				drain(cas)
				fault.Arm(name)
				if name == "wake for typing" {
					c.Bus.Typing("r", "ann")
				}
				c.Say(t, "r", 1, "hello")

				if got = append(got, drain(bob)...); chat.CodeOf(got[len(got)-1].Err) != chat.Internal {
					t.Errorf("the stream got %+v, want an internal error last", got)
				}
				if n := contain.Subscription.Panics() - counted; n != 1 {
					t.Errorf("counted %d panics, want 1", n)
				}
				c.Say(t, "r", 2, "again")
				if got := drain(cas); len(got) == 0 || got[len(got)-1].To != 3 {
					t.Errorf("the other stream got %+v, want both messages", got)
				}
			})
		})
	}
}
