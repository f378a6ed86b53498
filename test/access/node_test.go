package access

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/testkit/conform"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/wire"
)

func TestMain(m *testing.M) {
	// The cases wait for the node more than they work, marks up to a second.
	if err := flag.Set("test.parallel", "32"); err != nil {
		panic(err)
	}
	goleak.VerifyTestMain(m)
}

// patience bounds every wait; it is long because a machine may be busy.
const patience = time.Minute

const secret = "a secret for tests only, of 32 bytes and more"

// cluster is a node with two groups in this process, reached through its client port.
type cluster struct {
	url    string
	scheme *auth.HS256
	http   *http.Client

	can      *auth.Scopes // if set, tokens are restricted to these permissions
	confined string       // the user whose tokens are confined

	issued map[string]string // by user, the tokens and API keys that replace the minted ones
}

func start(t *testing.T, settings ...func(*node.Config)) *cluster {
	t.Helper()
	return startOn(t, node.Machine{}, settings...)
}

func startOn(t *testing.T, machine node.Machine, settings ...func(*node.Config)) *cluster {
	t.Helper()
	require.Long(t)
	cfg := node.Default()
	cfg.NodeID, cfg.DataDir = "n1", filepath.Join(t.TempDir(), "n1")
	cfg.Listen = node.Listen{Client: "127.0.0.1:0", Peer: "127.0.0.1:0"}
	cfg.Auth.Secret, cfg.Calls.Listen = secret, "127.0.0.1:0"
	cfg.Storage.ReserveBytes, cfg.Cluster.Groups, cfg.Cluster.Replicas = 1<<20, 2, 1
	cfg.Limits.GuestWrites = 0 // the tests try every route as a guest, much faster than a person
	for _, set := range settings {
		set(&cfg)
	}
	n, err := node.New(t.Context(), cfg, node.Options{Bootstrap: true, Machine: machine}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	transport := &conform.Transport{TB: t, Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	c := &cluster{url: n.Addresses().ClientURL(), http: &http.Client{Timeout: patience, Transport: transport}}
	t.Cleanup(func() {
		c.http.CloseIdleConnections()
		if err := n.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	if c.scheme, err = auth.NewHS256([]byte(cmp.Or(cfg.Auth.Secret, secret)), ""); err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *cluster) token(t *testing.T, user string) string {
	t.Helper()
	if token, ok := c.issued[user]; ok {
		return token
	}
	p := auth.Principal{User: chat.UserID(user), Confined: user == c.confined}
	if user == appUser {
		p.Roles = auth.RoleApp
	}
	if c.can != nil {
		p.Restricted, p.Scopes = true, *c.can
	}
	token, err := c.scheme.Mint(p, time.Now(), time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	return token
}

var ids atomic.Uint64

// newID is a fresh id of a message, of the version that tells no age.
func newID() string { return fmt.Sprintf("00000000-0000-4000-8000-%012x", ids.Add(1)) }

// answer is what came back: as it was written, and in the words of the tables.
type answer struct {
	raw     string
	outcome string
}

// frame is what the tests read of an answer, be it a frame or the body of a response.
type frame struct {
	Ref     int
	Type    string
	Conv    string
	Code    string
	Head    int
	Entries []struct{ Seq int }
}

// outcome says ok, the entries that came, or the code.
func (f *frame) outcome() string {
	if f.Type == "error" || strings.HasPrefix(f.Type, wire.ProblemType) {
		return f.Code
	}
	if f.Entries == nil {
		return "ok"
	}
	var runs []string
	for i := 0; i < len(f.Entries); i++ {
		first := i
		for i+1 < len(f.Entries) && f.Entries[i+1].Seq == f.Entries[i].Seq+1 {
			i++
		}
		runs = append(runs, fmt.Sprintf("%d-%d", f.Entries[first].Seq, f.Entries[i].Seq))
	}
	if len(runs) == 0 {
		return "nothing"
	}
	return strings.Join(runs, ",")
}

// request asks over HTTP. The fields of a GET become its query.
func (c *cluster) request(t *testing.T, user, conv, id string, v *verb) answer {
	t.Helper()
	placeholders := strings.NewReplacer("{conv}", url.PathEscape(conv), "{seq}", "6", "{user}", "tom", "{invitation}", invitationID)
	target, body := c.url+placeholders.Replace(v.path), v.with(user, conv)
	if strings.Contains(v.path, "{seq}") {
		body = strings.Replace(strings.Replace(body, `"target":6`, "", 1), "{,", "{", 1)
	}
	if v.method == http.MethodGet {
		var fields map[string]any
		if err := json.Unmarshal([]byte(body), &fields); err != nil {
			t.Fatal(err)
		}
		query := url.Values{}
		for name, value := range fields {
			query.Set(strings.Replace(name, "level", "consistency", 1), fmt.Sprint(value))
		}
		target, body = target+"?"+query.Encode(), ""
	}
	r, err := http.NewRequestWithContext(t.Context(), v.method, target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.token(t, user))
	if body != "" {
		r.Header.Set("Idempotency-Key", id)
	}
	res, err := c.http.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	b, err := io.ReadAll(res.Body)
	if err != nil {
		t.Fatal(err)
	}
	var f frame
	if err := json.Unmarshal(b, &f); err != nil && res.StatusCode != http.StatusNoContent {
		t.Fatalf("%s %s answers %q: %v", v.method, target, b, err)
	}
	for _, name := range []string{"Date", "X-Request-Id"} {
		b = []byte(strings.ReplaceAll(string(b), res.Header.Get(name), name))
		res.Header.Del(name)
	}
	return answer{fmt.Sprintln(res.Status, res.Header, string(b)), f.outcome()}
}

// ask asks over a WebSocket of its own. A subscription is over when all is there.
func (c *cluster) ask(t *testing.T, user, conv, id string, v *verb) answer {
	t.Helper()
	d := websocket.Dialer{Subprotocols: []string{wire.Subprotocol}, HandshakeTimeout: patience}
	ws, res, err := d.DialContext(t.Context(), strings.Replace(c.url, "http", "ws", 1)+"/v1/ws", http.Header{"Authorization": {"Bearer " + c.token(t, user)}})
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	defer res.Body.Close()
	if err := ws.SetReadDeadline(time.Now().Add(patience)); err != nil {
		t.Fatal(err)
	}
	if id != "" {
		id = `"id":"` + id + `",`
	}
	object := fmt.Sprintf(`{"type":%q,"conv":%q,%s"ref":7,%s`, v.frame, conv, id, v.with(user, conv)[1:])
	object = strings.Replace(object, ",}", "}", 1)
	if err := ws.WriteMessage(websocket.TextMessage, []byte(`[{"type":"hello","ref":1,"device":"`+newID()+`"},`+object+`]`)); err != nil {
		t.Fatal(err)
	}
	var all frame // that belongs to a subscription
	for {
		_, b, err := ws.ReadMessage()
		if err != nil {
			t.Fatalf("%s: %v", object, err)
		}
		if err := conform.Frame("node", b); err != nil {
			t.Error(err)
		}
		if b[0] != '[' {
			b = []byte("[" + string(b) + "]")
		}
		var objects []json.RawMessage
		if err := json.Unmarshal(b, &objects); err != nil {
			t.Fatal(err)
		}
		for _, raw := range objects {
			var f frame
			if err := json.Unmarshal(raw, &f); err != nil {
				t.Fatal(err)
			}
			switch {
			case f.Type == "subscribed":
				all.Head = f.Head
			case f.Type == "entries":
				all.Entries = append(all.Entries, f.Entries...)
				if n := len(all.Entries); all.Entries[n-1].Seq >= all.Head {
					return answer{"", all.outcome()}
				}
			case f.Ref == 7:
				return answer{string(raw), f.outcome()}
			}
		}
	}
}
