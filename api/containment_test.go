package api

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/contain"
	"github.com/chatnode/chatnode/internal/net/backlog"
	"github.com/chatnode/chatnode/internal/net/connlimit"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/service/liveview"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// faultyView ends after its first event, and panics in the step that it names.
type faultyView string

func (v faultyView) panicIn(step string) {
	if string(v) == step {
		panic("injected")
	}
}

func (v faultyView) Next(context.Context) (liveview.Event, bool) {
	v.panicIn("next")
	return liveview.Event{}, true
}

func (faultyView) Tick(time.Time) {}
func (v faultyView) Close(bool)   { v.panicIn("close") }

// serveView adds a route with a live view that `open` returns.
func (s *Server) serveView(open func(c *call) liveview.View) {
	s.echo.GET("/view", s.steps(func(c *call) error {
		return s.streamView(c, func(func()) (liveview.View, liveview.Event, error) { return open(c), liveview.Event{Reset: true}, nil })
	}))
}

// get returns the whole response to a request of bob's.
func get(t *testing.T, url string) (status int, body string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), sessiontest.Wait)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer bob")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	return res.StatusCode, string(b)
}

// A handler and each step of a live view panic. Each panic aborts only its own request, and another viewer keeps receiving.
func TestPanicEndsOnlyItsRequest(t *testing.T) {
	c, s, url := liveNode(t)
	s.echo.GET("/handler", func(echo.Context) error { panic("injected") })
	s.serveView(func(c *call) liveview.View {
		v := faultyView(c.QueryParam("in"))
		v.panicIn("open")
		return v
	})
	t.Cleanup(s.CloseLiveViews)
	other := listen(t, url+"/v1/conversations/r/live", "bob", "")
	for _, tt := range []struct {
		path   string
		kind   contain.Kind
		status int
	}{
		{"/handler", contain.HTTP, 500}, {"/view?in=open", contain.LiveView, 500},
		{"/view?in=next", contain.LiveView, 200}, {"/view?in=close", contain.LiveView, 200},
	} {
		before := tt.kind.Panics()
		if status, body := get(t, url+tt.path); status != tt.status || strings.Contains(body, "injected") {
			t.Errorf("%s got %d %s, want %d without the cause", tt.path, status, body, tt.status)
		}
		if panics, open := tt.kind.Panics()-before, s.LiveViews(); panics != 1 || open != 1 {
			t.Errorf("after %s, %d panics and %d views are counted, want one of each", tt.path, panics, open)
		}
	}
	c.Say(t, "r", 1, "hello")
	if !reaches(other.lines, `"text":"hello"`) {
		t.Error("the other view has ended")
	}
}

// Each user may have two connections. An event stream and a live view use up Bob's until one is closed, and other users are not affected.
func TestUserLimitCoversAllStreams(t *testing.T) {
	c, s, url := liveNode(t)
	c.Room(t, "other", "ann")
	s.deps.Users = connlimit.NewUsers(2)
	t.Cleanup(s.CloseLiveViews)
	room := url + "/v1/conversations/r"
	for _, paths := range [][2]string{{"/events", "/live"}, {"/live", "/events"}} {
		first, second := listen(t, room+paths[0], "bob", ""), listen(t, room+paths[1], "bob", "")
		for _, path := range []string{"/events", "/live", "/entries?after=1&wait=1s"} {
			if status, body := get(t, room+path); status != http.StatusTooManyRequests || !strings.Contains(body, "limit of 2 ") {
				t.Errorf("%s got %d %s, want an error that names the limit", path, status, body)
			}
		}
		if status, body := get(t, room+"/entries"); status != http.StatusOK {
			t.Errorf("a plain request got %d %s", status, body)
		}
		listen(t, url+"/v1/conversations/other/live", "ann", "").stop()
		first.stop()
		second.stop()
		wait.True(t, "bob's connections are released", func() bool {
			if s.deps.Users.Acquire("bob") != nil {
				return false
			}
			defer s.deps.Users.Release("bob")
			if s.deps.Users.Acquire("bob") != nil {
				return false
			}
			s.deps.Users.Release("bob")
			return true
		})
	}
}

// On each transport, eight clients ask for a large message over a connection without buffers, and read nothing. The budget holds four of
// them, and a client that reads is served meanwhile.
func TestStalledReadersShareABudget(t *testing.T) {
	for _, path := range []string{"/entries", "/events?after=0", "/live"} {
		t.Run(path, func(t *testing.T) {
			c, s, url := liveNode(t)
			budget := backlog.New(256<<10, s.deps.Logger)
			s.deps.Backlogs = budget
			c.Say(t, "r", 1, strings.Repeat("x", chat.TextRunesMax))
			port := &pipes{conns: make(chan net.Conn), done: make(chan struct{})}
			server := &http.Server{Handler: s, ReadHeaderTimeout: time.Minute}
			go func() { _ = server.Serve(port) }() // it ends with ErrServerClosed
			t.Cleanup(func() { _ = server.Close() })
			t.Cleanup(s.CloseLiveViews)
			for range 8 {
				client, there := net.Pipe()
				t.Cleanup(func() { _ = client.Close() })
				port.conns <- there
				fmt.Fprintf(client, "GET /v1/conversations/r%s HTTP/1.1\r\nHost: node\r\nAuthorization: Bearer bob\r\n\r\n", path)
				if _, err := io.ReadFull(client, make([]byte, 1000)); err != nil { // the large message has begun
					t.Fatal(err)
				}
			}
			wait.True(t, "four readers are closed", func() bool { got := budget.Stats(); return got.Closed == 4 && got.Bytes <= got.BytesMax })
			if status, body := get(t, url+"/v1/conversations/r/entries"); status != http.StatusOK || len(body) < chat.TextRunesMax {
				t.Errorf("a client that reads got status %d and %d bytes", status, len(body))
			}
		})
	}
}

// quietView never has an event.
type quietView struct{ faultyView }

func (quietView) Next(context.Context) (liveview.Event, bool) { return liveview.Event{}, false }

// A drain over 40 seconds is canceled halfway. About half of the live views and long polls are closed, and the others stay until the next drain.
func TestDrainIsGradual(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const each = 20
		s, _, token := newServer(t, nil)
		s.serveView(func(*call) liveview.View { return quietView{} })
		ann := newCaller(t, s, token("ann"))
		ann.do("POST", "/v1/conversations", group).want(t, 201, "")
		var ended [2]atomic.Int32
		for kind, path := range []string{"/view", roomEntries + "?after=1&wait=60s"} {
			for range each {
				client, closeAll := s.open(0)
				defer closeAll()
				fmt.Fprintf(client, "GET %s HTTP/1.1\r\nHost: node\r\nConnection: close\r\nAuthorization: Bearer %s\r\n\r\n", path, ann.token)
				go func() {
					reaches(bufio.NewScanner(client), "nothing has this text")
					ended[kind].Add(1)
				}()
				synctest.Wait()
			}
		}
		want := func(least, most int32) {
			t.Helper()
			if views, polls := ended[0].Load(), ended[1].Load(); min(views, polls) < least || max(views, polls) > most {
				t.Errorf("%d views and %d polls have ended, want %d to %d of each", views, polls, least, most)
			}
		}
		s.Drain(40 * time.Second)
		<-time.After(20 * time.Second)
		s.Resume()
		<-time.After(25 * time.Second)
		want(each/2-2, each/2+2)
		s.Drain(time.Second)
		<-time.After(2 * time.Second)
		want(each, each)
	})
}
