package conformance

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// These steps change which part of the history a client has, or may have.

// missedEntries is more than a cursor can catch up on, so the server resets the view.
const missedEntries = 210

const missedPrefix = "Missed "

func (t *trial) archive() view { return view{conv: t.name + "-archive"} }

// longAbsence checks that a reset leaves no gap, and that older pages fill the history from there.
func (t *trial) longAbsence() {
	archive := view{conv: t.create("archive")}
	t.post(archive.conv, object{"text": "Before the absence"})
	t.openViews(archive)
	t.awaitViews(archive, list)

	t.proxy.disconnect()
	for i := range missedEntries {
		t.post(archive.conv, object{"text": fmt.Sprint(missedPrefix, i)})
	}
	t.proxy.heal()
	t.awaitViews(archive, list)
	t.loadOlder(archive)
}

// loadOlder checks that a page adds items.
func (t *trial) loadOlder(v view) {
	before := len(t.show(v).Items)
	t.do("older", object{"view": v.name()})
	t.awaitTrue("loading an older page adds no items", func() bool { return len(t.show(v).Items) > before })
	t.awaitViews(v)
}

// latePage edits a message while the page that contains it is on its way. The client must keep the edit, and then reach the first message.
func (t *trial) latePage() {
	archive := t.archive()
	read, released := make(chan struct{}), make(chan struct{})
	markRead := sync.OnceFunc(func() { close(read) })
	t.proxy.intercept(func(x *exchange) {
		res := x.forward() //nolint:bodyclose // respond closes it
		if strings.HasSuffix(x.URL.Path, "/older") {
			markRead()
			x.holdUntil(released)
		}
		x.respond(res)
	})
	var lastEvent atomic.Value
	lastEvent.Store("")
	t.proxy.interceptEvents(func(e *event) {
		if strings.Contains(e.text, `"type":"message"`) {
			lastEvent.Store(e.text)
		}
	})
	awaitEvent := func(text string) {
		t.awaitTrue("the client's timeline gets no event while it loads a page", func() bool {
			return strings.Contains(fmt.Sprint(lastEvent.Load()), text)
		})
	}

	stored := t.stored(archive)
	older := len(stored) - len(t.show(archive).Items)
	if older < 1 {
		t.failf("the client has loaded all older pages by itself, although the command older asks for one")
	}
	inPage := stored[older-1].Position
	loaded := make(chan error, 1)
	go func(a *adapter) { loaded <- a.ask(t.ctx, object{"do": "older", "view": archive.name()}, nil) }(t.adapter)
	t.awaitTrue("the client requests no older page", func() bool { return isClosed(read) })
	t.fetch(t.peer, http.MethodPatch, messagePath(archive.conv, inPage), object{"text": "Newer than its page"})
	awaitEvent("Newer than its page")
	t.post(archive.conv, object{"text": "The edit has arrived by now"})
	awaitEvent("The edit has arrived by now")
	close(released)
	t.awaitTrue("the adapter does not answer the command older", func() bool { return len(loaded) > 0 })
	t.must(<-loaded)
	t.awaitTrue("loading an older page adds no items", func() bool { return len(t.show(archive).Items) > len(stored)-older+1 })
	t.awaitViews(archive)

	for all := len(t.stored(archive)); len(t.show(archive).Items) < all; {
		t.loadOlder(archive)
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func (t *trial) retention() {
	const text = "A disappearing message"
	timeline := view{conv: t.create("disappearing")}
	t.fetch(t.peer, http.MethodPatch, convPath(timeline.conv), object{"retention_ms": 2000})
	t.openViews(timeline)
	t.awaitTrue("the timeline does not show a new message", func() bool {
		t.post(timeline.conv, object{"text": text}) // repeated, because a slow client may miss its short life
		return find(t.show(timeline).Items, text) >= 0
	})
	t.awaitTrue("the server does not remove expired messages", func() bool { return find(t.stored(timeline), text) < 0 })
	t.awaitTrue("the timeline still shows a message that retention has removed", func() bool { return find(t.show(timeline).Items, text) < 0 })
	t.awaitForgotten("an expired message", text)
}

// removal ends the user's access to one conversation while the client is connected, and to another while it is offline.
func (t *trial) removal() {
	for _, name := range []string{"removed-online", "removed-offline"} {
		timeline, text := view{conv: t.create(name)}, "For members of "+name
		t.post(timeline.conv, object{"text": text})
		t.openViews(timeline)
		t.awaitViews(timeline)

		if name == "removed-offline" {
			t.proxy.disconnect()
		}
		t.setRole(timeline.conv, t.user, "none")
		t.proxy.heal()
		t.await(func() error {
			if s := t.show(timeline); s.Ended == "" || len(s.Items) > 0 {
				return fmt.Errorf("view %s should be empty and ended, but has %d items and the error %q", timeline.name(), len(s.Items), s.Ended)
			}
			return nil
		})
		t.awaitForgotten("a message of a conversation that the user has left", text)
		t.awaitViews(list)
	}
}

// killedNode kills the node behind all of the client's addresses while it sends. The addresses then answer as a load balancer does: with an
// error page at first, and later from the other nodes. Each route gets that page, because a single one could hit a message that has arrived.
func (t *trial) killedNode() {
	nodes := t.cluster.URLs()
	var failedPaths sync.Map
	t.proxy.intercept(func(x *exchange) {
		if _, failed := failedPaths.Load(x.URL.Path); failed {
			x.address = 1 + x.address%(nodeCount-1)
		} else {
			x.address = 0
		}
		res := x.forward()
		if res.StatusCode == http.StatusBadGateway && x.Context().Err() == nil {
			failedPaths.Store(x.URL.Path, true)
		}
		x.respond(res)
	})
	t.proxy.cut()
	t.converse()

	t.must(t.all.together(func() error { return nil })) // so that all clients are sending at the next call
	t.send(5)
	t.must(t.all.together(t.cluster.Nodes[0].Kill))
	t.send(2)
	t.converse()
	t.proxy.route(nodes[1:]...)
}

// restore replaces the cluster with an earlier backup, whose new messages reuse the sequence numbers of lost ones.
func (t *trial) restore() {
	t.must(t.all.together(func() error { return t.cluster.Backup(t.ctx) }))
	for _, text := range []string{"Lost 1", "Lost 2", "Lost 3", "Lost 4"} {
		t.say(text)
	}
	t.settle()

	t.proxy.disconnect()
	t.send(1)
	t.must(t.all.together(func() error { return t.cluster.Restore(t.ctx) }))
	t.proxy.route(t.cluster.URLs()...)
	t.say("After the restore")
	if slices.ContainsFunc(t.stored(t.timeline()), func(i item) bool { return strings.HasPrefix(i.Text, "Lost") }) {
		t.failf("the suite's restore has lost nothing")
	}
	t.proxy.heal()
	t.settle()
}
