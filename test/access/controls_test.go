package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

const (
	project  = "/v1/conversations/project"
	offering = `{"text":"Deploy?","buttons":[{"label":"Yes","value":"y"},{"label":"No","value":"n"}]}`
	clicking = `{"text":%q,"click":%q,"target":%d}`
	asking   = `{"text":"Lunch?","poll":{"options":["Soup","Rice"],"multiple":%t}}`
	voting   = `{"text":%q,"action":"add"}`
)

// post sends a message to the project, and returns its sequence number and path.
func (w *workspace) post(user, body string, args ...any) (int, string) {
	w.t.Helper()
	var ack struct{ Seq int }
	w.decode(w.must(user, "POST", project+"/messages", body, args...), &ack)
	return ack.Seq, fmt.Sprint(project, "/messages/", ack.Seq)
}

func (w *workspace) decode(text string, into any) {
	w.t.Helper()
	if err := json.Unmarshal([]byte(text), into); err != nil {
		w.t.Fatal(err, text)
	}
}

// current checks the current state of a message. Each part must be in its JSON, or, behind a minus, must not.
func (w *workspace) current(seq int, parts ...string) {
	w.t.Helper()
	for _, view := range []string{"messages", "entries"} {
		var page struct{ Messages []json.RawMessage }
		w.decode(w.must("tom", "GET", fmt.Sprintf("%s/%s?current=true&limit=1&after=%d", project, view, seq-1), ""), &page)
		w.contains(fmt.Sprintf("%s", page.Messages), parts...)
	}
}

func (w *workspace) contains(text string, parts ...string) {
	w.t.Helper()
	for _, part := range parts {
		if part, absent := strings.CutPrefix(part, "-"); strings.Contains(text, part) == absent {
			w.t.Errorf("got %s, want %s to be there: %t", text, part, !absent)
		}
	}
}

func TestSimultaneousVotes(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const voters = 12
	for i := range voters {
		w.must("tom", "POST", project+"/members", `{"changes":[{"user":"u%d","role":"writer"}]}`, i)
	}
	for _, c := range []struct{ multiple, closes bool }{{false, false}, {true, false}, {true, true}} {
		seq, poll := w.post("tom", asking, c.multiple)
		var accepted atomic.Uint64
		var wg sync.WaitGroup
		for i := range 2 * voters {
			wg.Go(func() {
				if c.closes && i == voters {
					w.expect(200, "", "tom", "POST", poll+"/close", "")
				}
				status, text := w.call(fmt.Sprint("u", i/2), "PUT", poll+"/reaction", voting, chat.VoteFor(i%2), "Chatnode-Device", fmt.Sprint("d", i%2))
				if status == http.StatusOK {
					accepted.Add(1)
				} else if !c.closes || !strings.Contains(text, "poll_closed") {
					t.Error(status, text)
				}
			})
		}
		wg.Wait()
		var page struct{ Messages []struct{ Poll chat.Poll } }
		w.decode(w.must("u0", "GET", fmt.Sprintf("%s/timeline?current=true&after=%d", project, seq-1), ""), &page)
		got, want := page.Messages[0].Poll, accepted.Load()
		if !c.multiple {
			want = voters
		}
		if got.Options[0].Votes+got.Options[1].Votes != want || got.Closed != c.closes || !c.multiple && got.Options[0].Own == got.Options[1].Own {
			t.Errorf("%+v: got %+v, want %d votes", c, got, want)
		}
	}
}

func TestWhoCanClickAndVote(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"rex","role":"reader"},{"user":"con","role":"writer"},{"user":"mia","role":"writer"}]}`)
	offer, _ := w.post("tom", offering)
	_, poll := w.post("tom", asking, false)
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"late","role":"writer"}]}`)
	w.must("tom", "PUT", project+"/restrictions/mia", `{"duration_ms":600000}`)
	w.confined = "con"
	for user, want := range map[string]int{"gil": 200, "con": 200, "rex": 403, "mia": 403, "eve": 404, "late": 400} {
		w.expect(max(want, 201), "", user, "POST", project+"/messages", clicking, "Yes", "y", offer)
		w.expect(want, "", user, "PUT", poll+"/reaction", voting, chat.VoteFor(0))
		if want == 200 {
			want = 403
		}
		w.expect(want, "", user, "POST", poll+"/close", "")
	}
	w.current(offer, `"replies":2`)
	w.contains(w.must("tom", "GET", project+"/timeline?current=true", ""), `"votes":2`, `-"click"`)
	w.contains(w.must("con", "GET", fmt.Sprintf("%s/messages/%d/thread?current=true", project, offer), ""), `"click":"y"`)
	w.contains(w.must("late", "GET", project+"/entries?current=true", ""), "-Lunch", "-Deploy")
	w.must("tom", "POST", poll+"/close", "")
	w.contains(w.must("late", "GET", project+"/entries?current=true", ""), "-Lunch") // closing repeats the text
}

func TestOnlyAClickHasAValue(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	offer, _ := w.post("tom", offering)
	w.expect(400, "button_gone", "gil", "POST", project+"/messages", clicking, "Yes", "other", offer)
	reply, path := w.post("gil", `{"text":"Yes","target":%d,"data":{"click":"y","poll":{"count":2}}}`, offer)
	w.call("gil", "PATCH", path, `{"text":"Yes!","click":"y"}`)
	w.must("gil", "PATCH", path, `{"text":"Yes."}`)
	w.current(reply, `-},"click"`, `-"options"`)
	w.call("gil", "POST", project+"/messages", `{"text":"Yes","target":%d,"title":"{\"click\":\"y\"}"}`, offer)
	w.expect(400, "click", "gil", "POST", "/v1/scheduled", `{"kind":"message","conv":"project","text":"Yes","click":"y","target":%d,"due_ms":1}`, offer)
	w.expect(400, "click", "root", "POST", "/v1/admin/import/old", `{"source":"irc","entries":[{"type":"message","time":1,"sender":"eve","click":"y"}]}`)
	w.contains(w.must("tom", "GET", fmt.Sprintf("%s/messages?current=true&after=%d", project, reply), ""), `-"click":"y"`)

	click, path := w.post("gil", clicking, "Yes", "y", offer)
	w.expect(403, "a click cannot be edited", "gil", "PATCH", path, `{"text":"No"}`)
	poll, _ := w.post("tom", asking, false)
	command, _ := w.post("tom", `{"text":"@gil /deploy staging","mentions":["gil"]}`)
	w.current(command, `"command":{"bot":"gil","name":"deploy","text":"staging"}`)
	for source, text := range map[int]string{offer: "Deploy?", click: "Yes", poll: "Soup", command: "/deploy"} {
		forward, _ := w.post("gil", `{"forward":{"conv":"project","seq":%d}}`, source)
		w.current(forward, text, `"forward"`, `-"buttons"`, `-"click"`, `-"poll"`, `-"command"`)
	}
}

func TestNoControlsInEncryptedConversations(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, allowing("yes", ""))
	const private = "/v1/conversations/d~~eve~tom"
	w.cluster.must(t, "tom", "d~~eve~tom", privateDirect("tom", "eve"))
	w.must("tom", "POST", private+"/messages", "{"+sealedUnder(2)+"}")
	const buttons = `"buttons":[{"label":"Yes","value":"y"}]`
	for _, fields := range []string{buttons, `"click":"y","target":3`, `"poll":{"options":["a","b"]}`} {
		w.expect(403, "encrypted", "tom", "POST", private+"/messages", "{"+sealedUnder(2)+","+fields+"}")
	}
	w.expect(403, "encrypted", "tom", "PATCH", private+"/messages/3", "{"+sealedUnder(2)+","+buttons+"}")
	w.expect(403, "encrypted", "tom", "POST", private+"/messages", `{"more":true}`)
	w.expect(400, "not a poll", "tom", "POST", private+"/messages/3/close", "")
}

func TestCurrentMessages(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, allowing("yes", ""))
	app, err := w.scheme.Mint(auth.Principal{User: "shop", Roles: auth.RoleApp}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	w.must("root", "POST", "/v1/admin/changes/enable", "")
	var start struct{ Cursor string }
	w.decode(w.must(app, "POST", "/v1/changes", `{"current":true}`), &start)

	streamed, path := w.post("tom", `{"more":true}`)
	w.current(streamed, `"text":"…"`, `"more":true`)
	w.must("tom", "PATCH", path, `{"text":"Hel","more":true}`)
	w.current(streamed, `"text":"Hel"`, `"more":true`)
	w.must("tom", "PATCH", path, `{"text":"Hello @gil","mentions":["gil"],"data":{"n":1},"buttons":[{"label":"Hi","value":"h"}]}`)
	w.current(streamed, `"text":"Hello @gil"`, `"mentions":["gil"]`, `"data":{"n":1}`, `"label":"Hi"`, `-"more"`, `-"edited"`)
	w.must("tom", "PATCH", path, `{"text":"Goodbye","mentions":[],"buttons":[]}`)
	w.current(streamed, `"text":"Goodbye"`, `"edited":true`, `"data":{"n":1}`, `-"mentions"`, `-"buttons"`)
	w.must("tom", "PUT", path+"/pin", "")
	w.contains(w.must("gil", "GET", project+"/pins?current=true", ""), `"text":"Goodbye","edited":true`)
	deleted, path := w.post("tom", offering)
	w.must("tom", "DELETE", path, "")
	w.current(deleted, `"deleted":true`, "-Deploy", `-"buttons"`)
	w.expect(400, "current", "tom", "GET", project+"/entries?current=perhaps&wait=50s&after=999", "")

	w.cluster.must(t, "tom", "d~~eve~tom", privateDirect("tom", "eve"))
	w.must("tom", "POST", "/v1/conversations/d~~eve~tom/messages", "{"+sealedUnder(2)+"}")
	w.must("eve", "POST", "/v1/conversations/general/messages", `{"text":"doomed"}`)
	w.must("eve", "DELETE", "/v1/conversations/general", "")
	_, path = w.post("tom", asking, false)
	w.must("tom", "POST", path+"/close", "")
	var page struct{ Messages json.RawMessage }
	wait.True(t, "the stream has the poll", func() bool {
		w.decode(w.must(app, "POST", "/v1/changes", `{"current":true,"types":["message"],"cursor":%q}`, start.Cursor), &page)
		return strings.Contains(string(page.Messages), `"closed":true`)
	})
	w.contains(string(page.Messages), `"text":"Goodbye"`, "-Deploy", "-doomed", `-"more"`)
}

func TestCurrentTextsAreBounded(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const count = 12
	for range count {
		file := newID() // an edit that only adds a caption leaves the entry small, so one page has all messages
		w.must("tom", "POST", "/v1/files/project", "leaves", "Idempotency-Key", file)
		_, path := w.post("tom", `{"attachments":[{"name":"tea.txt","file":"`+file+`"}]}`)
		w.must("tom", "PATCH", path, `{"text":%q}`, strings.Repeat("🍵", chat.TextRunesMax))
	}
	var page struct {
		Messages []struct {
			Text    string
			Omitted bool `json:"text_omitted"`
		}
	}
	w.decode(w.must("tom", "GET", project+"/messages?current=true&after=2", ""), &page)
	omitted := 0
	for _, m := range page.Messages {
		if m.Omitted && m.Text == "" {
			omitted++
		} else if m.Omitted || len(m.Text) != 4*chat.TextRunesMax {
			t.Errorf("a text has %d bytes; omitted: %t", len(m.Text), m.Omitted)
		}
	}
	if len(page.Messages) != count || omitted != 2 {
		t.Errorf("%d of %d texts are omitted", omitted, len(page.Messages))
	}
}

// Edits make short messages as long as possible. A reader gets each in full, on pages within the size limit.
func TestPagesOfGrownMessagesAreBounded(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const count = 5
	long := strings.Repeat("🍵", chat.TextRunesMax)
	for range count {
		_, path := w.post("tom", `{"text":"short"}`)
		w.must("tom", "PATCH", path, `{"text":%q}`, long)
	}
	for after, read := 2, 0; read < count; {
		var page struct {
			Entries []struct {
				Seq  int
				Text string
			}
		}
		w.decode(w.must("tom", "GET", fmt.Sprint(project, "/messages?after=", after), ""), &page)
		if n := len(page.Entries); n == 0 || n*len(long) > chat.PageBytesMax {
			t.Fatalf("the page after %d has %d messages", after, n)
		}
		for _, e := range page.Entries {
			if e.Text != long {
				t.Errorf("message %d has %d bytes, want %d", e.Seq, len(e.Text), len(long))
			}
			after, read = e.Seq, read+1
		}
	}
}

func TestBotOverHTTP(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("root", "POST", "/v1/admin/users", `{"user":"ada","bot":true}`)
	w.must("tom", "POST", project+"/members", `{"changes":[{"user":"ada","role":"writer"},{"user":"rex","role":"reader"}]}`)
	const commands = `{"commands":[{"name":"deploy","usage":"[site]"}]}`
	w.expect(403, "only a bot", "tom", "PUT", "/v1/profile/commands", commands)
	for _, body := range []string{`null`, `[{"name":"/deploy"}]`, `[{"name":"a"},{"name":"a"}]`, `[{"name":"a","about":"\n"}]`} {
		w.expect(400, "", "ada", "PUT", "/v1/profile/commands", `{"commands":%s}`, body)
	}
	w.call("tom", "PUT", "/v1/profile", commands)
	w.contains(w.must("gil", "GET", "/v1/users/tom", ""), "-deploy")
	w.must("ada", "PUT", "/v1/profile/commands", commands)
	w.must("ada", "PUT", "/v1/profile", `{"name":"Ada"}`)
	w.must("ada", "DELETE", "/v1/profile/picture", "")
	w.contains(w.must("gil", "GET", "/v1/users?ids=ada", ""), `"name":"Ada"`, `"name":"deploy"`, `"bot":true`)
	w.expect(200, `{"commands":[]}`, "ada", "PUT", "/v1/profile/commands", `{"commands":[]}`)
	w.contains(w.must("gil", "GET", "/v1/users/ada", ""), `"name":"Ada"`, "-deploy")
	seq, _ := w.post("ada", `{"text":"Hello"}`)
	w.current(seq, `"bot":true`)

	exchange := w.socket("tom")
	exchange(`[{"type":"hello","device":"d"},{"type":"typing","conv":"lobby"},{"type":"subscribe","conv":"project","from":1}]`, "Hello")
	w.expect(404, "", "eve", "POST", project+"/typing", "")
	var heard string
	wait.True(t, "tom sees the indicator", func() bool { // a busy node drops it
		w.expect(204, "", "rex", "POST", project+"/typing", "")
		w.expect(204, "", "ada", "POST", project+"/typing", "")
		heard += exchange(`{"type":"ping","ref":1}`, "pong")
		return strings.Contains(heard, `"type":"typing"`)
	})
	w.contains(heard, `"user":"ada"`, "-rex")
}
