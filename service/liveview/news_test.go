package liveview

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

func requestOf(user chat.UserID, cursor string) Request {
	return Request{Who: auth.Principal{User: user, Expires: time.Now().Add(time.Hour)}, Cursor: cursor, Wake: func() {}}
}

func mustOpen(t *testing.T, s *Service, user chat.UserID, cursor string) (View, Event) {
	t.Helper()
	v, e, err := s.OpenTimeline(t.Context(), requestOf(user, cursor), Target{Conv: "r"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { v.Close(true) })
	return v, e
}

// settled returns a view's next event, after the reads that the first call of Next may start.
func settled(t *testing.T, v View) (e Event, ended bool) {
	t.Helper()
	for range 2 {
		synctest.Wait()
		if e, ended = v.Next(t.Context()); ended || !e.Empty() {
			break
		}
	}
	return e, ended
}

// Custom data has fields with the names of settings. It resets neither an open view nor one that resumes, whereas the real setting does.
func TestCustomDataDoesNotResetAView(t *testing.T) {
	for name, tt := range map[string]struct {
		data      chat.Data
		retention int64
	}{
		"data with retention_ms":  {data: `{"retention_ms":5}`},
		"data with open":          {data: `{"open":true}`},
		"data with share_history": {data: `{"share_history":true}`},
		"the retention period":    {retention: time.Hour.Milliseconds()},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sessiontest.New(t)
				c.Room(t, "r", "bob")
				s := New(Deps{Backend: c, People: new(directory).people, Subscriptions: c.Deps().Subscriptions})
				v, first := mustOpen(t, s, "bob", "")
				alter := conv.Alter{Conv: "r", Actor: "ann", Device: "d", ClientID: sessiontest.ID(1)}
				resets := tt.retention != 0
				if resets {
					alter.Fields, alter.RetentionMS = chat.AlterRetention, tt.retention
					c.Must(t, alter)
				} else {
					c.Must(t, conv.AlterWithPermissions{Alter: alter, Options: conv.Options{Data: tt.data}})
				}
				if e, ended := settled(t, v); ended || e.Empty() || e.Reset != resets {
					t.Errorf("the open view got %s, and has ended: %t", e.AppendJSON(nil), ended)
				}
				if _, e := mustOpen(t, s, "bob", first.Cursor); e.Empty() || e.Reset != resets {
					t.Errorf("the resumed view got %s", e.AppendJSON(nil))
				}
			})
		})
	}
}

// A message is deleted after one viewer has got it. A slower viewer must not get its text from what the room has rendered for the first.
func TestViewersShareOnlyEqualEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sessiontest.New(t)
		c.Room(t, "r", "bob", "cas")
		s := New(Deps{Backend: c, People: new(directory).people, Subscriptions: c.Deps().Subscriptions})
		fast, _ := mustOpen(t, s, "bob", "")
		slow, _ := mustOpen(t, s, "cas", "")
		seq := c.Say(t, "r", 1, "secret").Seq
		if e, _ := settled(t, fast); !bytes.Contains(e.AppendJSON(nil), []byte("secret")) {
			t.Fatalf("the first viewer got %s", e.AppendJSON(nil))
		}
		c.Must(t, conv.Act{Conv: "r", Sender: "ann", Device: "d", ClientID: sessiontest.ID(2), Type: chat.Redact, Target: seq})
		if e, _ := settled(t, slow); e.Empty() || bytes.Contains(e.AppendJSON(nil), []byte("secret")) {
			t.Errorf("the second viewer got %s", e.AppendJSON(nil))
		}
	})
}
