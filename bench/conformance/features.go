package conformance

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"

	"github.com/chatnode/chatnode/internal/testkit/attentioncheck"
)

// These steps use each feature on a healthy network.

func (t *trial) messages() {
	const peerName = "Bob Ünal"
	t.fetch(t.peer, http.MethodPut, "/v1/profile", object{"name": peerName})
	t.say("Written before the client has started")
	t.restart(t.user)
	t.openViews(list, t.timeline())
	t.settle()

	for _, text := range []string{"two\n\ndata: lines\r\n", "separators \u0085 \u2028 \u2029", `"quotes" \ <b>`, "👩🏽‍🚀 مرحبا"} {
		t.say(text)
	}
	t.post(t.conv, object{"text": "With custom data", "data": object{"order": 7, "tags": []any{"a", nil}}})
	t.send(5)
	t.settle()
	t.awaitTrue("the timeline lacks the name of the other member", func() bool { return t.show(t.timeline()).Names[t.peer] == peerName })
}

func (t *trial) editsAndReactions() {
	edited, deleted := t.say("A tpyo"), t.say("A mistake")
	for _, text := range []string{"My tpyo", "My mistake"} {
		t.do("send", object{"conv": t.conv, "message": object{"text": text}})
	}
	ownEdited, ownDeleted := t.awaitMessage(t.timeline(), "My tpyo").Position, t.awaitMessage(t.timeline(), "My mistake").Position
	t.settle()

	t.fetch(t.peer, http.MethodPatch, messagePath(t.conv, edited), object{"text": "A typo"})
	t.fetch(t.peer, http.MethodDelete, messagePath(t.conv, deleted), nil)
	t.fetch(t.peer, http.MethodPut, messagePath(t.conv, ownEdited)+"/reaction", object{"text": "👍", "action": "add"})
	t.do("edit", object{"conv": t.conv, "seq": ownEdited, "text": "My typo"})
	t.do("delete", object{"conv": t.conv, "seq": ownDeleted})
	for _, emoji := range []string{"👍", "🎉", "👀"} {
		t.do("react", object{"conv": t.conv, "seq": edited, "emoji": emoji, "remove": false})
	}
	t.do("react", object{"conv": t.conv, "seq": edited, "emoji": "🎉", "remove": true})

	t.awaitMessage(t.timeline(), "My typo")
	if find(t.stored(t.timeline()), "My mistake") >= 0 {
		t.failf("the server still has the message that the client has deleted")
	}
	if own := t.awaitMessage(t.timeline(), "A typo").OwnReactions; !slices.Equal(slices.Sorted(slices.Values(own)), []string{"👀", "👍"}) {
		t.failf("the user's reactions are %q after adding three and removing 🎉", own)
	}
	t.settle()
}

func (t *trial) threads() {
	thread := view{conv: t.conv, thread: t.say("Who brings cake?")}
	t.post(t.conv, object{"text": "Not me", "target": thread.thread, "only": "thread"})
	t.openViews(thread)
	t.awaitViews(thread)

	t.do("send", object{"conv": t.conv, "message": object{"text": "I do", "target": thread.thread, "only": "thread"}})
	t.post(t.conv, object{"text": "Thanks, says everyone", "target": thread.thread})
	t.awaitMessage(thread, "I do")
	if find(t.stored(t.timeline()), "I do") >= 0 {
		t.failf("the client has sent a thread-only reply to the main timeline")
	}
	t.awaitViews(thread, t.timeline())
}

func (t *trial) pollsAndButtons() {
	poll := t.post(t.conv, object{"text": "When?", "poll": object{"options": []string{"Today", "Monday", "Never"}}})
	offer := t.post(t.conv, object{"text": "Deploy?", "buttons": []object{{"label": "Yes", "value": "y"}, {"label": "Not now", "value": "n"}}})
	t.settle()

	t.do("vote", object{"view": t.timeline().name(), "seq": poll, "option": 1})
	items := t.stored(t.timeline())
	if voted := items[slices.IndexFunc(items, func(i item) bool { return i.Position == poll })]; !voted.Poll.Options[1].Own {
		t.failf("the poll is %s after a vote for its second option", voted)
	}
	t.do("click", object{"view": t.timeline().name(), "seq": offer, "value": "n"})
	if click := t.awaitMessage(view{conv: t.conv, thread: offer}, "Not now"); click.Click != "n" {
		t.failf("the reply %s is not a click on the button", click)
	}
	t.settle()
}

func (t *trial) readPositions() {
	first := t.say("Read this")
	t.say("But not this")
	t.settle()
	t.do("read", object{"conv": t.conv, "seq": first})
	t.awaitTrue("the list should have one unread message after the client has read all others", func() bool {
		return t.stored(list)[0].Row.Unread == 1
	})
	t.settle()

	t.do("send", object{"conv": t.conv, "message": object{"text": "Have you read this?"}})
	question := t.awaitMessage(t.timeline(), "Have you read this?").Position
	t.fetch(t.peer, http.MethodPost, "/v1/marks", object{"marks": []object{{"conv": t.conv, "read": question}}})
	t.awaitTrue("the timeline lacks the other member's receipt", func() bool { return t.show(t.timeline()).Receipts[t.peer] == question })

	t.writeWithoutReading()
}

// writeWithoutReading has the client write in every way while messages are unread, which they must remain.
func (t *trial) writeWithoutReading() {
	backlog := attentioncheck.NewBacklog(func(user, method, path string, body, result any) {
		response := t.fetch(user, method, path, body)
		if result != nil {
			t.must(json.Unmarshal(response, result))
		}
	}, t.conv, t.user, t.peer)
	t.settle()
	t.do("click", object{"view": t.timeline().name(), "seq": backlog.Offer, "value": "yes"})
	t.do("send", object{"conv": t.conv, "message": object{"text": "A blind reply", "target": backlog.Root, "only": "thread"}})
	t.do("send", object{"conv": t.conv, "message": object{"text": "A blind quote", "target": backlog.Root}})
	t.send(1)
	t.settle()
	t.await(backlog.Check)
}

func (t *trial) typingAndPresence() {
	seen, stop := t.watchFor(`"users":["` + t.user + `"]`)
	defer stop()
	t.awaitTrue("the other member does not see that the user is typing", func() bool {
		t.do("typing", object{"conv": t.conv})
		return seen.Load()
	})

	t.awaitTrue("the timeline does not show that the other member is typing", func() bool {
		t.fetch(t.peer, http.MethodPost, convPath(t.conv)+"/typing", nil)
		return slices.Equal(t.show(t.timeline()).Typing, []string{t.peer})
	})
	t.say("Done typing")
	t.awaitTrue("the timeline still shows the other member as typing", func() bool { return len(t.show(t.timeline()).Typing) == 0 })

	type presence struct{ User, State string }
	t.awaitTrue("the client does not report the other member of the command's conv as online", func() bool {
		var answer struct{ Users []presence }
		t.must(t.ask("presence", object{"conv": t.conv, "users": []string{t.peer, t.user}}, &answer))
		return slices.Contains(answer.Users, presence{t.peer, "online"})
	})
}

func (t *trial) attachments() {
	const name = "Résumé #1 100%.bin"
	content := make([]byte, 300_000)
	_, _ = rand.NewChaCha8([32]byte{}).Read(content) // never fails
	t.must(os.WriteFile(t.path("upload"), content, 0o600))

	var uploaded struct{ Attachment object }
	t.must(t.ask("upload", object{"conv": t.conv, "path": t.path("upload"), "name": name}, &uploaded))
	t.do("send", object{"conv": t.conv, "message": object{"text": "A file", "attachments": []object{uploaded.Attachment}}})
	message := t.awaitMessage(t.timeline(), "A file")
	if len(message.Attachments) != 1 || message.Attachments[0].Name != name {
		t.failf("the message %s lacks the attachment %q", message, name)
	}
	if !bytes.Equal(t.fetch(t.peer, http.MethodGet, "/v1/files/"+t.conv+"/"+message.Attachments[0].File, nil), content) {
		t.failf("the server's file differs from the one that the client should upload")
	}

	t.do("download", object{"conv": t.conv, "attachment": uploaded.Attachment, "path": t.path("download")})
	downloaded, err := os.ReadFile(t.path("download"))
	t.must(err)
	if !bytes.Equal(downloaded, content) {
		t.failf("the downloaded file differs from the server's")
	}
	t.settle()
}

// rejectedMessage checks that the user sees a message that the server rejects, and that it does not block the later ones.
func (t *trial) rejectedMessage() {
	const text = "A reply to nothing"
	t.do("send", object{"conv": t.conv, "message": object{"text": text, "target": 1_000_000}})
	t.send(1)
	t.settle()
	if unsent := t.show(t.timeline()).Unsent; len(unsent) != 1 || unsent[0].Text != text {
		t.failf("the timeline should show the rejected message %q with its error, but its unsent messages are %q", text, unsent)
	}
}
