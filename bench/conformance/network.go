package conformance

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// These steps disturb the network.

// laterServer adds what a later release might: an unknown field, and an item of an unknown type.
func (t *trial) laterServer() {
	const unknown = `"mood":{"a":[1]},"put":[{"type":"hologram","key":"hologram:1","version":1,"text":[3]},{"depth":0.5,`
	t.proxy.interceptEvents(func(e *event) { e.text = strings.Replace(e.text, `"put":[{`, unknown, 1) })
	t.converse()
}

// lostResponses lets the server store each message before the client's first attempt fails.
func (t *trial) lostResponses() {
	var attempts atomic.Int32
	t.proxy.intercept(func(x *exchange) {
		if x.isSend() && attempts.Add(1)%3 != 0 { // twice, because HTTP libraries repeat a request once by themselves
			x.loseResponse()
		}
		x.relay()
	})
	t.send(3)
	t.settle()
}

// lostRequest fails the first of several messages after the client has accepted all of them. The others must wait for it.
func (t *trial) lostRequest() {
	accepted := make(chan struct{})
	var attempts atomic.Int32
	t.proxy.intercept(func(x *exchange) {
		if x.isSend() && attempts.Add(1) <= 2 {
			x.holdUntil(accepted)
			x.drop()
		}
		x.relay()
	})
	t.send(4)
	close(accepted)
	t.settle()
}

// holdUntil delays an exchange until a channel is closed, or its client has left.
func (x *exchange) holdUntil(released <-chan struct{}) {
	select {
	case <-released:
	case <-x.Context().Done():
	}
}

// incompleteEvent breaks the timeline's stream inside an event, after its cursor.
func (t *trial) incompleteEvent() {
	const text = "Cut in half"
	var once sync.Once
	t.proxy.interceptEvents(func(e *event) {
		if at := strings.Index(e.text, text); at >= 0 && strings.Contains(e.text, `"type":"message"`) {
			once.Do(func() { e.text, e.cut = e.text[:at], true })
		}
	})
	t.say(text)
	t.settle()
}

func (t *trial) offline() {
	edited, deleted := t.say("Before the tunnel"), t.say("A secret, told by mistake")
	t.settle()

	var attempts atomic.Int32
	t.proxy.intercept(func(x *exchange) {
		if x.isSend() {
			attempts.Add(1)
		}
		x.drop()
	})
	t.proxy.cut()
	t.send(2)
	t.fetch(t.peer, http.MethodPatch, messagePath(t.conv, edited), object{"text": "In the tunnel"})
	t.fetch(t.peer, http.MethodPut, messagePath(t.conv, edited)+"/reaction", object{"text": "🚇", "action": "add"})
	t.fetch(t.peer, http.MethodDelete, messagePath(t.conv, deleted), nil)
	t.awaitTrue("the client stops trying to send while it is offline", func() bool { return attempts.Load() >= 4 })
	t.awaitTrue("the timeline does not show the two unsent messages in order", func() bool {
		return slices.Equal(t.show(t.timeline()).waiting(), t.sent[len(t.sent)-2:])
	})

	t.proxy.heal()
	t.settle()
	t.awaitForgotten("a deleted message", "A secret, told by mistake")
}

// rateLimit rejects one attempt at each route, as the server does for a user over their limit.
func (t *trial) rateLimit() {
	const problem = `{"type":"urn:chatnode:error:rate_limited","title":"too many requests","status":429,"code":"rate_limited","retry_after_ms":300}`
	var rejected sync.Map
	t.proxy.intercept(func(x *exchange) {
		if _, before := rejected.LoadOrStore(x.URL.Path, true); before {
			x.relay()
			return
		}
		x.w.Header().Set("Retry-After", "1")
		x.respond(response(http.StatusTooManyRequests, "application/problem+json", problem)) //nolint:bodyclose // respond closes it
	})
	t.proxy.cut()
	t.converse()
}

// failover leaves only one address working at a time. The others are unreachable at first, and then have a wrong base path.
func (t *trial) failover() {
	onlyThrough := func(address int, fault func(*exchange)) {
		t.proxy.intercept(func(x *exchange) {
			if x.address != address {
				fault(x)
			}
			x.relay()
		})
		t.proxy.cut()
		t.converse()
	}
	onlyThrough(nodeCount-1, (*exchange).drop)
	onlyThrough(0, (*exchange).drop)
	onlyThrough(1, func(x *exchange) { x.URL.Path = "/mistyped" + x.URL.Path })
}

func (t *trial) silentConnections() {
	t.proxy.silence()
	t.converse()
}

// expireToken makes a token fail from now on, and ends the streams as its expiry would.
func (t *trial) expireToken(user, token string) {
	t.proxy.expire(token, t.cluster.TokenAt(user, t.began.Add(-30*24*time.Hour)))
	t.proxy.cut()
}

func (t *trial) expiredToken() {
	old := t.token
	t.issueToken(t.user)
	t.expireToken(t.user, old)
	t.converse()
}
