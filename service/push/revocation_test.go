package push

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
)

func TestRevoked(t *testing.T) {
	const registered = 100
	key := func(epoch uint64, openedMS int64, scopes auth.Scopes) user.Session {
		return user.Session{Device: "key", Epoch: epoch, OpenedMS: openedMS, Scopes: uint64(scopes)}
	}
	owner := func(flags user.Flags, opened uint64, sessions ...user.Session) *user.Known {
		return &user.Known{Account: user.Account{Flags: flags, Epoch: opened}, Sessions: sessions}
	}
	by := func(epoch uint64) []byte {
		b, err := Target{Kind: Hook}.EncodeFor(auth.Principal{Epoch: epoch})
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	old := []byte(`{"kind":"hook"}`) // as release 0.3.0 stored it
	for _, tt := range []struct {
		name   string
		stored []byte
		owner  *user.Known
		want   bool
	}{
		{"token", by(0), owner(0, 3), false},
		{"token of a disabled user", by(0), owner(user.Disabled, 0), true},
		{"current key", by(2), owner(user.Bot, 2, key(2, 1, 0)), false},
		{"revoked key", by(1), owner(user.Bot, 2, key(2, 1, 0)), true},
		{"old, user with tokens", old, owner(0, 0), false},
		{"old, disabled user", old, owner(user.Disabled, 0), true},
		{"old, signed out everywhere", old, owner(0, 1), true},
		{"old, device signed in again", old, owner(0, 2, user.Session{Device: "hook", Epoch: 2, OpenedMS: registered + 1}), false},
		{"old, key with all scopes", old, owner(user.Bot, 2, key(1, 1, 0), key(2, 1, auth.Send)), false},
		{"old, key without read", old, owner(user.Bot, 2, key(1, 1, auth.Manage), key(2, 1, auth.Read)), true},
		{"old, only a later key", old, owner(user.Bot, 2, key(2, registered+1, 0)), true},
	} {
		if got := Revoked(user.Target{Device: "hook", JSON: tt.stored, SetMS: registered}, tt.owner); got != tt.want {
			t.Errorf("%s: Revoked = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// A webhook that is working through a backlog stops at its next request, and is deleted.
func TestRevokedWebhookStopsWithinBacklog(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newTestCluster(t)
		var posts atomic.Int32
		w.answers = func(*Target, chat.ConvID) Outcome {
			posts.Add(1)
			time.Sleep(4 * time.Second)
			return Outcome{}
		}
		w.must("bot", user.Register{User: "bot", Flags: user.Bot})
		w.must("bot", user.OpenSession{User: "bot", Device: "key"})
		for _, id := range []chat.ConvID{"a", "b", "c", "d", "e", "f", "g", "h"} {
			w.create(id, "ann", "bot")
		}
		hook, err := Target{Kind: Hook, Endpoint: "https://bot"}.EncodeFor(auth.Principal{Epoch: 1})
		if err != nil {
			t.Fatal(err)
		}
		w.must("bot", user.SetTarget{User: "bot", Device: "hook", Target: hook})
		w.wait(10 * time.Second)
		w.must("bot", user.EndSession{User: "bot", Device: "key"})
		before := posts.Load()
		w.say("a", "ann")
		w.wait(time.Minute)
		if after := posts.Load(); before == 0 || after != before {
			t.Errorf("the webhook received %d requests before the revocation and %d afterwards", before, after-before)
		}
		if left, err := anyTarget(t.Context(), w); err != nil || left {
			t.Errorf("a webhook is still stored: %v, %v", left, err)
		}
	})
}
