package access

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/node"
)

// liveRoom creates a group conversation of ann and bob, and returns its path.
func (c *cluster) liveRoom(t *testing.T, conv string) string {
	t.Helper()
	c.succeed(t, "ann", "POST", "/v1/conversations", fmt.Sprintf(`{"conv":%q,"kind":"group","title":"Room","members":[{"user":"bob","role":"writer"}]}`, conv))
	return "/v1/conversations/" + conv
}

func (v *viewer) expectResets(want int) {
	v.t.Helper()
	await(v.t, func() string {
		if got := observe(v, func() int { return v.resets }); got != want {
			return fmt.Sprintf("%s has got %d resets, want %d", v.user, got, want)
		}
		return ""
	})
}

// receives waits for an event that contains the text, even if its item has expired since.
func (v *viewer) receives(text string) {
	v.t.Helper()
	await(v.t, func() string {
		if !strings.Contains(observe(v, v.received.String), text) {
			return fmt.Sprintf("%s has not received %s", v.user, text)
		}
		return ""
	})
}

func TestLiveTimelineHasNamesReceiptsAndTyping(t *testing.T) {
	t.Parallel()
	c := start(t)
	c.succeed(t, "ann", "PUT", "/v1/profile", `{"name":"Ann Lee"}`)
	room := c.liveRoom(t, "tea")
	bob := c.view(t, "bob", room+"/live", nil)
	bob.expect("system", "created", "event")
	c.succeed(t, "ann", "POST", room+"/typing", "")
	bob.expect("typing", "[ann]", "users")
	c.succeed(t, "ann", "POST", room+"/messages", `{"text":"one\u2028two\u0085three"}`)
	bob.expect("message", "one\u2028two\u0085three", "text")
	bob.expect("typing", "[]", "users")
	c.succeed(t, "bob", "POST", room+"/messages", `{"text":"hello"}`)
	c.succeed(t, "ann", "POST", "/v1/marks", `{"marks":[{"conv":"tea","read":3}]}`)
	bob.expect("receipt", "ann|3", "user", "read")
	if text := observe(bob, bob.received.String); strings.ContainsAny(text, "\u2028\u0085") || !strings.Contains(text, `"name":"Ann Lee"`) {
		t.Errorf("the events have an unescaped line break, or lack ann's name: %s", text)
	}
	await(t, func() string {
		if presence := c.succeed(t, "ann", "GET", "/v1/presence?conv=tea&users=bob", ""); !strings.Contains(presence, "online") {
			return "a viewer is not online: " + presence
		}
		return ""
	})
	metricIs := func(want string) {
		await(t, func() string {
			if !strings.Contains(c.succeed(t, "ann", "GET", "/metrics", ""), "\nchatnode_live_views "+want+"\n") {
				return "the metric does not count " + want + " views"
			}
			return ""
		})
	}
	metricIs("1")
	bob.goOffline()
	metricIs("0")
}

// A direct conversation has no view before it exists. Creating it, as the guide advises, is safe to repeat.
func TestLiveViewOfNewDirectConversation(t *testing.T) {
	t.Parallel()
	c := start(t)
	if got := c.plainRequest(t, "ann", "GET", directPath+"/live", ""); !strings.HasPrefix(got, "404") {
		t.Errorf("before the conversation exists: %s", got)
	}
	for _, users := range [][2]string{{"ann", "bob"}, {"ann", "bob"}, {"bob", "ann"}} {
		c.succeed(t, users[0], "POST", "/v1/conversations", fmt.Sprintf(`{"kind":"direct","to":%q}`, users[1]))
	}
	ann := c.view(t, "ann", directPath+"/live", nil)
	c.succeed(t, "bob", "POST", directPath+"/messages", `{"text":"hello"}`)
	ann.expect("message", "hello", "text")
}

// A short absence resumes. A long one, a foreign cursor and a removal reset the view.
func TestLiveTimelineResets(t *testing.T) {
	t.Parallel()
	c := start(t)
	room := c.liveRoom(t, "tea")
	bob := c.view(t, "bob", room+"/live", nil)
	for i, missed := range []int{3, 201} {
		bob.goOffline()
		for range missed {
			c.succeed(t, "ann", "POST", room+"/messages", `{"text":"hi"}`)
		}
		bob.connect()
		bob.expectResets(1 + i)
	}
	other := c.view(t, "ann", room+"/live", nil)
	other.goOffline()
	bob.goOffline()
	bob.cursor = other.cursor
	bob.connect()
	bob.expectResets(3)

	offline := c.view(t, "bob", room+"/live", url.Values{"thread": {"2"}})
	offline.goOffline()
	c.succeed(t, "ann", "POST", room+"/members", `{"changes":[{"user":"bob","role":"none"}]}`)
	offline.connect()
	for _, v := range []*viewer{bob, offline} {
		v.expect("message", "")
	}
	bob.expectResets(4)
	offline.expectResets(2)
	for path, want := range map[string]string{room + "/live": "404", room + "/live/older": "400", "/v1/live/older?floor=0": "400"} {
		if got := c.plainRequest(t, "bob", "GET", path, ""); !strings.HasPrefix(got, want) {
			t.Errorf("%s: %s, want the status %s", path, got, want)
		}
	}
}

func TestLiveTimelineLosesExpiredMessages(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Storage.EraseWithin = 4 * time.Second })
	room := c.liveRoom(t, "tea")
	c.succeed(t, "ann", "PATCH", room, `{"retention_ms":3000}`)
	online, offline := c.view(t, "bob", room+"/live", nil), c.view(t, "ann", room+"/live", nil)
	var ack struct{ Time int64 }
	if err := json.Unmarshal([]byte(c.succeed(t, "ann", "POST", room+"/messages", `{"text":"soon gone"}`)), &ack); err != nil {
		t.Fatal(err)
	}
	offline.receives(fmt.Sprintf(`"expires":%d`, ack.Time+3000))
	offline.goOffline()
	online.receives("soon gone")
	online.expect("message", "", "text")
	offline.connect()
	offline.expect("message", "", "text")
}

// Only the older of two messages has expired when ann resumes, so the history begins with an ordinary message.
func TestResumedTimelineLosesExpiredMessages(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Storage.EraseWithin = time.Second })
	room := c.liveRoom(t, "tea")
	c.succeed(t, "ann", "PATCH", room, `{"retention_ms":3000}`)
	ann := c.view(t, "ann", room+"/live", nil)
	c.succeed(t, "bob", "POST", room+"/messages", `{"text":"older"}`)
	ann.receives("older")
	ann.goOffline()
	await(t, func() string {
		if history := c.succeed(t, "ann", "GET", room+"/timeline", ""); strings.Contains(history, "older") {
			return "the message has not expired: " + history
		}
		return ""
	})
	c.succeed(t, "bob", "POST", room+"/messages", `{"text":"newer"}`)
	ann.connect()
	if shown := fmt.Sprint(ann.shown("message")); strings.Contains(shown, "older") {
		t.Errorf("the first event has left the expired message: %s", shown)
	}
}

// Bob reads a public channel without being a member. A moderator deletes all of cy's messages, and then bans bob.
func TestLiveTimelineFollowsModeration(t *testing.T) {
	t.Parallel()
	c := start(t)
	const room = "/v1/conversations/hall"
	c.succeed(t, "ann", "POST", "/v1/conversations", `{"conv":"hall","kind":"channel","title":"Hall","members":[{"user":"cy","role":"writer"}]}`)
	c.succeed(t, "ann", "PATCH", room, `{"open":true}`)
	bob := c.view(t, "bob", room+"/live", nil)
	for range 2 {
		c.succeed(t, "cy", "POST", room+"/messages", `{"text":"spam"}`)
	}
	bob.expect("message", "spam|spam", "text")
	c.succeed(t, "ann", "POST", room+"/erase", `{"user":"cy"}`)
	bob.expect("message", "|true||true", "text", "deleted")
	c.succeed(t, "ann", "PUT", room+"/bans/bob", `{}`)
	c.succeed(t, "ann", "POST", room+"/messages", `{"text":"secret"}`)
	bob.expectResets(2)
	bob.connect()
	if received := observe(bob, bob.received.String); len(bob.shown("message")) > 0 || strings.Contains(received, "secret") {
		t.Errorf("bob still has messages after the ban: %s", received)
	}
}

// The list has more conversations than fit on a page. Their rows change first while the viewer is online, and then during an absence.
func TestLiveListHasWholeRows(t *testing.T) {
	t.Parallel()
	c := start(t)
	for i := range 130 {
		c.liveRoom(t, fmt.Sprint("room", i))
	}
	bob := c.view(t, "bob", "/v1/live", nil)
	if shown := len(bob.shown("conversation")); shown >= 130 || !bob.loadOlder() || bob.loadOlder() {
		t.Errorf("the first page has %d rows, and should be followed by one more", shown)
	}
	latestIs := func(rows int, want string) {
		t.Helper()
		await(t, func() string {
			all := bob.shown("conversation")
			row := objectOf(all[len(all)-1]["row"])
			if got := fmt.Sprint(row["conv"], " ", row["title"], " ", row["unread"], " ", objectOf(row["last"])["text"]); got != want || len(all) != rows {
				return fmt.Sprintf("the latest of %d rows is %q, want %d and %q", len(all), got, rows, want)
			}
			return ""
		})
	}
	c.succeed(t, "ann", "POST", "/v1/conversations/room3/messages", `{"text":"hello"}`)
	latestIs(130, "room3 Room 1 hello")
	bob.goOffline()
	c.succeed(t, "ann", "DELETE", "/v1/conversations/room3", "")
	c.succeed(t, "ann", "POST", "/v1/conversations/room4/messages", `{"text":"again"}`)
	bob.connect()
	latestIs(129, "room4 Room 1 again")
	bob.expectResets(1)
}

// A message is edited while the viewer is not a member. When it changes again after their return, the shared read must not reveal that edit,
// and the text that it has replaced is gone too.
func TestLiveTimelineHidesEditsOfAnAbsence(t *testing.T) {
	t.Parallel()
	c := start(t)
	room := c.liveRoom(t, "tea")
	var ack struct{ Seq int }
	if err := json.Unmarshal([]byte(c.succeed(t, "ann", "POST", room+"/messages", `{"text":"original"}`)), &ack); err != nil {
		t.Fatal(err)
	}
	message := fmt.Sprint(room, "/messages/", ack.Seq)
	c.succeed(t, "ann", "POST", room+"/members", `{"changes":[{"user":"bob","role":"none"}]}`)
	c.succeed(t, "ann", "PATCH", message, `{"text":"secret"}`)
	c.succeed(t, "ann", "POST", room+"/members", `{"changes":[{"user":"bob","role":"writer"}]}`)
	bob := c.view(t, "bob", room+"/live", nil)
	c.succeed(t, "ann", "PUT", message+"/reaction", `{"text":"👍"}`)
	c.succeed(t, "ann", "POST", room+"/messages", `{"text":"later"}`)
	bob.expect("message", "|true|later|<nil>", "text", "deleted")
	if got := observe(bob, bob.received.String); strings.Contains(got, "secret") || strings.Contains(got, "original") {
		t.Errorf("bob has received a version of the message: %s", got)
	}
}
