//go:build e2e

package web

import (
	"bytes"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"strings"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// customEmoji adds emoji from a directory and from a Mattermost export, and uses them in a message and a reaction.
func customEmoji(w, phone writer) {
	var picture bytes.Buffer
	w.must(nil, png.Encode(&picture, image.NewGray(image.Rect(0, 0, 8, 8))))
	images, export := w.t.TempDir(), w.t.TempDir()
	for path, content := range map[string]string{
		filepath.Join(images, "Shipit.png"): picture.String(), filepath.Join(images, "tada.png"): picture.String(), filepath.Join(images, "README"): "",
		filepath.Join(export, "1.png"): picture.String(),
		filepath.Join(export, "import.jsonl"): `{"type":"version","version":1}
			{"type":"user","user":{"username":"imported"}}
			{"type":"emoji","emoji":{"name":"party_parrot","image":"1.png"}}
			{"type":"emoji","emoji":{"name":"lost","image":"../2.png"}}`,
	} {
		w.must(nil, os.WriteFile(path, []byte(content), 0o600))
	}
	command := func(want string, args ...string) {
		w.t.Helper()
		stdout, stderr, _ := clustertest.Run(w.t, append(args, "--addr", w.cluster.Nodes[0].URL(), "--token", w.cluster.AdminToken(w.t))...)
		if !strings.Contains(stdout+stderr, want) {
			w.t.Fatalf("chatnode %v printed %s%s, want %q", args, stdout, stderr, want)
		}
	}
	command("added 1 of 2", "workspace", "emoji", "add", images)
	command("the image is not in the export", "import", "mattermost", export)
	command("party_parrot\nshipit\n", "workspace", "emoji", "list")

	const loaded = "e.alt + e.naturalWidth"
	w.load("") // discards the list that was cached in the previous step
	w.clicks(talkBox)
	w.types("`:shipit:` :lost: :shipi")
	w.expects("#offers img", loaded, ":shipit:8")
	w.presses("Enter", "Enter")
	w.sent("`:shipit:` :lost: :shipit:")
	phone.expects(".text img", loaded, ":shipit:8")

	call[bool](w.person, "menu", "Which tea?")
	call[bool](w.person, "press", `.menu [aria-label="More emoji"]`, "")
	call[bool](w.person, "press", `.signs button[title=":party_parrot:"]`, "")
	phone.expects(".reactions img", loaded, ":party_parrot:8")
	accessible(phone.person)

	command("removed", "workspace", "emoji", "remove", "party_parrot")
	w.awaitSetting(":shipit:") // favorites are saved after a pause
	w.load("")
	w.expects(".text img, .reactions img", loaded, ":shipit:8")
	call[bool](w.person, "press", ".reactions button", ":party_parrot:")
	call[bool](w.person, "gone", ".reactions")

	// The page of unread messages has no open conversation.
	w.clicks(unreadLink)
	w.must(w.bob.Send(w.t.Context(), client.Message{To: "ann", Text: "Ready to ship?"}))
	call[bool](w.person, "menu", "Ready to ship?")
	call[bool](w.person, "press", `.menu [aria-label="More emoji"]`, "")
	call[bool](w.person, "press", `.signs:first-of-type button[title=":shipit:"]`, "")
	w.expects(".unread-groups .reactions img", loaded, ":shipit:8")
}
