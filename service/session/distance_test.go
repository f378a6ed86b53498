package session_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/rtt"
	"github.com/chatnode/chatnode/service/session"
	"github.com/chatnode/chatnode/service/session/sessiontest"
	"github.com/chatnode/chatnode/shard/router"
	"github.com/chatnode/chatnode/wire"
)

const ocean = 330 * time.Millisecond

// farBackend delays every response by a round trip.
type farBackend struct{ session.Backend }

func (farBackend) RoundTrip() *rtt.Estimate { return rtt.Of(ocean) }

func (b farBackend) Read(ctx context.Context, req []byte) ([]byte, error) {
	if !mono.Sleep(ctx, ocean) {
		return nil, ctx.Err()
	}
	return b.Backend.Read(ctx, req)
}

func (b farBackend) ReadEach(ctx context.Context, reads []router.GroupRead, wait time.Duration) error {
	if len(reads) > 0 && !mono.Sleep(ctx, ocean) {
		return ctx.Err()
	}
	return b.Backend.ReadEach(ctx, reads, wait)
}

func (b farBackend) Propose(id chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	b.Backend.Propose(id, cmd, deadline, func(r fsm.Result, err error) { time.AfterFunc(ocean, func() { done(r, err) }) })
}

func TestRoundTripsAtDistance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Must(t, user.Register{User: "gone"})
		c.Must(t, user.DeleteUser{User: "gone"})
		deps, cfg := c.Deps(), session.DefaultConfig()
		sessiontest.UseBackend(deps, farBackend{deps.Backend})
		d := sessiontest.Login(t, &cfg, deps, "ann", "phone")
		ref := uint64(100)
		// expect sends frames with the given fields together, and returns the last response.
		expect := func(trips int, code chat.Code, frames ...string) (last wire.Reply) {
			t.Helper()
			time.Sleep(time.Second)
			begun, first := time.Now(), ref
			for _, fields := range frames {
				d.Send(fmt.Sprintf(`{"ref":%d,%s}`, ref, fields))
				ref++
			}
			for r := first; r < ref; r++ {
				if last = d.Answer(r); last.Code != code {
					t.Fatalf("%s: got %q (%s), want %q", frames[r-first], last.Code, last.Message, code)
				}
			}
			if took := time.Since(begun); took != time.Duration(trips)*ocean {
				t.Errorf("%s took %v, want %d round trips", frames[0], took, trips)
			}
			return last
		}
		ids := uint64(1000)
		write := func(fields string) string { ids++; return fmt.Sprintf(`%s,"id":%q`, fields, sessiontest.ID(ids)) }
		direct := func(to string) string { return write(`"type":"send","text":"hello","to":"` + to + `"`) }

		var subscriptions []string
		for i := range 200 {
			c.Room(t, chat.ConvID(fmt.Sprint("c", i)), "ann")
			subscriptions = append(subscriptions, fmt.Sprintf(`"type":"subscribe","conv":"c%d","from":1`, i))
		}
		expect(4, chat.OK, subscriptions...)
		if first := expect(2, chat.OK, `"type":"feed","first":3`); len(first.Feed.Pages) != 3 {
			t.Errorf("the first screen has %d pages, want 3", len(first.Feed.Pages))
		}

		c.Room(t, "tea", "ann", "eve", "fay")
		expect(2, chat.OK, `"type":"set","conv":"d~ann~eve","blocked":true`)
		for _, sender := range []chat.UserID{"eve", "fay"} {
			c.Must(t, conv.Append{Conv: "tea", Sender: sender, Device: "phone", ClientID: sessiontest.ID(900), Text: "@ann", Mentions: []chat.UserID{"ann"}})
		}
		if row := expect(2, chat.OK, `"type":"feed","first":3`).Feed.Rows[0]; row.Conv != "tea" || row.Mentions != 1 {
			t.Errorf("the first row is %+v, want tea with only the mention by fay", row)
		}

		expect(2, chat.OK, direct("bob"), direct("cat"), direct("bob"))
		expect(1, chat.OK, direct("bob"))
		expect(2, chat.Forbidden, direct("gone"))
		expect(2, chat.Forbidden, write(`"type":"create","conv":"new","kind":"group","members":[{"user":"bob","role":"writer"},{"user":"gone","role":"writer"}]`))

		time.Sleep(11 * time.Minute) // the check of the recipient expires
		expect(1, chat.OK, fmt.Sprintf(`"type":"subscribe","conv":%q,"from":1`, chat.DirectID("ann", "bob")))
		expect(1, chat.OK, direct("bob"))
	})
}
