package api

import (
	"bufio"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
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

// A stream takes over an HTTP/1 connection, but cannot do that with HTTP/2. Both deliver messages, and end when the node drains.
func TestLiveStreamWithAndWithoutTakeover(t *testing.T) {
	for name, http2 := range map[string]bool{"HTTP/1": false, "HTTP/2": true} {
		t.Run(name, func(t *testing.T) {
			c, s, _ := eventsNode(t)
			c.Do(t, fsm.RaiseLevel{To: fsm.LevelMax})
			c.Room(t, "r", "bob")
			server := httptest.NewUnstartedServer(s)
			server.EnableHTTP2 = http2
			server.StartTLS()
			defer server.Close()
			req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/v1/conversations/r/live", nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer bob")
			res, err := server.Client().Do(req)
			if err != nil {
				t.Fatal(err)
			}
			defer res.Body.Close()
			if res.StatusCode != http.StatusOK || res.Close == http2 {
				t.Fatalf("the status is %s, and the connection is taken over: %t", res.Status, res.Close)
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
