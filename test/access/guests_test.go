package access

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/wire"
)

// workspace has the guest gil and the member tom, who share the channel project. The public channels general and lobby, and the user eve,
// are none of gil's business. Everything about them contains the word "classified". gil was a member of lobby.
type workspace struct {
	*cluster
	t     *testing.T
	admin string // a token
}

const generalFile = "00000000-0000-4000-8000-0000000000f1"

func newWorkspace(t *testing.T, settings ...func(*node.Config)) *workspace {
	t.Helper()
	w := &workspace{cluster: start(t, append(settings, func(cfg *node.Config) { cfg.Auth.Registration = "invite" })...), t: t}
	var err error
	if w.admin, err = w.scheme.Mint(auth.Principal{User: "root", Admin: true}, time.Now(), time.Hour); err != nil {
		t.Fatal(err)
	}
	for _, u := range []string{"tom", "eve"} {
		w.must("root", "POST", "/v1/admin/users", `{"user":%q,"password":"correct horse","admin":false}`, u)
	}
	w.must("root", "POST", "/v1/admin/users", `{"user":"gil","password":"correct horse","guest":true}`)
	w.must("eve", "PUT", "/v1/profile", `{"name":"Eve Classified"}`)
	w.must("eve", "PUT", "/v1/profile/picture", "GIF89a\x01\x00\x01\x00\x00\x00\x00;classified")
	w.must("tom", "PUT", "/v1/profile", `{"name":"Tom Host"}`)
	w.must("tom", "POST", "/v1/conversations", `{"conv":"project","kind":"channel","members":[{"user":"gil","role":"writer"}]}`)
	w.must("tom", "POST", "/v1/conversations", `{"conv":"lobby","kind":"channel","listed":true,"members":[{"user":"gil","role":"writer"}]}`)
	w.must("tom", "POST", "/v1/conversations/lobby/messages", `{"text":"welcome @gil","mentions":["gil"]}`)
	w.must("tom", "POST", "/v1/conversations/lobby/members", `{"changes":[{"user":"gil","role":"none"}]}`)
	w.must("eve", "POST", "/v1/conversations/lobby/join", "")
	w.must("eve", "POST", "/v1/conversations", `{"conv":"general","kind":"channel","title":"Classified","listed":true}`)
	for _, conv := range []string{"general", "lobby"} {
		for range 6 {
			w.must("eve", "POST", "/v1/conversations/"+conv+"/messages", `{"text":"classified margin"}`)
		}
	}
	w.must("tom", "POST", "/v1/conversations/project/messages", `{"text":"our margin is shared"}`)
	w.must("eve", "POST", "/v1/files/general", "classified", "Idempotency-Key", generalFile)
	w.must("eve", "POST", "/v1/conversations/general/messages", `{"attachments":[{"file":%q,"name":"plan.txt"}]}`, generalFile)
	return w
}

// call returns the status and the body of a response. The user may be a token. The arguments fill in the body, and any others are a header.
func (w *workspace) call(user, method, path, body string, args ...any) (int, string) {
	w.t.Helper()
	used := strings.Count(body, "%")
	r, err := http.NewRequestWithContext(w.t.Context(), method, w.url+path, strings.NewReader(fmt.Sprintf(body, args[:used]...)))
	if err != nil {
		w.t.Fatal(err)
	}
	r.Header.Set("Idempotency-Key", newID())
	if len(args) > used {
		r.Header.Set(args[used].(string), args[used+1].(string))
	}
	if user != "" {
		r.Header.Set("Authorization", "Bearer "+w.tokenOf(user))
	}
	res, err := w.http.Transport.(*conform.Transport).Transport.RoundTrip(r) // the sweep's requests need not conform to the OpenAPI document
	if err != nil {
		w.t.Fatal(err)
	}
	defer res.Body.Close()
	if res.Header.Get("Content-Type") == "text/event-stream" {
		return res.StatusCode, "a stream"
	}
	b, err := io.ReadAll(res.Body)
	if err != nil {
		w.t.Fatal(err)
	}
	return res.StatusCode, strings.ReplaceAll(string(b), res.Header.Get("X-Request-Id"), "")
}

func (w *workspace) tokenOf(user string) string {
	switch {
	case user == "root":
		return w.admin
	case strings.Contains(user, "."):
		return user
	}
	return w.token(w.t, user)
}

func (w *workspace) must(user, method, path, body string, args ...any) string {
	w.t.Helper()
	status, text := w.call(user, method, path, body, args...)
	if status >= 300 {
		w.t.Fatalf("%s %s: %d %s", method, path, status, text)
	}
	return text
}

func (w *workspace) expect(want int, contains, user, method, path, body string, args ...any) {
	w.t.Helper()
	if status, text := w.call(user, method, path, body, args...); status != want || !strings.Contains(text, contains) {
		w.t.Errorf("%s %s %s: got %d %s, want %d with %q", method, path, body, status, text, want, contains)
	}
}

// socket opens a connection, and returns a function that sends a frame, unless it is "", and returns what arrives up to the given text.
func (w *workspace) socket(user string) (exchange func(frame, until string) (all string)) {
	w.t.Helper()
	d := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}, HandshakeTimeout: patience}
	ws, res, err := d.DialContext(w.t.Context(), strings.Replace(w.url, "http", "ws", 1)+"/v1/ws", http.Header{"Authorization": {"Bearer " + w.tokenOf(user)}})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _, _ = ws.Close(), res.Body.Close() })
	exchange = func(frame, until string) (all string) {
		w.t.Helper()
		err := ws.SetReadDeadline(time.Now().Add(patience))
		if frame != "" {
			err = ws.WriteMessage(websocket.TextMessage, []byte(frame))
		}
		for err == nil && !strings.Contains(all, until) {
			var b []byte
			_, b, err = ws.ReadMessage()
			all += string(b)
		}
		if err != nil {
			w.t.Fatalf("after %s, waiting for %s: %v; received %s", frame, until, err, all)
		}
		return all
	}
	return exchange
}

func (w *workspace) connect(user string) func(frame, until string) string {
	w.t.Helper()
	exchange := w.socket(user)
	exchange(`{"type":"hello","device":"`+newID()+`"}`, `"welcome"`)
	return exchange
}

// guestProbes are the requests that name another conversation or user in their query or body. The sweep adds all other routes and frames.
var guestProbes = []verb{
	{"GET", "/v1/users?ids=tom,USER", "", "", ""},
	{"GET", "/v1/people?q=USER", "", "", ""},
	{"GET", "/v1/people?q=tom&conv=CONV", "", "", ""},
	{"GET", "/v1/channels?q=CONV", "", "", ""},
	{"GET", "/v1/presence?users=USER", "watch", `{"conv":"project","users":["USER"]}`, ""},
	{"GET", "/v1/presence?users=USER&conv=CONV", "watch", `{"users":["USER"]}`, ""},
	{"GET", "/v1/search?q=classified", "search", `{"text":"classified"}`, ""},
	{"GET", "/v1/search?q=classified&public=true", "search", `{"text":"classified","public":true}`, ""},
	{"GET", "/v1/search?q=classified&conv=CONV", "", "", ""},
	{"GET", "/v1/search?q=in:CONV+classified&operators=true", "", "", ""},
	{"GET", "/v1/mentions?conv=CONV", "", "", ""},
	{"GET", "/v1/feed?first=20&last=true", "feed", `{"first":20,"last":true}`, ""},
	{"POST", "/v1/keys", "keys", `{"of":[{"conv":"CONV"},{"conv":"d~USER"}]}`, ""},
	{"GET", "/v1/conversations/d~USER/entries", "", "", ""},
	{"POST", "/v1/conversations", "", `{"kind":"direct","to":"USER"}`, ""},
	{"POST", "/v1/conversations", "create", `{"conv":"CONV","kind":"group"}`, ""},
	{"POST", "/v1/conversations/d~USER~gil/messages", "", `{"to":"USER","text":"hello"}`, ""},
	{"POST", "/v1/conversations/d~USER~gil/call", "", `{"to":"USER"}`, ""},
	{"PATCH", "/v1/feed/d~USER~gil", "", `{"blocked":true}`, ""},
	{"POST", "/v1/conversations/project/messages", "", `{"forward":{"conv":"CONV","seq":6}}`, ""},
	{"POST", "/v1/conversations/project/members", "", `{"changes":[{"user":"USER","role":"writer"}]}`, ""},
	{"PUT", "/v1/drafts/CONV", "draft", `{"text":"draft"}`, ""},
	{"POST", "/v1/scheduled", "", `{"kind":"reminder","conv":"CONV","target":6,"due_ms":1}`, ""},
	{"POST", "/v1/scheduled", "", `{"kind":"message","conv":"CONV","text":"later","due_ms":1}`, ""},
	{"POST", "/v1/scheduled", "", `{"kind":"message","conv":"d~USER~gil","text":"later","due_ms":1}`, ""},
	{"", "", "typing", `{}`, ""},
	{"", "", "key", `{"text":"a statement"}`, ""},
}

// sweep returns every route and every frame, with valid fields where they matter.
func sweep(t *testing.T) []verb {
	t.Helper()
	var doc struct {
		Paths map[string]map[string]json.RawMessage
	}
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	all := append([]verb{}, guestProbes...)
	for _, v := range verbs {
		all = append(all, v)
	}
	for path, operations := range doc.Paths {
		for method := range operations {
			all = append(all, verb{method: strings.ToUpper(method), path: path, fields: "{}"})
		}
	}
	for frame := wire.Create; frame != wire.Unknown; frame++ {
		if frame.IsRequest() {
			all = append(all, verb{frame: frame.String(), fields: "{}"})
		}
	}
	return all
}

// varying matches the parts of a response that differ between two requests.
var varying = regexp.MustCompile(`,?"(time|version|token|id|expires|next|added_ms|return_ms)":("[^"]*"|\d+)`)

// probe returns the responses to a request and to a frame about a conversation and a user, without their IDs.
func (w *workspace) probe(caller string, exchange func(frame, until string) string, v verb, conv, user string) (all string) {
	fill := strings.NewReplacer("{conv}", conv, "CONV", conv, "{user}", user, "USER", user, "ME", caller, "{seq}", "6", "{file}", generalFile).Replace
	if v.method != "" {
		path, body := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(fill(v.path), "x"), fill(v.fields)
		if v.method == "GET" {
			body = ""
		}
		if strings.Contains(v.path, "{seq}") {
			body = strings.NewReplacer(`"target":6,`, "", `"target":6`, "").Replace(body)
		}
		status, text := w.call(caller, v.method, path, body)
		all = fmt.Sprint(status, text)
	}
	if v.frame != "" {
		fields := map[string]any{"type": v.frame, "conv": conv, "id": newID(), "ref": 7}
		if err := json.Unmarshal([]byte(fill(v.fields)), &fields); err != nil {
			w.t.Fatal(err)
		}
		b, _ := json.Marshal(fields)
		all += regexp.MustCompile(`\{[^{}]*"ref":7.*`).FindString(exchange(string(b), `"ref":7`))
	}
	return strings.NewReplacer("general", "CONV", "nowhere", "CONV", "eve", "USER", "fay", "USER").Replace(varying.ReplaceAllString(all, ""))
}

// A guest gets the same response for a public channel and its owner as for IDs that do not exist.
func TestGuestLearnsNothingFromAnyRouteOrFrame(t *testing.T) {
	t.Parallel()
	learnsNothing(t, newWorkspace(t))
}

func learnsNothing(t *testing.T, w *workspace) {
	t.Helper()
	controls := 0
	for _, v := range sweep(t) {
		name := cmp.Or(v.method, v.frame) + " " + v.path + " " + v.fields
		exchange := w.connect("gil")
		hidden, missing := w.probe("gil", exchange, v, "general", "eve"), w.probe("gil", exchange, v, "nowhere", "fay")
		if hidden != missing {
			t.Errorf("%s distinguishes what is hidden:\n%.1000s\nfrom what does not exist:\n%.1000s", name, hidden, missing)
		}
		if all := hidden + w.probe("gil", exchange, v, "lobby", "eve"); strings.Contains(strings.ToLower(all), "classified") {
			t.Errorf("%s reveals: %.1000s", name, all)
		}
		if v.method == "GET" && strings.Contains(strings.ToLower(w.probe("tom", w.connect("tom"), v, "general", "eve")), "classified") {
			controls++
		}
	}
	if controls < 15 {
		t.Errorf("a member sees the hidden data in only %d requests, so the sweep proves little", controls)
	}
	w.expect(404, "", "gil", "POST", "/v1/files/project", "", "Chatnode-Copy", "general/"+generalFile)
	w.expect(201, "", "tom", "POST", "/v1/files/project", "", "Chatnode-Copy", "general/"+generalFile)
}

func TestGuestWorksWithTheMembersOfTheirConversations(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.expect(200, `"guest":true`, "gil", "GET", "/v1/me", "")
	w.expect(201, "", "gil", "POST", "/v1/conversations/project/messages", `{"text":"hello"}`)
	w.expect(200, "is shared", "gil", "GET", "/v1/search?q=margin", "")
	w.expect(200, "Tom Host", "gil", "GET", "/v1/users/tom", "")
	w.expect(200, "Tom Host", "gil", "GET", "/v1/people?q=tom", "")
	w.expect(201, "", "gil", "POST", "/v1/conversations/d~gil~tom/messages", `{"to":"tom","text":"hello"}`)
	w.expect(201, "", "gil", "POST", "/v1/conversations/d~gil~gil/messages", `{"to":"gil","text":"a note"}`)
	w.expect(200, `"guest":true`, "tom", "GET", "/v1/users?ids=gil", "")
	w.expect(200, `{"users":[{"user":"gil"`, "root", "GET", "/v1/admin/users?filter=guests", "")
	w.expect(200, `"guest_count":1`, "tom", "GET", "/v1/conversations/project/members?limit=1", "")

	// A role in the conversation does not let a guest widen its audience.
	w.must("tom", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"gil","role":"owner"}]}`)
	reason := `"reason":"` + string(chat.ReasonGuest) + `"`
	w.expect(403, reason, "gil", "POST", "/v1/conversations/project/invitations", `{}`)
	w.expect(403, reason, "gil", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"eve","role":"reader"}]}`)
	w.expect(403, reason, "gil", "PATCH", "/v1/conversations/project", `{"open":true}`)
	w.expect(409, string(chat.ReasonGuestAdmin), "root", "POST", "/v1/admin/users/admin", `{"user":"gil","admin":true}`)

	// A former member's messages keep their name, but the guest cannot write to them unless they write first.
	w.must("tom", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"eve","role":"writer"}]}`)
	w.must("eve", "POST", "/v1/conversations/project/members", `{"changes":[{"user":"eve","role":"none"}]}`)
	w.expect(200, "Eve Classified", "gil", "GET", "/v1/users/eve", "")
	w.expect(404, "", "gil", "POST", "/v1/conversations/d~eve~gil/messages", `{"to":"eve","text":"hello"}`)
	w.must("eve", "POST", "/v1/conversations/d~eve~gil/messages", `{"to":"gil","text":"hello"}`)
	w.expect(201, "", "gil", "POST", "/v1/conversations/d~eve~gil/messages", `{"to":"eve","text":"hello"}`)
}

func TestGuestLosesAccessOnOpenConnections(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	for _, live := range []bool{false, true} {
		w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"writer"}]}`)
		gil := w.connect("gil")
		gil(fmt.Sprintf(`{"type":"subscribe","conv":"general","live":%t}`, live), `"subscribed"`)
		w.must("eve", "POST", "/v1/conversations/general/members", `{"changes":[{"user":"gil","role":"none"}]}`)
		w.must("eve", "POST", "/v1/conversations/general/messages", `{"text":"classified"}`)
		if all := gil("", `"unsubscribed"`); strings.Contains(all, "classified") {
			t.Errorf("a removed guest received %s", all)
		}
	}

	var login struct{ Token string }
	if err := json.Unmarshal([]byte(w.must("", "POST", "/v1/login", `{"user":"tom","password":"correct horse"}`)), &login); err != nil {
		t.Fatal(err)
	}
	w.must("tom", "POST", "/v1/conversations/project/invitations", `{"code":"a-link-that-tom-created"}`)
	var link struct{ URL string }
	if err := json.Unmarshal([]byte(w.must("tom", "POST", "/v1/files/general/"+generalFile+"/link", "")), &link); err != nil {
		t.Fatal(err)
	}
	for _, guest := range []bool{true, false} {
		sockets := []func(frame, until string) string{w.connect("tom"), w.connect(login.Token)}
		w.must("root", "POST", "/v1/admin/users/guest", `{"user":"tom","guest":%t}`, guest)
		for _, exchange := range sockets {
			exchange("", `"bye","code":"unavailable"`)
		}
		status := map[bool]int{true: 404, false: 200}[guest]
		w.expect(status, "", login.Token, "GET", "/v1/conversations/general/entries", "")
		w.expect(status, "", "", "GET", link.URL, "")
		if welcome := w.socket(login.Token)(`{"type":"hello"}`, `"welcome"`); strings.Contains(welcome, `"guest":true`) != guest {
			t.Errorf("after the conversion: %s", welcome)
		}
		w.expect(200, `"state":"ended"`, "", "POST", "/v1/invitation", `{"join":"project/a-link-that-tom-created"}`)
	}
}

func TestInvitationsCreateWhatTheyAskFor(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.must("root", "POST", "/v1/admin/channels/default", `{"conv":"general","default":true}`)
	for _, guest := range []bool{true, false} {
		code, status := fmt.Sprint("an-invitation-", guest), map[bool]int{true: 404, false: 200}[guest]
		w.must("tom", "POST", "/v1/conversations/project/invitations", `{"code":%q,"guest":%t}`, code, guest)
		w.must("", "POST", "/v1/register", `{"user":"by-link-%t","password":"correct horse","join":"project/%s"}`, guest, code)
		var made struct{ Invitation string }
		if err := json.Unmarshal([]byte(w.must("root", "POST", "/v1/admin/invitations", `{"ttl_seconds":600,"guest":%t}`, guest)), &made); err != nil {
			t.Fatal(err)
		}
		w.must("", "POST", "/v1/register", `{"user":"by-admin-%t","password":"correct horse","invitation":%q}`, guest, made.Invitation)
		for _, by := range []string{"link", "admin"} { // so that the test can sign their tokens
			w.must("root", "POST", "/v1/admin/users", `{"user":"by-%s-%t","adopt":true}`, by, guest)
		}
		w.expect(200, "", fmt.Sprint("by-link-", guest), "GET", "/v1/conversations/project/entries", "")
		w.expect(status, "", fmt.Sprint("by-link-", guest), "GET", "/v1/conversations/general/entries", "")
		w.expect(status, "", fmt.Sprint("by-admin-", guest), "GET", "/v1/conversations/general/entries", "")
	}
	var members string
	wait.True(t, "the new members to join the default channel", func() bool {
		members = w.must("eve", "GET", "/v1/conversations/general/members", "")
		return strings.Contains(members, "by-link-false") && strings.Contains(members, "by-admin-false")
	})
	if strings.Contains(members, "-true") {
		t.Errorf("a guest joined the default channel: %s", members)
	}
	w.expect(200, `"guest":true`, "tom", "GET", "/v1/conversations/project/invitations", "")
}
