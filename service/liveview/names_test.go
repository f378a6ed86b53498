package liveview

import (
	"bytes"
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// opener opens one kind of view for bob.
type opener func(cursor string) (View, Event)

// directory gives every user the same name, and counts its reads.
type directory struct {
	name  string
	reads atomic.Int64
}

func (d *directory) people(_ context.Context, _ *auth.Principal, users []chat.UserID) (all []Person, _ error) {
	d.reads.Add(1)
	for _, user := range users {
		all = append(all, Person{User: user, Name: d.name})
	}
	return all, nil
}

// forEachView runs a test in virtual time, once with a timeline and once with the list. Both show a message.
func forEachView(t *testing.T, test func(*testing.T, *directory, opener)) {
	t.Helper()
	for _, kind := range []string{"timeline", "list"} {
		t.Run(kind, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, d := sessiontest.New(t), &directory{name: "Old"}
				c.Room(t, "r", "bob")
				c.Say(t, "r", 1, "hello")
				s := New(Deps{Backend: c, Follow: c.Follows.OpenList, People: d.people, Subscriptions: c.Deps().Subscriptions})
				test(t, d, func(cursor string) (v View, e Event) {
					var err error
					req := Request{Who: auth.Principal{User: "bob", Expires: time.Now().Add(2 * copyLife)}, Cursor: cursor, Wake: func() {}}
					if kind == "list" {
						v, e, err = s.OpenList(t.Context(), req)
					} else {
						v, e, err = s.OpenTimeline(t.Context(), req, Target{Conv: "r"})
					}
					if err != nil {
						t.Fatal(err)
					}
					t.Cleanup(func() { v.Close(true) })
					synctest.Wait()
					v.Next(t.Context()) // takes the receipts
					return v, e
				})
			})
		})
	}
}

func tick(t *testing.T, v View) Event {
	t.Helper()
	v.Tick(time.Now())
	e, ended := v.Next(t.Context())
	if ended {
		t.Fatal("the view has ended")
	}
	return e
}

// A user is renamed without writing again. All open views get the name from one read, and are sent nothing while it stays the same.
func TestOpenViewsRecheckNames(t *testing.T) {
	forEachView(t, func(t *testing.T, d *directory, open opener) {
		t.Helper()
		views := make([]View, 20)
		for i := range views {
			views[i], _ = open("")
		}
		d.name = "New"
		for _, changed := range []bool{true, false} {
			d.reads.Store(0)
			time.Sleep(namesEvery)
			for _, v := range views {
				e := tick(t, v)
				if renamed := bytes.Contains(e.AppendJSON(nil), []byte(`"name":"New"`)); renamed != changed || renamed && e.Cursor == "" {
					t.Fatalf("the name has changed: %t, but the event is %s", changed, e.AppendJSON(nil))
				}
			}
			if reads := d.reads.Load(); reads != 1 {
				t.Errorf("%d viewers have caused %d reads", len(views), reads)
			}
		}
	})
}

// Resuming does not extend the life of a client's copy. At its end, both an open view and a cursor are reset.
func TestCopiesAreResetDaily(t *testing.T) {
	forEachView(t, func(t *testing.T, _ *directory, open opener) {
		t.Helper()
		v, e := open("")
		for range copyLife / listCursorLife {
			time.Sleep(listCursorLife - time.Second)
			if v, e = open(e.Cursor); e.Reset {
				t.Fatal("a recent cursor does not resume")
			}
		}
		time.Sleep(time.Minute)
		if _, resumed := open(e.Cursor); !resumed.Reset {
			t.Error("an old copy resumes")
		}
		if first, second := tick(t, v), tick(t, v); !first.Reset || second.Reset {
			t.Errorf("the open view's next two events are resets: %t and %t, want only the first", first.Reset, second.Reset)
		}
	})
}

// FuzzCursor checks that a cursor is accepted only in its own scope, and then keeps its meaning.
func FuzzCursor(f *testing.F) {
	own := cursorsFor(nil, "cluster", "ann")
	own.noteReset()
	f.Add(own.issue(7, "a.b"))
	f.Add(own.scope + ".-9223372036854775808.1.")
	f.Add(own.scope + "...")
	f.Fuzz(func(t *testing.T, cursor string) {
		c := cursorsFor(nil, "cluster", "ann")
		number, rest, ok := c.adopt(cursor)
		if !ok {
			return
		}
		if !strings.HasPrefix(cursor, own.scope+".") {
			t.Errorf("%q is accepted in another scope", cursor)
		}
		if n, r, _ := c.adopt(c.issue(number, rest)); n != number || r != rest {
			t.Errorf("%q has %d and %q, but then %d and %q", cursor, number, rest, n, r)
		}
	})
}
