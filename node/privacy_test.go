package node

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/internal/testkit/wait"
)

// visitor uses a node by HTTP and by a WebSocket.
type visitor struct {
	t           *testing.T
	addr, token string
	socket      *websocket.Conn
	heard       string // all frames so far
	read        int    // up to where await has looked
}

func visit(t *testing.T, n *Node, user chat.UserID) *visitor {
	t.Helper()
	token, err := n.Secret().Mint(auth.Principal{User: user}, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	v := &visitor{t: t, addr: n.Addresses().Client, token: token}
	if v.socket, _, err = websocket.DefaultDialer.Dial("ws://"+v.addr+"/v1/ws", nil); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { v.socket.Close() })
	v.ask(`"hello","device":"d","token":"` + token + `"`)
	return v
}

// ask sends a frame, given from its type on, and waits for the answer.
func (v *visitor) ask(frame string) {
	v.t.Helper()
	v.socket.WriteMessage(websocket.TextMessage, []byte(`{"ref":7,"type":`+frame+`}`))
	v.await(`"ref":7`)
}

func (v *visitor) await(text string) {
	v.t.Helper()
	v.socket.SetReadDeadline(time.Now().Add(time.Minute))
	for !strings.Contains(v.heard[v.read:], text) {
		_, b, err := v.socket.ReadMessage()
		v.heard += string(b)
		if err != nil || strings.Contains(string(b), `"type":"error"`) {
			v.t.Fatalf("no %s in %s: %v", text, v.heard, err)
		}
	}
	v.read += strings.Index(v.heard[v.read:], text) + len(text)
}

func (v *visitor) http(method, path, body string) string {
	v.t.Helper()
	req, _ := http.NewRequestWithContext(v.t.Context(), method, "http://"+v.addr+"/v1"+path, strings.NewReader(body))
	req.Header.Set("Authorization", "Bearer "+v.token)
	req.Close = true
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		v.t.Fatal(err)
	}
	defer resp.Body.Close()
	b, _ := io.ReadAll(resp.Body)
	if resp.StatusCode/100 != 2 {
		v.t.Fatalf("%s %s: %s", method, path, b)
	}
	return string(b)
}

func (v *visitor) create(conv, more string) {
	v.t.Helper()
	v.ask(fmt.Sprintf(`"create","id":"%s","conv":%q,%s`, client.NewID(), conv, more))
}

// keepTyping goes on until the test ends, since a signal whose check takes long is dropped. The socket takes no other frames then.
func (v *visitor) keepTyping(conv string) {
	var typing sync.WaitGroup
	v.t.Cleanup(typing.Wait)
	typing.Go(func() {
		for range mono.Ticks(v.t.Context(), time.Second) {
			v.socket.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, `{"type":"typing","conv":%q}`, conv))
		}
	})
}

func TestPrivacy(t *testing.T) {
	require.Long(t)
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	n := startsReady(t, c, Options{Bootstrap: true})
	for name, test := range map[string]func(*testing.T, *Node){
		"signals": hiddenPeopleSendNoSignals, "contacts": contactsAreWatched, "closed channel": closedChannelEndsGuests,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, n)
		})
	}
}

func hiddenPeopleSendNoSignals(t *testing.T, n *Node) { //nolint:thelper // a test of its own
	ann, ghost, nobody, picky, friend := visit(t, n, "ann"), visit(t, n, "ghost"), visit(t, n, "nobody"), visit(t, n, "picky"), visit(t, n, "friend")
	ann.create("tea", `"kind":"group","members":[{"user":"ghost","role":"writer"},{"user":"nobody","role":"writer"},`+
		`{"user":"picky","role":"writer"},{"user":"friend","role":"writer"}]`)
	ann.ask(fmt.Sprintf(`"send","id":"%s","conv":"tea","text":"anybody?"`, client.NewID()))
	ann.ask(`"presence","state":"online"`)
	ann.ask(`"subscribe","conv":"tea"`)
	ghost.ask(`"presence","state":"invisible"`)
	awaitPublic := func(want bool) { // a setting reaches the front after its answer
		for _, u := range []chat.UserID{"nobody", "picky", "friend"} {
			wait.True(t, "the setting of "+string(u), func() bool { return n.present.Public(u) == want })
		}
	}
	awaitPublic(true)
	nobody.http("PUT", "/settings/presence", `"nobody"`)
	picky.http("PUT", "/settings/presence", `"contacts"`)
	friend.http("PUT", "/settings/presence", `"contacts"`)
	friend.http("PUT", "/contacts/ann", `{}`)
	awaitPublic(false)
	for _, v := range []*visitor{ghost, nobody, picky, friend} {
		v.ask(`"typing","conv":"tea"`)
	}
	ghost.ask(`"mark","marks":[{"conv":"tea","read":2,"delivered":2}]`)
	nobody.http("POST", "/marks", `{"marks":[{"conv":"tea","delivered":2}]}`)
	picky.ask(`"mark","marks":[{"conv":"tea","read":2,"private":true},{"conv":"tea","delivered":2}]`)
	friend.keepTyping("tea")
	ann.await(`"user":"friend"`)
	ann.ask(`"ping"`)
	if typed := strings.Count(ann.heard, `"type":"typing"`); typed == 0 || typed != strings.Count(ann.heard, `"user":"friend"`) {
		t.Errorf("only friend may be seen typing: %s", ann.heard)
	}
	if got := friend.http("GET", "/conversations/tea/marks", ""); regexp.MustCompile(`"(ghost|nobody|picky)"[^}]*:2`).MatchString(got) {
		t.Errorf("receipts of hidden people: %s", got)
	}
	if got := ghost.http("GET", "/feed", ""); !strings.Contains(got, `"read":2`) {
		t.Errorf("what was read invisibly is still unread: %s", got)
	}
}

func contactsAreWatched(t *testing.T, n *Node) { //nolint:thelper // a test of its own
	bob, cas, dan := visit(t, n, "bob"), visit(t, n, "cas"), visit(t, n, "dan")
	visit(t, n, "eve")
	bob.http("PUT", "/contacts/eve", `{}`) // who has not agreed to anything
	cas.http("PUT", "/contacts/bob", `{}`)
	dan.http("PUT", "/contacts/bob", `{}`)
	bob.http("PUT", "/contacts/cas", `{}`)
	dan.ask(`"set","conv":"d~bob~dan","blocked":true`)
	bob.ask(`"watch","users":["cas","dan","eve"]`)
	const online, hidden = `"cas","state":"online"`, `"cas","state":"unknown"`
	bob.await(online)
	cas.http("PUT", "/settings/presence", `"nobody"`)
	bob.await(hidden)
	cas.http("PUT", "/settings/presence", `"contacts"`)
	bob.await(online)
	cas.http("DELETE", "/contacts/bob", "")
	bob.await(hidden)
	if strings.Contains(bob.heard, `"dan"`) || strings.Contains(bob.heard, `"eve"`) {
		t.Errorf("bob sees a stranger, or somebody who blocks him: %s", bob.heard)
	}
}

func closedChannelEndsGuests(t *testing.T, n *Node) { //nolint:thelper // a test of its own
	host, guest := visit(t, n, "host"), visit(t, n, "guest")
	host.create("news", `"kind":"channel"`)
	change := func(frame string) { host.ask(fmt.Sprintf(`%s,"id":"%s","conv":"news"`, frame, client.NewID())) }
	change(`"alter","open":true`)
	guest.ask(`"subscribe","conv":"news"`)
	change(`"send","text":"public"`)
	guest.await("public")
	change(`"alter","open":false,"retention_ms":0`)
	guest.await(`"unsubscribed"`)
}
