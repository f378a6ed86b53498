package provider

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

// TestWeb sends to a push service as a node does.
func TestWeb(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	key, err := NewVAPID([]byte("a seed"))
	if err != nil {
		t.Fatal(err)
	}
	old, err := NewVAPID([]byte("the seed before"))
	if err != nil {
		t.Fatal(err)
	}
	w := &Web{Keys: func() []VAPID { return []VAPID{key, old} }, Client: trusting(t, s.Server)}
	long := make([]byte, 3*webBytesMax)
	for i := range long {
		long[i] = "\x01é"[i%3]
	}
	n := &push.Notice{User: "bob", Conv: "tea", Seq: 7, Title: "Tea", Text: string(long), Badge: 3}
	padded, odd := s.Subscribe(t, "padded", key.Public()), s.Subscribe(t, "odd", key.Public())
	padded.Keys.Auth += "====" // as the registration accepts it
	odd.Keys.Auth += "!"
	for name, c := range map[string]struct {
		target push.Target
		do     func()
		want   push.Result
		after  time.Duration
	}{
		"new":      {target: s.Subscribe(t, "new", key.Public())},
		"old":      {target: s.Subscribe(t, "old", old.Public())},
		"replaced": {target: s.Subscribe(t, "replaced", "another"), want: push.Gone},
		"left":     {target: s.Subscribe(t, "left", key.Public()), do: func() { s.Unsubscribe("left") }, want: push.Gone},
		"padded":   {target: padded},
		"odd":      {target: odd, want: push.Rejected},
		"busy": {target: s.Subscribe(t, "busy", key.Public()), do: func() { s.Fail(&pushtest.Refusal{Status: 429, RetryAfter: "90"}) },
			want: push.Later, after: 90 * time.Second},
		"refused": {target: s.Subscribe(t, "refused", key.Public()), do: func() { s.Fail(&pushtest.Refusal{Status: 413}) }, want: push.Rejected},
	} {
		if c.do != nil {
			c.do()
		}
		if o := w.Send(t.Context(), &c.target, n); o.Result != c.want || o.After != c.after {
			t.Errorf("%s: %+v, want %d after %v", name, o, c.want, c.after)
		}
		s.Fail(nil)
	}
	for _, d := range s.Journal() {
		if d.Status == http.StatusCreated && (d.Notice.Conv != "tea" || d.Notice.Badge != 3 || len(d.Notice.Text) < 300) {
			t.Errorf("%s got %+v", d.Path, d.Notice)
		}
	}
}

// TestErrorsHaveNoAddress: whoever knows the address of a browser can send to it, and errors are logged.
func TestErrorsHaveNoAddress(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	key, err := NewVAPID([]byte("a seed"))
	if err != nil {
		t.Fatal(err)
	}
	target := s.Subscribe(t, "browser", key.Public())
	w := &Web{Keys: func() []VAPID { return []VAPID{key} }, Client: NewClient(safedial.PublicOnly())}
	h := &Hook{Client: w.Client}
	for _, o := range []push.Outcome{w.Send(t.Context(), &target, &push.Notice{}), h.Post(t.Context(), &target, nil)} {
		if !errors.Is(o.Err, safedial.ErrBlocked) || strings.Contains(o.Err.Error(), "browser") {
			t.Errorf("a host that may not be called gave %+v", o)
		}
	}
}
