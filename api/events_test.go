package api

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/internal/net/origin"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// eventsNode is a server over a cluster in memory, whose tokens are names.
func eventsNode(t *testing.T) (*sessiontest.Cluster, *Server, string) {
	t.Helper()
	c := sessiontest.New(t)
	deps := c.Deps()
	s, err := New(DefaultConfig(), Deps{
		Backend: c, Marks: deps.Marks, Follow: deps.Follow, Sender: deps.Sender,
		Tails:         func(id chat.ConvID, moved func()) Tail { return c.Tails(id, false, moved) },
		Subscriptions: deps.Subscriptions,
		Verifier:      auth.NewVerifier(names{}, time.Now, nil), Now: time.Now,
		Origins: origin.NewGuard(origin.Rules{}, false, deps.Logger), Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	h := httptest.NewServer(s)
	t.Cleanup(h.Close)
	return c, s, h.URL
}

type names struct{}

func (names) Verify(token string, _ time.Time) (auth.Principal, error) {
	return sessiontest.Verify(token)
}

// event is one of a stream.
type event struct {
	name, id, retry string
	data            map[string]any
}

// seqs are those of its entries.
func (e event) seqs() (all []int) {
	list, _ := e.data["entries"].([]any)
	for _, entry := range list {
		seq, _ := entry.(map[string]any)["seq"].(float64)
		all = append(all, int(seq))
	}
	return all
}

// events reads a stream as the HTML standard says.
type events struct {
	t     *testing.T
	lines *bufio.Scanner
	id    string
	stop  func()
}

func listen(t *testing.T, url, user, lastID string) *events {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), sessiontest.Wait)
	t.Cleanup(cancel)
	req, err := http.NewRequestWithContext(ctx, "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+user)
	req.Header.Set("Accept", eventsType)
	if lastID != "" {
		req.Header.Set("Last-Event-ID", lastID)
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = resp.Body.Close() })
	if got := resp.Header.Get("Content-Type"); resp.StatusCode != 200 || got != eventsType {
		t.Fatalf("GET %s got %s, %s", url, resp.Status, got)
	}
	if err := conform.Response(req, resp, nil); err != nil {
		t.Error(err)
	}
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, 1<<20)
	return &events{t: t, lines: lines, id: lastID, stop: cancel}
}

// next gives the next event; ok is false at the end.
func (s *events) next() (e event, ok bool) {
	s.t.Helper()
	for s.lines.Scan() {
		name, value, _ := strings.Cut(s.lines.Text(), ": ")
		switch name {
		case "":
			if e.name != "" {
				return e, true
			}
		case "event":
			e.name = value
		case "id":
			e.id, s.id = value, value
		case "retry":
			e.retry = value
		case "data":
			if err := conform.Frame("node", []byte(`{"type":"`+e.name+`",`+value[1:])); err != nil {
				s.t.Error(err)
			}
			if err := json.Unmarshal([]byte(value), &e.data); err != nil {
				s.t.Errorf("data %q: %v", value, err)
			}
		}
	}
	return e, false
}

// upTo reads entries behind seq, up to last, and wants each once.
func (s *events) upTo(seq, last int) {
	s.t.Helper()
	for seq < last {
		e, ok := s.next()
		if !ok {
			s.t.Fatalf("the stream ended behind %d: %v", seq, s.lines.Err())
		}
		for _, got := range e.seqs() {
			if seq++; got != seq {
				s.t.Errorf("entry %d came instead of %d", got, seq)
			}
		}
		if e.name == "entries" && e.id != fmt.Sprint(seq) {
			s.t.Errorf("an event up to entry %d has the id %s", seq, e.id)
		}
	}
}

// Python's line readers would split an event at these characters.
func TestEventsEscapeUnicodeLineBreaks(t *testing.T) {
	c, _, url := eventsNode(t)
	c.Room(t, "r", "bob")
	c.Say(t, "r", 1, "a\u0085b\u2028c\u2029d")
	lines := listen(t, url+"/v1/conversations/r/events?after=1", "bob", "").lines
	for lines.Scan() && !strings.Contains(lines.Text(), `"text"`) {
		continue
	}
	if !strings.Contains(lines.Text(), `"a\u0085b\u2028c\u2029d"`) {
		t.Errorf("the event is %q", lines.Text())
	}
}

func TestEvents(t *testing.T) {
	c, s, url := eventsNode(t)
	c.Room(t, "r", "bob", "cas")
	url += "/v1/conversations/r/events"
	for i := range uint64(500) {
		c.Say(t, "r", i, "before\n\n")
	}
	bob, new := listen(t, url+"?after=0", "bob", ""), listen(t, url, "cas", "")
	if e, _ := new.next(); e.name != "subscribed" || e.id != "501" {
		t.Errorf("the first event is %+v, want subscribed behind 501", e)
	}
	bob.upTo(0, 501)
	c.Say(t, "r", 1000, "then")
	bob.upTo(501, 502)
	new.upTo(501, 502)
	bob.stop()
	c.Say(t, "r", 1001, "meanwhile")
	bob = listen(t, url+"?after=0", "bob", bob.id)
	bob.upTo(502, 503)

	c.Members(t, "r", 1002, chat.NoRole, "bob")
	bob.upTo(503, 504)
	if e, _ := bob.next(); e.name != "unsubscribed" || e.data["code"] != "not_found" {
		t.Errorf("a removed user got %+v", e)
	}
	if e, ok := bob.next(); ok {
		t.Errorf("and then %+v", e)
	}
	new.upTo(502, 504)
	s.Drain(time.Second)
	if e, _ := new.next(); e.name != "bye" || e.data["code"] != "shutting_down" || e.retry == "" {
		t.Errorf("a node that stops sends %+v", e)
	}
	if e, ok := new.next(); ok {
		t.Errorf("and then %+v", e)
	}
}

func TestEventsRefused(t *testing.T) {
	c, _, url := eventsNode(t)
	c.Room(t, "r", "bob")
	for _, tt := range []struct {
		path, user, lastID string
		want               int
	}{
		{"r/events", "eve", "", 404},
		{"none/events", "bob", "", 404},
		{"r/events?after=2", "bob", "", 503}, // behind
		{"r/events?after=-1", "bob", "", 400},
		{"r/events?live=perhaps", "bob", "", 400},
		{"r/events?limit=1", "bob", "", 400},
		{"r/events", "bob", "x", 400},
		{"r/events", "", "", 401},
	} {
		req, err := http.NewRequestWithContext(t.Context(), "GET", url+"/v1/conversations/"+tt.path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+tt.user)
		req.Header.Set("Last-Event-ID", tt.lastID)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
		if resp.StatusCode != tt.want || resp.Header.Get("Content-Type") != "application/problem+json" {
			t.Errorf("%s of %q with the last event %q got %s, %s; want %d", tt.path, tt.user, tt.lastID, resp.Status, resp.Header.Get("Content-Type"), tt.want)
		}
	}
}

// A user opens the event stream of a direct conversation, and receives its entries.
func TestEventsOfADirectConversation(t *testing.T) {
	c, _, url := eventsNode(t)
	c.Must(t, conv.Append{Conv: "d~ann~bob", Direct: "bob", Sender: "ann", Device: "d", ClientID: sessiontest.ID(1), Text: "hello"})
	s := listen(t, url+"/v1/conversations/d~ann~bob/events?after=0", "bob", "")
	for _, want := range []string{"subscribed", "entries"} {
		if e, _ := s.next(); e.name != want {
			t.Fatalf("got the event %+v, want %s", e, want)
		}
	}
}
