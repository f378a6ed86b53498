package api

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/service/session/sessiontest"
)

// reaches reads a stream up to a line with the text, and returns false if it ends first.
func reaches(lines *bufio.Scanner, text string) bool {
	for lines.Scan() {
		if strings.Contains(lines.Text(), text) {
			return true
		}
	}
	return false
}

// Eighty viewers get a message, and then each of them reacts to it.
func TestLiveViewersShareTheirReads(t *testing.T) {
	c, s, url := eventsNode(t)
	c.Do(t, fsm.RaiseLevel{To: fsm.LevelMax})
	users := make([]chat.UserID, 80)
	for i := range users {
		users[i] = chat.UserID(fmt.Sprint("u", i))
	}
	c.Room(t, "r", users...)
	t.Cleanup(s.CloseLiveViews)
	var viewers []*bufio.Scanner
	for _, user := range users {
		viewers = append(viewers, listen(t, url+"/v1/conversations/r/live", string(user), "").lines)
	}
	readsUntil := func(text string, change func()) int {
		before := c.Reads()
		change()
		for i, lines := range viewers {
			if !reaches(lines, text) {
				t.Fatalf("%s has not received %s", users[i], text)
			}
		}
		return c.Reads() - before
	}
	if reads := readsUntil(`"text":"hello"`, func() { c.Say(t, "r", 1, "hello") }); reads > 0 {
		t.Errorf("a message took %d reads", reads)
	}
	react := func() {
		for i, user := range users {
			c.Must(t, conv.Act{Conv: "r", Sender: user, Device: "d", ClientID: fsmtest.IDv4(uint64(i + 2)), Type: chat.React, Target: 2, Text: "👍"})
		}
	}
	if reads := readsUntil(`"reactions":{"👍":80},"id":`, react); reads >= len(users)/2 {
		t.Errorf("the reactions took %d reads", reads)
	}
}

// liveNode returns a server with the conversation r, in which bob is a member.
func liveNode(t *testing.T) (*sessiontest.Cluster, *Server, string) {
	t.Helper()
	c, s, url := eventsNode(t)
	c.Do(t, fsm.RaiseLevel{To: fsm.LevelMax})
	c.Room(t, "r", "bob")
	return c, s, url
}

// A stream writes its own response. That must reach a client that accepts gzip over TLS, or over HTTP/2 through a proxy, and end when
// the node drains.
func TestLiveStreamOverTLSAndProxy(t *testing.T) {
	for name, proxied := range map[string]bool{"TLS": false, "proxy": true} {
		t.Run(name, func(t *testing.T) {
			c, s, direct := liveNode(t)
			server := httptest.NewUnstartedServer(s)
			if proxied {
				server.Config.Handler = httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: strings.TrimPrefix(direct, "http://")})
			}
			server.EnableHTTP2 = proxied
			server.StartTLS()
			defer server.Close()
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/v1/conversations/r/live", nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header = http.Header{"Authorization": {"Bearer bob"}, "Accept-Encoding": {"gzip"}}
			res, err := server.Client().Do(req)
			if err != nil {
				t.Fatal(err)
			}
			defer res.Body.Close()
			if res.StatusCode != http.StatusOK || res.ProtoAtLeast(2, 0) != proxied {
				t.Fatalf("the response is %s %s", res.Proto, res.Status)
			}
			lines := bufio.NewScanner(res.Body)
			c.Say(t, "r", 1, "hello")
			if !reaches(lines, `"text":"hello"`) {
				t.Fatal("the stream has ended before the message")
			}
			s.Drain(time.Second)
			if !reaches(lines, "retry: ") || reaches(lines, "data: ") {
				t.Error("the stream does not end with a delay for the next attempt")
			}
			s.CloseLiveViews()
		})
	}
}

// One client stops reading, and more is sent than its socket holds. It delays neither another viewer nor the shutdown.
func TestStalledLiveStreamBlocksNothing(t *testing.T) {
	c, s, url := liveNode(t)
	listen(t, url+"/v1/conversations/r/live", "bob", "")
	reader := listen(t, url+"/v1/conversations/r/live", "bob", "")
	if open := s.LiveViews(); open != 2 {
		t.Errorf("%d views are counted, want 2", open)
	}
	filler := strings.Repeat("😀", chat.TextRunesMax-10)
	for i := range 16 << 20 / len(filler) {
		c.Say(t, "r", uint64(i+1), fmt.Sprint(i, "-", filler))
		if !reaches(reader.lines, fmt.Sprintf(`"text":"%d-`, i)) {
			t.Fatalf("the reading client has not received message %d", i)
		}
	}
	s.Drain(time.Second)
	ctx, cancel := context.WithTimeout(t.Context(), eventsWait/2)
	defer cancel()
	s.CloseLiveViews()
	if open := s.LiveViews(); open != 0 || ctx.Err() != nil {
		t.Errorf("%d views are open, or the shutdown has waited for the write's timeout: %v", open, ctx.Err())
	}
}
