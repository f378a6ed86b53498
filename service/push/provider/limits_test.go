package provider

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/service/push"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

// eachService runs a test against the stand-in of each kind of target. send sends to the device with a name.
func eachService(t *testing.T, test func(t *testing.T, s *pushtest.Server, kind string, send func(string, push.Notice) push.Outcome)) {
	t.Helper()
	for _, kind := range []string{push.Web, push.FCM, push.APNS} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := pushtest.New(t)
			all := senders(t, s, trusting(t, s.Server))
			test(t, s, kind, func(device string, n push.Notice) push.Outcome {
				to := push.Target{Kind: kind, Token: device}
				if kind == push.Web {
					to = s.Subscribe(t, device, all[kind].(*Web).Keys()[0].Public())
				}
				return all.Send(t.Context(), &to, &n)
			})
		})
	}
}

// TestNoticesFit: the smallest, the largest and a retraction arrive, all under the same token.
func TestNoticesFit(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("<😀", 500) // JSON writes < in six bytes
	eachService(t, func(t *testing.T, s *pushtest.Server, _ string, send func(string, push.Notice) push.Outcome) {
		t.Helper()
		tokens := map[string]bool{}
		for _, n := range []push.Notice{{Title: "Tea", Text: "hi"}, {Title: long, From: long, Text: long}, {Read: true}} {
			o := send("phone", n)
			got := s.Journal()[len(s.Journal())-1]
			if o.Result != push.Accepted || got.Notice.Read != n.Read || (got.Notice.Text == "") != n.Read {
				t.Errorf("%.10q: %+v, and the device got %+v", n.Title, o, got.Notice)
			}
			tokens[got.Header.Get("Authorization")] = true
		}
		if len(tokens) != 1 {
			t.Errorf("%d tokens were signed, want 1", len(tokens))
		}
	})
}

// TestSealedTextsReachTheApp: the longest one comes whole beside the longest ids or names, to code that can open it. One that
// cannot fit is left out, and the notice comes without it.
func TestSealedTextsReachTheApp(t *testing.T) {
	t.Parallel()
	long := chat.UserID(strings.Repeat("u", chat.UserIDBytesMax))
	eachService(t, func(t *testing.T, s *pushtest.Server, _ string, send func(string, push.Notice) push.Outcome) {
		t.Helper()
		for _, c := range []struct {
			user  chat.UserID
			name  string
			bytes int
			comes bool
		}{
			{"bob", "Tea", 200, true}, {long, "Tea", 2048, true}, {"bob", strings.Repeat("<😀", 100), 2048, true},
			{"bob", "Tea", 4096, false}, {"bob", "", 4096, false},
		} {
			user := c.user
			text := &push.Sealed{Text: "2." + strings.Repeat("A", c.bytes-2), Sender: user, Type: "edit", Target: 1 << 52, Seq: 1<<52 + 1}
			n := push.Notice{User: user, Conv: chat.PrivateDirectID(user, user), Seq: 1 << 52, Title: c.name, From: c.name, Unread: 1, Sealed: text}
			o := send(strings.Repeat("t", 200), n)
			got := s.Journal()[len(s.Journal())-1].Notice
			whole := got.Sealed != nil && *got.Sealed == *text
			if o.Result != push.Accepted || whole != c.comes || !whole && got.Sealed != nil || got.Conv != n.Conv || (got.Title == "") != (c.name == "") {
				t.Errorf("%d bytes from %.10q: %+v, and the app got the text: %t, as %.10q in %.10s", c.bytes, c.name, o, whole, got.Title, got.Conv)
			}
		}
	})
}

func TestThrottledDeviceIsNoOutage(t *testing.T) {
	t.Parallel()
	eachService(t, func(t *testing.T, s *pushtest.Server, kind string, send func(string, push.Notice) push.Outcome) {
		t.Helper()
		b := push.NewBreaker(64, time.Hour, slog.New(slog.DiscardHandler))
		s.Throttle("busy")
		for range 10 {
			o := b.Do(kind, func() push.Outcome { return send("busy", push.Notice{}) })
			if o.Result != push.Later || kind == push.FCM && o.After != time.Minute {
				t.Fatalf("the throttled device: %+v", o)
			}
		}
		if o := b.Do(kind, func() push.Outcome { return send("calm", push.Notice{}) }); o.Result != push.Accepted {
			t.Errorf("another device: %+v", o)
		}
	})
}

func TestWrongClockKeepsAppleToken(t *testing.T) {
	t.Parallel()
	s := pushtest.New(t)
	all := senders(t, s, trusting(t, s.Server))
	s.Skew(2 * time.Hour)
	for range 3 {
		o := all.Send(t.Context(), &push.Target{Kind: push.APNS, Token: "phone"}, &push.Notice{})
		if o.Result != push.Later || !strings.Contains(o.Err.Error(), "clock") {
			t.Errorf("%+v, want a hint at the clock", o)
		}
	}
}

// lossy is a connection that can begin to lose all that is written to it, as behind a firewall that has forgotten it.
type lossy struct {
	net.Conn
	dead atomic.Bool
}

func (c *lossy) Write(b []byte) (int, error) {
	if c.dead.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

func TestDeadConnectionIsReplaced(t *testing.T) {
	require.Long(t)
	t.Parallel()
	s := pushtest.New(t)
	g := &safedial.Dialer{Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}
	var newest atomic.Pointer[lossy]
	g.Dial = func(_ context.Context, network, _ string) (net.Conn, error) {
		c, err := net.Dial(network, s.Listener.Addr().String())
		newest.Store(&lossy{Conn: c})
		return newest.Load(), err
	}
	hook, to := Hook{Client: trust(t, g, s.Server)}, s.Hook("bot", "0123456789abcdef")
	hook.Client.Transport.(*transport).direct.HTTP2.SendPingTimeout /= 10
	hook.Post(t.Context(), &to, nil)
	newest.Load().dead.Store(true)
	hook.Post(t.Context(), &to, nil) // this one may be lost
	if o := hook.Post(t.Context(), &to, nil); o.Result != push.Accepted {
		t.Errorf("after a dead connection: %+v", o)
	}
}

func FuzzRetryAfter(f *testing.F) {
	for _, s := range []string{"90", "-1", "9999999999", "Fri, 31 Dec 1999 23:59:59 GMT"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, header string) {
		seconds, err := strconv.Atoi(header)
		if d := backoff.RetryAfter(header, time.Hour); d < 0 || d > time.Hour || err == nil && seconds > 0 && d == 0 {
			t.Errorf("retryAfter(%q) = %v", header, d)
		}
	})
}
