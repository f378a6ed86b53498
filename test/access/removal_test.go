package access

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
)

// greeted is like [workspace.socket] for a connection that has received its welcome.
func (w *workspace) greeted(user string) (exchange func(frame, until string) string) {
	w.t.Helper()
	exchange = w.socket(user)
	exchange(`{"type":"hello"}`, `"welcome"`)
	return exchange
}

// Someone is added to a private channel by mistake, and is removed or leaves. Every read then shows only their departure, until they are
// added again.
func TestRemovalEndsReading(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const secret = "layoffs in March"
	for conv, remover := range map[string]string{"removed": "tom", "left": "eve"} {
		path := "/v1/conversations/" + conv
		w.must("tom", "POST", "/v1/conversations", `{"conv":%q,"kind":"channel","policy":"all"}`, conv)
		w.must("tom", "POST", path+"/messages", `{"text":%q}`, secret)
		w.must("tom", "POST", path+"/members", `{"changes":[{"user":"eve","role":"writer"}]}`)
		w.must("tom", "POST", path+"/messages", `{"text":"@eve %s","target":2,"mentions":["eve"]}`, secret)
		w.must("tom", "PUT", path+"/messages/2/pin", "")
		reads := []string{
			path + "/entries?after=0", path + "/entries?after=0&wait=1s", path + "/messages", path + "/timeline", path + "/pins",
			path + "/messages/2/thread", "/v1/search?q=layoffs&conv=" + conv, "/v1/search?q=layoffs", "/v1/mentions", "/v1/feed?first=5&last=true",
		}
		for _, read := range reads {
			w.expect(200, secret, "eve", "GET", read, "")
		}
		socket := w.greeted("eve")
		socket(fmt.Sprintf(`{"type":"subscribe","conv":%q,"from":1}`, conv), secret)

		w.must(remover, "POST", path+"/members", `{"changes":[{"user":"eve","role":"none"}]}`)
		if got := socket("", `"unsubscribed"`); !strings.Contains(got, `"member_removed"`) {
			t.Errorf("the subscription ended without the removal: %s", got)
		}
		for _, read := range reads {
			if _, got := w.call("eve", "GET", read, ""); strings.Contains(got, "March") {
				t.Errorf("the former member reads %s: %s", read, got)
			}
		}
		if got := socket(fmt.Sprintf(`{"type":"history","conv":%q}`, conv), `"member_removed"`); strings.Contains(got, "March") {
			t.Errorf("the former member reads the history: %s", got)
		}
		w.expect(400, "forward_source_gone", "eve", "POST", "/v1/conversations/d~eve~eve/messages", `{"to":"eve","text":"","forward":{"conv":%q,"seq":2}}`, conv)

		w.must("tom", "POST", path+"/members", `{"changes":[{"user":"eve","role":"writer"}]}`)
		w.expect(200, secret, "eve", "GET", path+"/messages", "")
		w.must("tom", "POST", path+"/members", `{"changes":[{"user":"eve","role":"none"}]}`)
	}
}

// A link that does not say whom it creates opens the workspace only if its conversation is public.
func TestInviteLinksCreateGuestsByDefault(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("tom", "POST", "/v1/conversations", `{"conv":"trip","kind":"group"}`)
	for conv, status := range map[string]int{"project": 404, "trip": 404, "lobby": 200} {
		w.must("tom", "POST", "/v1/conversations/"+conv+"/invitations", `{"code":"created-over-http-%s"}`, conv)
		w.greeted("tom")(fmt.Sprintf(`{"type":"invite","conv":%q,"code":"created-over-websocket-%[1]s"}`, conv), `"invited"`)
		for _, via := range []string{"http", "websocket"} {
			body := w.must("", "POST", "/v1/register", `{"user":%q,"password":"correct horse","join":"%s/created-over-%s-%s"}`, conv+"-"+via, conv, via, conv)
			var session struct{ Token string }
			if err := json.Unmarshal([]byte(body), &session); err != nil {
				t.Fatal(err)
			}
			w.expect(200, "", session.Token, "GET", "/v1/conversations/"+conv+"/entries", "")
			w.expect(status, "", session.Token, "GET", "/v1/conversations/general/entries", "")
		}
	}
}

// Tom blocks Eve. She can no longer write to him in their group of two, but still can in a channel and in a larger group.
func TestBlockCoversGroupOfTwo(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	const pair, blocked, hello = "/v1/conversations/pair", `"reason":"blocked"`, `{"text":"hello"}`
	for conv, kind := range map[string]string{"pair": "group", "news": "channel"} {
		w.must("tom", "POST", "/v1/conversations", `{"conv":%q,"kind":%q,"members":[{"user":"eve","role":"writer"}]}`, conv, kind)
	}
	early := newID()
	w.must("eve", "POST", pair+"/messages", hello, "Idempotency-Key", early)
	w.must("eve", "PUT", pair+"/messages/2/reaction", `{"text":"👍"}`)
	w.must("tom", "PATCH", "/v1/feed/d~eve~tom", `{"blocked":true}`)

	w.expect(201, "", "tom", "POST", pair+"/messages", hello)
	w.expect(403, blocked, "eve", "POST", pair+"/messages", hello)
	w.expect(403, blocked, "eve", "PATCH", pair+"/messages/2", `{"text":"edited"}`)
	w.expect(403, blocked, "eve", "PUT", pair+"/messages/4/reaction", `{"text":"👎"}`)
	w.greeted("eve")(fmt.Sprintf(`{"type":"send","conv":"pair","id":%q,"text":"hello"}`, newID()), blocked)
	w.expect(200, `"head":4`, "tom", "GET", pair+"/entries", "")

	w.expect(200, `"seq":2`, "eve", "POST", pair+"/messages", hello, "Idempotency-Key", early)
	w.expect(200, "", "eve", "PUT", pair+"/messages/2/reaction", `{"text":""}`)
	w.expect(201, "", "eve", "POST", "/v1/conversations/news/messages", hello)

	w.must("tom", "POST", pair+"/members", `{"changes":[{"user":"gil","role":"writer"}]}`)
	w.expect(201, "", "eve", "POST", pair+"/messages", hello)
	w.must("gil", "POST", pair+"/members", `{"changes":[{"user":"gil","role":"none"}]}`)
	w.expect(403, blocked, "eve", "POST", pair+"/messages", hello)
	w.must("tom", "PATCH", "/v1/feed/d~eve~tom", `{"blocked":false}`)
	w.expect(201, "", "eve", "POST", pair+"/messages", hello)
}
