package access

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/testkit/wait"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/wire"
)

const (
	plantedWord = "hunter2"
	lastWord    = "that is all" // the text of the last message, at which streams are complete
)

// planting is a conversation in which a message has had a password. The watcher has been subscribed all along, which keeps the recent
// entries in the node's memory.
type planting struct {
	*cluster
	t    *testing.T
	rnd  *rand.Rand
	conv chat.ConvID
	seq  chat.Seq // the message
	sent chat.Ack

	author, watcher, leaver, newcomer string
}

// An author puts a password into a message, and then edits it out, deletes the message or lets it expire. Afterwards no other member gets
// it by any means, and everyone can still verify the history. Package service/push has the same test for notifications and bot webhooks.
func TestPlantedSecretIsGone(t *testing.T) {
	t.Parallel()
	c := start(t, func(cfg *node.Config) { cfg.Storage.EraseWithin = time.Second })
	for i, ending := range []string{"edited", "edited", "edited", "edited", "edited", "edited", "deleted", "deleted", "expired", "expired"} {
		seed := uint64(i + 1)
		t.Run(fmt.Sprintf("%s with seed %d", ending, seed), func(t *testing.T) {
			t.Parallel()
			name := func(s string) string { return fmt.Sprint(s, seed) }
			p := &planting{
				cluster: c, t: t, rnd: rand.New(rand.NewPCG(seed, 0)), conv: chat.ConvID(name("ops")),
				author: name("ann"), watcher: name("bob"), leaver: name("cy"), newcomer: name("dan"),
			}
			p.plant(ending)
			for _, user := range []string{p.watcher, p.leaver, p.newcomer} {
				p.forward(user)
				p.checkRoutes(user)
				p.checkFrames(user)
			}
			p.checkProofs(ending)
		})
	}
}

func (p *planting) dial(user string) *client.Client {
	sdk, err := client.Dial(p.t.Context(), []string{p.url}, client.StaticToken(p.token(p.t, user)), client.DefaultConfig())
	p.ok(err)
	p.t.Cleanup(func() { _ = sdk.Close() }) // it has nothing left to send
	return sdk
}

func (p *planting) ok(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

// do sends a request about the conversation.
func (p *planting) do(user, method, path, body string) (ack struct{ Seq chat.Seq }) {
	p.t.Helper()
	status, got, _ := strings.Cut(p.plainRequest(p.t, user, method, "/v1/conversations/"+string(p.conv)+path, body), " ")
	if status[0] != '2' {
		p.t.Fatalf("%s %s %s: %s", method, path, body, got)
	}
	_ = json.Unmarshal([]byte(got), &ack) // some responses are empty
	return ack
}

func (p *planting) setRole(by, user, role string) {
	p.do(by, "POST", "/members", fmt.Sprintf(`{"changes":[{"user":%q,"role":%q}]}`, user, role))
}

// content returns the fields of a version of the message, with a word in at least one of them.
func (p *planting) content(word string, more bool) string {
	words := [3]any{"plain", "plain", "plain"}
	for range 2 {
		words[p.rnd.IntN(len(words))] = word
	}
	fields := fmt.Sprintf(`"text":"note %s","data":{"key":"%s"},"buttons":[{"label":"Go","value":"%s"}]`, words[:]...)
	return fmt.Sprintf(`%s,"mentions":[%q,%q],"more":%t`, fields, p.watcher, p.leaver, more)
}

func (p *planting) chatter() {
	for range p.rnd.IntN(3) {
		p.do(p.watcher, "POST", "/messages", `{"text":"chatter"}`)
	}
}

func (p *planting) plant(ending string) {
	kind := []string{"group", "channel"}[p.rnd.IntN(2)]
	p.must(p.t, p.author, string(p.conv), creating(`"kind":"`+kind+`","policy":"all"`))
	p.setRole(p.author, p.watcher, "writer")
	p.setRole(p.author, p.leaver, "writer")
	watcher := p.dial(p.watcher)
	sub, err := watcher.Subscribe(p.conv, 1)
	p.ok(err)
	_, err = sub.Next(p.t.Context())
	p.ok(err)

	root := p.do(p.watcher, "POST", "/messages", `{"text":"a question"}`).Seq
	place := []string{"", fmt.Sprintf(`,"target":%d`, root), fmt.Sprintf(`,"target":%d,"only":"thread"`, root)}[p.rnd.IntN(3)]
	streaming := p.rnd.IntN(2) == 0
	file := `,"attachments":[{"name":"plan.pdf","url":"https://files.example/plan.pdf"}]`
	p.seq = p.do(p.author, "POST", "/messages", "{"+p.content(plantedWord, streaming)+place+file+"}").Seq
	message := fmt.Sprintf("/messages/%d", p.seq)
	p.do(p.author, "PUT", message+"/pin", `{}`)
	p.do(p.watcher, "PUT", message+"/reaction", `{"text":"👍"}`)
	p.do(p.author, "POST", "/messages", fmt.Sprintf(`{"text":"a reply","target":%d}`, p.seq))
	for range p.rnd.IntN(4) {
		p.chatter()
		streaming = streaming && p.rnd.IntN(2) == 0
		p.do(p.author, "PATCH", message, "{"+p.content(plantedWord, streaming)+"}")
	}
	if got := p.plainRequest(p.t, p.leaver, "GET", "/v1/conversations/"+string(p.conv)+"/messages", ""); !strings.Contains(got, plantedWord) {
		p.t.Fatalf("the password has not been planted: %s", got)
	}
	p.setRole(p.leaver, p.leaver, "none")
	info, err := watcher.Info(p.t.Context(), p.conv)
	p.ok(err)
	p.sent = chat.Ack{Root: info.Root, RootSize: info.Head}

	switch ending {
	case "edited":
		p.do(p.author, "PATCH", message, "{"+p.content("vault", false)+"}")
	case "deleted":
		p.do(p.author, "DELETE", message, `{}`)
	case "expired":
		p.do(p.author, "PATCH", "", `{"retention_ms":1000}`)
		wait.True(p.t, "the message has expired", func() bool {
			page, err := watcher.History(p.t.Context(), client.Query{Conv: p.conv})
			return err == nil && page.Entries[0].Seq > p.seq
		})
		p.do(p.author, "PATCH", "", `{"retention_ms":0}`)
	}
	p.chatter()
	p.setRole(p.author, p.newcomer, "writer")
	p.do(p.author, "POST", "/messages", `{"text":"`+lastWord+`"}`)
}

func (p *planting) checkResponse(user, request, got string) {
	p.t.Helper()
	if strings.Contains(got, plantedWord) {
		p.t.Errorf("%s gets the password from %s: %s", user, request, got)
	}
}

// forward tries to copy the message to the user's saved messages, which the other checks then read too.
func (p *planting) forward(user string) {
	saved := "/v1/conversations/" + string(chat.DirectID(chat.UserID(user), chat.UserID(user)))
	p.plainRequest(p.t, user, "POST", saved+"/messages", fmt.Sprintf(`{"to":%q,"forward":{"conv":%q,"seq":%d}}`, user, p.conv, p.seq))
	p.checkResponse(user, "a forward", p.plainRequest(p.t, user, "GET", saved+"/entries", ""))
}

// checkRoutes reads every route that is not for administrators, with each of the queries whose parameters the route has.
func (p *planting) checkRoutes(user string) {
	queries := []string{
		"", "after=0", "current=true", "after=0&current=true", "after=0&wait=1ms", "after=0&live=true", "view=files", "first=5&entries=50", "last=true",
		"q=note", "q=" + plantedWord, fmt.Sprintf("around=%d&limit=1", p.seq), fmt.Sprintf("before=%d", p.seq+3), fmt.Sprintf("thread=%d", p.seq),
	}
	values := strings.NewReplacer("{conv}", string(p.conv), "{seq}", fmt.Sprint(p.seq), "{user}", p.author, "{", "", "}", "")
	routes := readRoutes(p.t)
	for _, route := range slices.Sorted(maps.Keys(routes)) {
		for _, query := range queries {
			unknown := slices.ContainsFunc(strings.Split(query, "&"), func(pair string) bool {
				name, _, _ := strings.Cut(pair, "=")
				return query != "" && !slices.Contains(routes[route], name)
			})
			if strings.HasSuffix(route, "/events") && query == "" || unknown { // without a position, that stream has only future entries
				continue
			}
			target := values.Replace(route) + "?" + query
			p.checkResponse(user, target, p.get(user, target))
		}
	}
}

// readRoutes returns the parameters of each GET route of the client API.
func readRoutes(t *testing.T) map[string][]string {
	t.Helper()
	type parameter struct {
		Name string
		Ref  string `json:"$ref"`
	}
	var doc struct {
		Paths map[string]struct {
			Get *struct{ Parameters []parameter }
		}
		Components struct{ Parameters map[string]parameter }
	}
	if err := json.Unmarshal(api.OpenAPI(), &doc); err != nil {
		t.Fatal(err)
	}
	routes := map[string][]string{}
	for path, item := range doc.Paths {
		if item.Get == nil || strings.HasPrefix(path, "/v1/admin/") || path == "/v1/openapi.json" {
			continue
		}
		routes[path] = nil
		for _, p := range item.Get.Parameters {
			routes[path] = append(routes[path], p.Name, doc.Components.Parameters[strings.TrimPrefix(p.Ref, "#/components/parameters/")].Name)
		}
	}
	return routes
}

// get returns the body of a response. Of a live view it returns the first event, and of an event stream everything up to the last message.
func (p *planting) get(user, target string) string {
	r, err := http.NewRequestWithContext(p.t.Context(), http.MethodGet, p.url+target, nil)
	p.ok(err)
	r.Header.Set("Authorization", "Bearer "+p.token(p.t, user))
	res, err := p.http.Do(r)
	p.ok(err)
	defer res.Body.Close()
	if res.StatusCode == http.StatusTooManyRequests || res.StatusCode >= http.StatusInternalServerError {
		p.t.Errorf("%s is not checked, because its status is %d", target, res.StatusCode)
	}
	var body strings.Builder
	for lines := bufio.NewReader(res.Body); ; {
		line, err := lines.ReadString('\n')
		body.WriteString(line)
		// A live stream may skip the last message too.
		firstSuffices := !strings.Contains(target, "/events") || strings.Contains(target, "live=true") && strings.Contains(line, `"skip"`)
		isLast := firstSuffices || strings.Contains(line, lastWord)
		if err != nil || strings.HasPrefix(line, "data:") && isLast {
			return body.String()
		}
	}
}

// checkFrames sends each request that returns messages over a WebSocket.
func (p *planting) checkFrames(user string) {
	requests := []string{
		`"type":"history"`, fmt.Sprintf(`"type":"history","around":%d,"limit":1`, p.seq), fmt.Sprintf(`"type":"history","view":"thread","target":%d`, p.seq),
		`"type":"search","text":"note"`, `"type":"search","text":"` + plantedWord + `"`, `"type":"feed","first":5,"entries":50,"last":true`,
		fmt.Sprintf(`"type":"subscribe","from":%d`, p.seq), fmt.Sprintf(`"type":"subscribe","from":%d,"live":true`, p.seq),
		fmt.Sprintf(`"type":"subscribe","from":%d,"marks":true`, p.seq+1),
	}
	for _, view := range []string{wire.ViewMessages, wire.ViewTimeline, wire.ViewPinned, wire.ViewFiles, wire.ViewAnswers, wire.ViewReacted} {
		requests = append(requests, `"type":"history","view":"`+view+`"`)
	}
	for _, request := range requests {
		if !strings.Contains(request, `"feed"`) {
			request += fmt.Sprintf(`,"conv":%q`, p.conv)
		}
		got := p.exchange(user, request)
		p.checkResponse(user, request, got)
		if strings.Contains(got, `"type":"error"`) && user != p.leaver && !strings.Contains(request, `"thread"`) { // the thread may have expired
			p.t.Errorf("%s is not checked for %s: %s", request, user, got)
		}
	}
}

// exchange returns the frames up to the response to a request, or for a subscription up to the last message.
func (p *planting) exchange(user, request string) string {
	d := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}, HandshakeTimeout: patience}
	header := http.Header{"Authorization": {"Bearer " + p.token(p.t, user)}}
	ws, res, err := d.DialContext(p.t.Context(), strings.Replace(p.url, "http", "ws", 1)+"/v1/ws", header)
	p.ok(err)
	defer ws.Close()
	defer res.Body.Close()
	p.ok(ws.SetReadDeadline(time.Now().Add(patience)))
	p.ok(ws.WriteMessage(websocket.TextMessage, []byte(`[{"type":"hello","ref":1,"device":"`+newID()+`"},{"ref":7,`+request+`}]`)))
	for all := ""; ; {
		_, b, err := ws.ReadMessage()
		p.ok(err)
		all += string(b)
		// A live subscription may skip the last message too.
		caughtUp := strings.Contains(all, lastWord) || strings.Contains(request, `"live"`) && strings.Contains(all, `"skip"`)
		if strings.Contains(all, `"ref":7`) && (caughtUp || !strings.Contains(all, `"type":"subscribed"`)) {
			return all
		}
	}
}

// checkProofs verifies the newcomer's history against a root from the time when the message had the password.
func (p *planting) checkProofs(ending string) {
	ctx, sdk := p.t.Context(), p.dial(p.newcomer)
	root, err := sdk.VerifyGrowth(ctx, p.conv, client.RootOf(p.sent))
	p.ok(err)
	page, err := sdk.History(ctx, client.Query{Conv: p.conv, Limit: chat.PageEntriesMax})
	p.ok(err)
	for i := range page.Entries {
		p.ok(sdk.VerifyEntry(ctx, &page.Entries[i], root))
	}
	if ending != "edited" {
		return
	}
	message := page.Entries[p.seq-1]
	if s := message.Structure(); len(s.Attachments) != 1 || !strings.Contains(message.Body.Text+message.Body.Title, "vault") {
		p.t.Errorf("the message has the body %+v, want its attachment and the content of its latest edit", message.Body)
	}
	p.ok(sdk.VerifyEntry(ctx, &message, client.RootOf(p.sent)))
	message.Body.Text = "forged"
	if err := sdk.VerifyEntry(ctx, &message, root); chat.CodeOf(err) != chat.Corrupt {
		p.t.Errorf("verifying a forged text of the edited message returns %v, want corrupt", err)
	}
}
