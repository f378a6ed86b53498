//go:build e2e

package web

import (
	"crypto/rand"
	"errors"
	"fmt"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestLargeChannel checks a channel that has more members than info lists, and far more joins than messages.
func TestLargeChannel(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	w := writer{ann, c, bob, "show"}
	w.must(bob.Create(t.Context(), client.Conversation{
		Conv: w.conv, Kind: chat.Channel, Title: "Show", Listed: true, MembersMax: 602, Members: []chat.Change{{User: "ann", Role: chat.Admin}},
	}))
	w.receives("Welcome")
	w.concurrently(600, func(i int) (chat.Ack, error) {
		return bob.ChangeMembers(t.Context(), w.conv, chat.Change{User: chat.UserID(fmt.Sprintf("u%03d", i)), Role: chat.Writer})
	})
	giveName(t, c, "u599", "Zelda Last")
	w.load("/info")
	call[string](ann, "says", ".msg", "Welcome")
	run[int](ann, `window.requests = [];
		WebSocket.prototype.send = new Proxy(WebSocket.prototype.send, {
			apply: (send, socket, [frame]) => requests.push(JSON.parse(frame)) && send.call(socket, frame),
		}); 0`)
	raiseLimit(w)
	browseMembers(w)
	watchAudience(w)
}

func (w writer) concurrently(times int, write func(int) (chat.Ack, error)) {
	w.t.Helper()
	var group errgroup.Group
	group.SetLimit(30)
	for i := range times {
		group.Go(func() error {
			_, err := write(i)
			return err
		})
	}
	w.must(nil, group.Wait())
}

func raiseLimit(w writer) {
	add := func(user string) {
		call[bool](w.person, "press", ".head button", "Add")
		call[bool](w.person, "fill", "#people", user)
		call[bool](w.person, "press", "#found button", user)
		call[bool](w.person, "press", "dialog .btn.main", "Add")
	}
	for user, refusal := range map[string]string{"u599": "already a member", "zoe": "limit of 602. An admin can raise it"} {
		add(user)
		call[string](w.person, "says", "dialog .note", refusal)
		call[bool](w.person, "press", "dialog .btn", "Cancel")
	}
	call[bool](w.person, "press", ".hero button", "Settings")
	w.expects("#member-limit", "[e.value, e.min, e.max]", "602,602,100000")
	call[bool](w.person, "fill", "#member-limit", "100000")
	call[bool](w.person, "press", "dialog .btn.main", "Save")
	call[string](w.person, "says", ".system", "You set the member limit to 100,000")
	w.expects("dialog", "e.open", "")
	add("zoe")
	call[string](w.person, "says", ".system", "zoe")
	call[string](w.person, "says", ".who", "603 members")
	w.expects("dialog", "e.open", "")
}

func browseMembers(w writer) {
	for _, last := range []string{"u117", "u177", "u237", "u297", "u597", "zoe"} {
		call[bool](w.person, "press", ".further", "Show more")
		call[string](w.person, "says", ".members", last)
	}
	w.expects(".members .rowb", "e.dataset.user ?? text(e).trim()", "Show previous|u598|u599|zoe")
	call[bool](w.person, "fill", ".among input", "zelda")
	w.expects(".members .rowb", "e.dataset.user", "u599")
	w.clicks(talkBox)
	w.types("@zel")
	call[string](w.person, "says", "#offers", "Zelda Last")
}

// watchAudience checks that a member gets a live subscription during a flood, and the skipped messages afterwards.
func watchAudience(w writer) {
	clustertest.Until(w.t, "a live subscription", func() error {
		// Joins are cheap for the browser, so it keeps up even on a busy machine.
		w.concurrently(100, func(int) (chat.Ack, error) {
			return w.bob.ChangeMembers(w.t.Context(), w.conv, chat.Change{User: chat.UserID(rand.Text()), Role: chat.Writer})
		})
		if !run[bool](w.person, "requests.flat().some(({ live }) => live)") {
			return errors.New("the subscription is not live yet")
		}
		return nil
	})
	w.concurrently(40, func(int) (chat.Ack, error) {
		return w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: "Goal"})
	})
	w.expects(".talk .col", "text(e).match(/Goal/g)?.length", "40")
}
