package conformance

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
)

// These steps restart the client, and check what it keeps on its device.

const (
	storeWithin     = 3 * time.Second // how long a client may take to store a view that has changed
	reconnectWithin = 2 * time.Second // the wait after the end of a stream, by the client checklist
)

// resume restarts the client as the trial's user, and waits until its views are current.
func (t *trial) resume() {
	t.restart(t.user)
	t.openViews(list, t.timeline())
	t.settle()
}

// killedWithUnsentMessages kills the client when the server has the first of three messages, and the client does not know that.
func (t *trial) killedWithUnsentMessages() {
	var delivered atomic.Bool
	t.proxy.intercept(func(x *exchange) {
		if x.isSend() && !delivered.Swap(true) {
			x.loseResponse()
		}
		x.drop()
	})
	t.send(3)
	t.awaitMessage(t.timeline(), t.sent[len(t.sent)-3])
	t.kill()

	t.proxy.heal()
	t.restart(t.user)
	t.awaitDelivery() // without any command
	t.openViews(list, t.timeline())
	t.converse()
}

// anotherUser starts the client for someone else on the same store, while the first user has an unsent message.
func (t *trial) anotherUser() {
	other := t.name + ".cem"
	t.setRole(t.conv, other, "writer")
	t.proxy.disconnect()
	t.send(1)

	t.restart(other)
	t.openViews(list, t.timeline())
	for _, v := range []view{list, t.timeline()} {
		if s := t.show(v); len(s.Items)+len(s.Unsent) > 0 {
			t.failf("view %s shows the previous user's data: %d items and %d unsent messages", v.name(), len(s.Items), len(s.Unsent))
		}
	}
	t.proxy.heal()
	t.do("send", object{"conv": t.conv, "message": object{"text": "From the other user"}})
	t.awaitMessage(t.timeline(), "From the other user")
	if find(t.stored(t.timeline()), t.sent[len(t.sent)-1]) >= 0 {
		t.failf("the client has sent the previous user's message")
	}
	t.resume()
}

// pushRegistration checks that the device keeps its ID. Otherwise each start would add a subscription, and another copy of each notification.
func (t *trial) pushRegistration() {
	var lastPath atomic.Value
	t.proxy.intercept(func(x *exchange) {
		if x.Method == http.MethodPut && strings.HasSuffix(x.URL.Path, "/push") {
			lastPath.Store(x.URL.EscapedPath())
		}
		x.relay()
	})
	register := func(name string) (path string) {
		endpoint := strings.Replace(t.proxy.urls()[0], "http:", "https:", 1) + "/" + name // no message is sent while it is registered
		t.do("push", object{"subscription": object{"kind": "hook", "endpoint": endpoint, "secret": "a secret that signs the notifications"}})
		path, _ = lastPath.Load().(string)
		if path == "" {
			t.failf("the client has not registered the subscription")
		}
		var stored struct{ Endpoint string }
		t.get(t.user, path, &stored)
		if stored.Endpoint != endpoint {
			t.failf("the device's push endpoint is %q instead of %q", stored.Endpoint, endpoint)
		}
		return path
	}
	first := register("first")
	t.resume()
	if second := register("second"); second != first {
		t.failf("the client registers at %s before a restart, and at %s after it", first, second)
	}
	t.fetch(t.user, http.MethodDelete, first, nil)
}

func (t *trial) background() {
	err := t.ask("pause", nil, nil)
	if errors.Is(err, clientError("unsupported")) {
		t.skip()
	}
	t.must(err)
	t.canPause = true
	t.awaitTrue("the client keeps a stream open in the background", func() bool { return t.proxy.openStreams() == 0 })
	t.say("While the app was in the background")
	mono.Sleep(t.ctx, reconnectWithin)
	if t.proxy.openStreams() > 0 {
		t.failf("the client reconnects in the background")
	}
	t.do("resume", nil)
	t.converse()
}

// offlineStart checks that the client shows its stored views without a network, and later learns what has changed in them.
func (t *trial) offlineStart() {
	if !t.canPause {
		t.skip()
	}
	const text = "Stored on the device"
	seq := t.say(text)
	t.settle()
	t.do("pause", nil)
	mono.Sleep(t.ctx, storeWithin) // the suite cannot see when a store of any format is complete

	t.proxy.disconnect()
	t.restart(t.user)
	t.openViews(list, t.timeline())
	t.awaitViews(t.timeline(), list)

	t.fetch(t.peer, http.MethodDelete, messagePath(t.conv, seq), nil)
	t.proxy.heal()
	t.converse()
	t.awaitForgotten("a deleted message", text)

	// Only the list can tell the client that a stored view, which it has not opened since its start, must go.
	t.setRole(t.archive().conv, t.user, "none")
	t.awaitForgotten("a closed view of a conversation that the user has left", fmt.Sprint(missedPrefix, missedEntries-1))
}

// passwordSession renews a session through a lost response and a restart, and then ends it.
func (t *trial) passwordSession() {
	const password = "correct horse ✓"
	user := t.name + ".dana"
	t.fetch(user, http.MethodPost, "/v1/register", object{"user": user, "password": password, "device": "suite"})
	t.setRole(t.conv, user, "writer")
	session := new(sessionWatch)
	t.proxy.intercept(session.handle)
	send := func(text string) {
		t.do("send", object{"conv": t.conv, "message": object{"text": text}})
		if sender := t.awaitMessage(t.timeline(), text).Sender; sender != user {
			t.failf("%s is signed in, but the client has sent a message as %s", user, sender)
		}
		t.must(session.misuse())
	}

	t.restart("")
	if _, rejected := errors.AsType[clientError](t.ask("sign_in", object{"user": user, "password": "wrong password"}, nil)); !rejected {
		t.failf("the client reports no error for a wrong password")
	}
	t.do("sign_in", object{"user": user, "password": password})
	send("Signed in")
	t.expireToken(user, session.latest().Token)
	send("Renewed")
	t.kill()
	t.expireToken(user, session.latest().Token)
	t.restart("")
	send("Renewed after a restart")

	t.do("sign_out", nil)
	var open struct{ Sessions []struct{ Device string } }
	t.awaitTrue("the server still has the session after the client has signed out", func() bool {
		t.get(user, "/v1/sessions", &open)
		return len(open.Sessions) == 1 // that of the registration
	})
	t.awaitForgotten("the refresh token", session.latest().RefreshToken)
	t.resume()
}

type grant struct {
	Token        string `json:"token"`
	RefreshToken string `json:"refresh_token"`
}

// sessionWatch follows a client's password session in the proxy, and loses the response to its first refresh.
type sessionWatch struct {
	mu     sync.Mutex
	grants []grant // that the client has received
	lost   bool
	// reused is true if the client has sent a refresh token after receiving its successor. The server tolerates that only for a minute.
	reused bool
}

func (s *sessionWatch) latest() grant {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.grants) == 0 {
		return grant{}
	}
	return s.grants[len(s.grants)-1]
}

func (s *sessionWatch) misuse() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reused {
		return fmt.Errorf("the client has used a refresh token again after receiving its successor, in a session with %d grants", len(s.grants))
	}
	return nil
}

func (s *sessionWatch) handle(x *exchange) {
	isRefresh := x.URL.Path == "/v1/refresh"
	if !isRefresh && x.URL.Path != "/v1/login" {
		x.relay()
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if isRefresh {
		presented := peekGrant(&x.Body).RefreshToken
		at := slices.IndexFunc(s.grants, func(g grant) bool { return g.RefreshToken == presented })
		s.reused = s.reused || at != len(s.grants)-1
	}
	if isRefresh && !s.lost {
		s.lost = true
		x.loseResponse()
	}
	res := x.forward()
	if g := peekGrant(&res.Body); g.Token != "" {
		s.grants = append(s.grants, g)
	}
	x.respond(res)
}

// peekGrant decodes a body, and replaces it with an unread copy. Any other body yields the zero grant.
func peekGrant(body *io.ReadCloser) (g grant) {
	text, _ := io.ReadAll(*body)
	_ = (*body).Close()
	*body = io.NopCloser(bytes.NewReader(text))
	_ = json.Unmarshal(text, &g)
	return g
}
