package account_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
)

// rotating is a house whose secret can be replaced.
type rotating struct {
	*house
	present atomic.Pointer[auth.HS256]
}

func openRotating(t *testing.T) *rotating {
	t.Helper()
	r := new(rotating)
	r.house = open(t, account.Open, func(d *account.Deps) { d.Secret = r.present.Load })
	r.present.Store(r.secret)
	r.verify.Kept = r.KeyKept
	return r
}

func (r *rotating) replace(letter string) *auth.HS256 {
	next, err := auth.NewHS256([]byte(strings.Repeat(letter, 32)), "")
	if err != nil {
		r.t.Fatal(err)
	}
	r.present.Store(next)
	r.verify.Use(&auth.Schemes{Own: next, Cluster: "c1"})
	return next
}

// releasedKey gives a key out as version 0.2.0 does.
func (r *rotating) releasedKey(bot chat.UserID) (string, auth.SessionToken) {
	token := auth.SessionToken{User: bot, Device: "key-0123abcd", Epoch: 1, Scopes: uint64(auth.Read)}
	for _, c := range []fsm.Command{user.Register{User: bot, Flags: user.Bot}, user.OpenSession{User: bot, Device: token.Device, Scopes: token.Scopes}} {
		r.store.Propose(string(bot), fsm.Encode(nil, c), time.Time{}, func(res fsm.Result, err error) {
			if err != nil || res.Refused() {
				r.t.Errorf("%T: %+v, %v", c, res, err)
			}
		})
	}
	return r.present.Load().SignSession("c1", token), token
}

func TestKeysOutliveTheSecret(t *testing.T) {
	h := openRotating(t)
	ann := h.register("ann")
	key, err := h.AddKey(t.Context(), "helper", "", auth.Read)
	if err != nil {
		t.Fatal(err)
	}
	before := h.holds("a new key", key, chat.OK)
	if err := h.KeepReleasedKeys(t.Context(), h.secret); err != nil {
		t.Fatal(err)
	}
	h.replace("b")
	if got := h.holds("after the secret was replaced", key, chat.OK); got != before {
		t.Errorf("the key is of %+v, want %+v", got, before)
	}
	h.holds("the token of a person", ann.Token, chat.Unauthenticated)
	same := auth.SessionToken{User: before.User, Device: before.Device, Epoch: before.Epoch, Scopes: uint64(before.Scopes)}
	h.holds("made again from the old secret", h.secret.SignSession("c1", same), chat.Unauthenticated)
	for i := range key {
		h.holds("cut", key[:i], chat.Unauthenticated)
		h.holds("changed", key[:i]+string(key[i]^1)+key[i+1:], chat.Unauthenticated)
	}
	restored := open(t, account.Open, func(d *account.Deps) { d.Store, d.Cluster = h.store, "c2" })
	if kept, err := restored.KeyKept(key); kept || err != nil {
		t.Errorf("a restored cluster: KeyKept = %v, %v", kept, err)
	}
	h.replace("c")
	h.store.Fail(true)
	h.holds("without a quorum", key, chat.Unavailable)
	h.store.Fail(false)
	if err := h.EndOne(t.Context(), "helper", before.Device); err != nil {
		t.Fatal(err)
	}
	h.holds("ended", key, chat.Unauthenticated)
}

func TestNoKeyIsGivenOutUnrecorded(t *testing.T) {
	h := openRotating(t)
	h.store.Lose(fsm.TagClaimHandle)
	if key, err := h.AddKey(t.Context(), "helper", "", 0); key != "" || err == nil {
		t.Errorf("AddKey = %q, %v", key, err)
	}
	if left, err := h.Sessions(t.Context(), "helper"); len(left) != 0 || err != nil {
		t.Errorf("Sessions = %+v, %v, want none", left, err)
	}
}

func TestReleasedKeysOutliveTheSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := openRotating(t)
		early, token := h.releasedKey("early")
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go h.KeepKeys(ctx)
		synctest.Wait()
		late, _ := h.releasedKey("late") // by a node that is not updated yet
		h.store.Fail(true)
		second := h.replace("b")
		time.Sleep(time.Minute)
		h.replace("c")
		h.store.Fail(false)
		time.Sleep(time.Minute)
		if p := h.holds("given out before the start", early, chat.OK); p.Scopes != auth.Read {
			t.Errorf("the key has the scopes %v", p.Scopes.Names())
		}
		h.holds("given out since", late, chat.OK)
		h.holds("never given out", second.SignSession("c1", token), chat.Unauthenticated)
	})
}

// TestGuessesCountForTheCluster spreads attempts over processes that have never seen one.
func TestGuessesCountForTheCluster(t *testing.T) {
	h := open(t, account.Open)
	h.register("ann")
	login := func(name, password, address string) chat.Code {
		other := open(t, account.Open, func(d *account.Deps) { d.Store = h.store })
		_, err := other.Login(t.Context(), name, password, account.Device{Address: address})
		return chat.CodeOf(err)
	}
	tooLong := strings.Repeat("x", auth.PasswordBytesMax+1) // wrong, without the time of a hash
	written := h.store.Index()
	for i := range 25 {
		name, want := "ann", chat.Unauthenticated
		if i > 5 {
			name = fmt.Sprint("somebody", i)
		}
		if i == 5 || i > 20 {
			want = chat.RateLimited
		}
		if got := login(name, tooLong, "stranger"); got != want {
			t.Errorf("attempt %d, for %s: %q, want %q", i+1, name, got, want)
		}
	}
	if got := h.store.Index(); got != written {
		t.Errorf("wrong passwords wrote %d entries", got-written)
	}
	if got := login("ann", password, "home"); got != chat.OK {
		t.Errorf("from another address: %q", got)
	}
}

// busyLeader refuses to count failed sign-ins.
type busyLeader struct{ account.Store }

func (s busyLeader) Read(ctx context.Context, req []byte) ([]byte, error) {
	if h, _, _ := fsm.CutReadHeader(req); h.Kind == fsm.QueryFailedSignIns {
		return nil, chat.E("read", chat.Busy, "overloaded", nil)
	}
	return s.Store.Read(ctx, req)
}

func TestGuessesCountWithoutTheLeader(t *testing.T) {
	h := open(t, account.Open, func(d *account.Deps) { d.Store = busyLeader{d.Store} })
	for i := range 6 {
		_, err := h.Login(t.Context(), "ann", strings.Repeat("x", auth.PasswordBytesMax+1), account.Device{Address: "a"})
		if (chat.CodeOf(err) == chat.RateLimited) != (i == 5) {
			t.Errorf("attempt %d: %v", i+1, err)
		}
	}
}

func TestLargeClusterScansForReleasedKeysOnce(t *testing.T) {
	h := openRotating(t)
	key, _ := h.releasedKey("bot")
	for i := range user.ListMax {
		h.propose(user.Register{User: chat.UserID(fmt.Sprint("u", i))})
	}
	scan := func() (rows int) {
		before := h.store.RowsRead()
		if err := h.KeepReleasedKeys(t.Context(), h.secret); err != nil {
			t.Fatal(err)
		}
		return h.store.RowsRead() - before
	}
	if first, second := scan(), scan(); second != 1 {
		t.Errorf("the first scan read %d rows and the second %d, want 1", first, second)
	}
	h.replace("b")
	h.holds("after the secret was replaced", key, chat.OK)
}
