package account_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/shard/leaderjob"
)

var sharedPhone = &push.Target{Kind: push.FCM, Token: "shared"}

func (h *house) setPush(u chat.UserID, to *push.Target) {
	h.t.Helper()
	if err := h.SetPushTarget(h.t.Context(), auth.Principal{User: u}, "phone", to); err != nil {
		h.t.Fatal(err)
	}
}

// pushState returns which of amy, ben and cat have a subscription, and the number of endpoint handles.
func (h *house) pushState() string {
	h.t.Helper()
	var users []chat.UserID
	for _, u := range []chat.UserID{"amy", "ben", "cat"} {
		if to, err := h.PushTarget(h.t.Context(), u, "phone"); err != nil {
			h.t.Fatal(err)
		} else if to != nil {
			users = append(users, u)
		}
	}
	handles := 0
	v, _ := h.store.View(1)
	v.Scan(fsm.AppendPrefix(nil, 1, fsm.AreaHandle), fsm.AppendPrefix(nil, 1, fsm.AreaHandle+1), false, func(_, val []byte) (bool, error) {
		handles += strings.Count(string(val), "push-endpoint:")
		return true, nil
	})
	return fmt.Sprint(users, handles)
}

func (h *house) wantPush(when, want string) {
	h.t.Helper()
	if got := h.pushState(); got != want {
		h.t.Errorf("%s: subscribers and handles = %s, want %s", when, got, want)
	}
}

func TestPushEndpointHasOneUser(t *testing.T) {
	web, hook := &push.Target{Kind: push.Web, Endpoint: "https://push.test/a"}, &push.Target{Kind: push.Hook, Endpoint: "https://push.test/a"}
	for name, c := range map[string]struct {
		amy, ben *push.Target
		want     string
	}{
		"web":         {web, web, "[ben] 1"},
		"fcm":         {sharedPhone, sharedPhone, "[ben] 1"},
		"apns":        {&push.Target{Kind: push.APNS, Token: "AB"}, &push.Target{Kind: push.APNS, Token: "ab", Locale: "de"}, "[ben] 1"},
		"webhook":     {hook, hook, "[amy ben] 0"},
		"two devices": {web, sharedPhone, "[amy ben] 2"},
	} {
		h := open(t, account.Open)
		h.setPush("amy", c.amy)
		h.setPush("ben", c.ben)
		h.wantPush(name, c.want)
	}
}

func TestPushEndpointIsReleased(t *testing.T) {
	h := open(t, account.Open)
	h.setPush("amy", &push.Target{Kind: push.FCM, Token: "old"})
	h.setPush("amy", sharedPhone)
	h.wantPush("replaced", "[amy] 1")
	h.setPush("amy", nil)
	h.wantPush("removed", "[] 0")
	h.setPush("amy", sharedPhone)
	if err := h.Erase(t.Context(), "amy"); err != nil {
		t.Fatal(err)
	}
	h.wantPush("erased", "[] 0")
}

// interleavingStore calls a function before and after each command.
type interleavingStore struct {
	account.Store
	between func()
}

func (s interleavingStore) Propose(key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	s.between()
	s.Store.Propose(key, cmd, deadline, done)
	s.between()
}

func TestConcurrentPushRegistrations(t *testing.T) {
	for _, rival := range []chat.UserID{"amy", "cat"} {
		for at := range 8 {
			var h *house
			left := -1
			h = open(t, account.Open, func(d *account.Deps) {
				d.Store = interleavingStore{d.Store, func() {
					if left--; left == 0 {
						h.setPush(rival, sharedPhone)
					}
				}}
			})
			h.setPush("amy", sharedPhone)
			left = at + 1
			h.setPush("ben", sharedPhone)
			if got := h.pushState(); left > 0 || got != "[ben] 1" && got != fmt.Sprintf("[%s] 1", rival) {
				t.Errorf("%s registers at step %d: subscribers and handles = %s, want one of each", rival, at, got)
			}
		}
	}
}

func TestPushEndpointJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := openAt(t, fsm.Level6, account.Open)
		job := h.PushEndpointJob(leaderjob.Host{View: h.store.View})
		sweepAfter := func(d time.Duration) {
			h.wait(d)
			for more := true; more; {
				more, _ = job.Step(t.Context(), 1)
			}
		}
		subscribe := func(u chat.UserID, token string) { // as at feature level 6, which has no handles for endpoints
			h.propose(user.SetTarget{User: u, Device: "phone", Target: fmt.Appendf(nil, `{"kind":"fcm","token":%q}`, token)})
		}
		for _, u := range []chat.UserID{"amy", "cat", "ben"} {
			subscribe(u, "shared")
			time.Sleep(time.Second)
		}
		for i := range user.ListMax { // more than one page
			subscribe(chat.UserID(fmt.Sprint("user", i)), fmt.Sprint(i))
		}
		h.wantPush("before the upgrade", "[amy ben cat] 0")
		h.store.Finalize(t)
		h.store.Fail(true)
		sweepAfter(0)
		h.store.Fail(false)
		sweepAfter(time.Minute)
		h.wantPush("after the upgrade", "[ben] 1001")

		for i := range user.ListMax {
			h.propose(user.SetTarget{User: chat.UserID(fmt.Sprint("user", i)), Device: "phone"})
		}
		subscribe("amy", "shared")
		sweepAfter(time.Hour)
		h.wantPush("between sweeps", "[amy ben] 1001")
		sweepAfter(5 * time.Hour)
		h.wantPush("after expiries and an interrupted registration", "[amy] 1")
	})
}

var multiAccountPhone = &push.Target{Kind: push.FCM, Token: sharedPhone.Token, Shared: true}

func (h *house) sweepPush() {
	job := h.PushEndpointJob(leaderjob.Host{View: h.store.View})
	for more := true; more; {
		more, _ = job.Step(h.t.Context(), 1)
	}
}

func TestSharedPushEndpoint(t *testing.T) {
	h := open(t, account.Open)
	for i, step := range []struct {
		user chat.UserID
		to   *push.Target
		want string
	}{
		{"cat", sharedPhone, "[cat] 1"},
		{"amy", multiAccountPhone, "[amy] 1"},
		{"ben", multiAccountPhone, "[amy ben] 2"},
		{"cat", sharedPhone, "[cat] 1"},
		{"cat", multiAccountPhone, "[cat] 1"},
		{"ben", multiAccountPhone, "[ben cat] 2"},
		{"amy", multiAccountPhone, "[amy ben cat] 3"},
		{"cat", nil, "[amy ben] 2"},
		{"amy", sharedPhone, "[amy] 1"},
	} {
		h.setPush(step.user, step.to)
		h.wantPush(fmt.Sprint("step ", i), step.want)
		h.sweepPush()
		h.wantPush(fmt.Sprint("the sweep after step ", i), step.want)
	}
	for _, u := range []chat.UserID{"amy", "ben", "cat", "u4", "u5", "u6", "u7", "u8", "u9"} {
		h.setPush(u, multiAccountPhone)
	}
	h.wantPush("a ninth user", "[ben cat] 8")
	if err := h.Erase(t.Context(), "ben"); err != nil {
		t.Fatal(err)
	}
	h.wantPush("erased", "[cat] 7")
	h.propose(user.SetTarget{User: "cat", Device: "phone"})
	h.sweepPush()
	h.wantPush("expired", "[] 6")
}

func TestConcurrentSharedPushRegistrations(t *testing.T) {
	for at := range 4 {
		var h *house
		left := at + 1
		h = open(t, account.Open, func(d *account.Deps) {
			d.Store = interleavingStore{d.Store, func() {
				if left--; left == 0 {
					h.setPush("amy", multiAccountPhone)
				}
			}}
		})
		h.setPush("ben", multiAccountPhone)
		h.wantPush(fmt.Sprint("step ", at), "[amy ben] 2")
	}
}

func TestSharedPushTokensSetting(t *testing.T) {
	for to, want := range map[*push.Target]string{sharedPhone: "[amy ben] 0", {Kind: push.Web, Endpoint: "https://push.test/a"}: "[ben] 1"} {
		h := open(t, account.Open, func(d *account.Deps) { d.SharedPushTokens = true })
		h.setPush("amy", to)
		h.setPush("ben", to)
		h.sweepPush()
		h.wantPush(to.Kind, want)
	}
}

// concurrentReads records the largest number of reads that were in progress at once.
type concurrentReads struct {
	account.Store
	mu        sync.Mutex
	now, most int
}

func (s *concurrentReads) add(n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now += n
	s.most = max(s.most, s.now)
}

func (s *concurrentReads) Read(ctx context.Context, req []byte) ([]byte, error) {
	s.add(1)
	defer s.add(-1)
	time.Sleep(time.Millisecond)
	return s.Store.Read(ctx, req)
}

// A node limits the concurrent reads of its peers, so a registration that made several at once would fail when many devices register.
func TestPushRegistrationReadsOneAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		reads := new(concurrentReads)
		h := open(t, account.Open, func(d *account.Deps) { reads.Store, d.Store = d.Store, reads })
		for _, to := range []*push.Target{sharedPhone, multiAccountPhone} {
			h.setPush("amy", to)
		}
		reads.mu.Lock()
		defer reads.mu.Unlock()
		if reads.most != 1 {
			t.Errorf("a registration made %d reads at once", reads.most)
		}
	})
}
