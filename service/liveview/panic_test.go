package liveview

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// A dependency panics while a view opens, while it renders a message for its room, and while it refreshes one. That view ends and releases
// its stream. Another viewer in the same room gets the change.
func TestPanicEndsOnlyItsView(t *testing.T) {
	for _, name := range []string{"opening a timeline", "opening a list", "rendering", "refreshing", "updating a list"} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, fault := sessiontest.New(t), new(sessiontest.Fault)
				c.Room(t, "r", "bob", "cas")
				seq := c.Say(t, "r", 1, "hello").Seq
				deps := c.Deps()
				people := func(ctx context.Context, who *auth.Principal, users []chat.UserID) ([]Person, error) {
					fault.Trip("People")
					return new(directory).people(ctx, who, users)
				}
				s := New(Deps{Backend: fault.Inject(deps).Backend, Follow: deps.Follow, People: people, Subscriptions: deps.Subscriptions})
				other, _ := mustOpen(t, s, "cas", "")
				counted := contain.LiveView.Panics()
				open := func() (View, Event, error) {
					return s.OpenTimeline(t.Context(), requestOf("bob", ""), Target{Conv: "r"})
				}
				if name == "opening a list" || name == "updating a list" {
					open = func() (View, Event, error) { return s.OpenList(t.Context(), requestOf("bob", "")) }
				}
				fault.Arm(map[string]string{"opening a timeline": "Read", "opening a list": "ReadEach"}[name])
				v, _, err := open()

				time.Sleep(2 * nameAgeInUpdate)
				if name == "refreshing" {
					c.Must(t, conv.Act{Conv: "r", Sender: "ann", Device: "d", ClientID: sessiontest.ID(2), Type: chat.Edit, Target: seq, Text: "edited"})
					fault.Arm("Read")
				} else {
					c.Say(t, "r", 2, "news")
				}
				next := func(v View) (e Event, ended bool) {
					if e, ended = settled(t, v); !ended && e.Empty() {
						time.Sleep(refreshEvery)
						e, ended = settled(t, v)
					}
					return e, ended
				}
				if err == nil {
					if name != "refreshing" {
						fault.Arm("People")
					}
					if e, ended := next(v); !ended {
						t.Errorf("the view continues with %s", e.AppendJSON(nil))
					}
					v.Close(false)
				} else if chat.CodeOf(err) != chat.Internal {
					t.Errorf("got %v, want an internal error", err)
				}

				if n, open := contain.LiveView.Panics()-counted, deps.Subscriptions.Registry.Len(); n != 1 || open != 1 {
					t.Errorf("counted %d panics and %d open streams, want 1 of each", n, open)
				}
				if e, ended := next(other); ended || e.Empty() {
					t.Errorf("the other view got %s, and has ended: %t", e.AppendJSON(nil), ended)
				}
			})
		})
	}
}
