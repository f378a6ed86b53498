//go:build e2e

package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func shortcutsInEveryLanguage(w writer) {
	w.types("@b")
	w.expects("#offers", "e.id", "offers") // the shortcuts are loaded with the suggestions
	var texts, parts []string
	for _, tt := range []struct{ text, part, key string }{
		{"Never commit .env files", ".env", "I"}, {"Das Projektbudget", "jekt", "I"}, {"¿Mañana?", "¿Ma", "B"},
		{"注意：改期", "注意：", "B"}, {"这是斜体", "斜", "I"}, {"والاجتماع غدا؟", "اجتماع", "I"},
	} {
		call[bool](w.person, "fill", talkBox, tt.text)
		run[any](w.person, fmt.Sprintf(`((e, p) => e.setSelectionRange(e.value.indexOf(p), e.value.indexOf(p) + p.length))(document.querySelector(%q), %q); 0`,
			talkBox, tt.part))
		const control = 2
		w.stroke(input.DispatchKeyEventParams{Key: strings.ToLower(tt.key), Code: "Key" + tt.key, Modifiers: control})
		w.presses("Enter")
		texts, parts = append(texts, tt.text), append(parts, tt.part)
		w.expects(".mine .text p", "text(e)", strings.Join(texts, "|"))
		w.expects(".mine .text :is(em, strong)", "text(e)", strings.Join(parts, "|"))
	}
}

func mentionsNotifyOrWarn(w writer) {
	const text = "_thanks @bob_ 请＠staff:7看 @Channel @eve @Jürgen."
	call[bool](w.person, "write", text)
	w.sent(text, "bob", "staff:7")
	w.expects(".msg[data-seq] .at", "e.dataset.user", "bob|staff:7|all")
	call[string](w.person, "says", ".composer .left", "Not notified: @eve and @Jürgen.")
	page, err := w.bob.History(w.t.Context(), client.Query{Conv: w.conv})
	w.must(page, err)
	if got := page.Entries[len(page.Entries)-1].Structure().Everyone; got != chat.EveryoneAll {
		w.t.Errorf("@Channel sets everyone to %q", got)
	}

	warns := func(text, want string) {
		w.t.Helper()
		call[bool](w.person, "fill", talkBox, text)
		call[string](w.person, "says", ".composer .left", want)
	}
	w.presses("ArrowUp")
	w.expects(talkBox, "e.value", text)
	warns("@here.", "when added in an edit")
	w.presses("Escape")
	w.expects(talkBox, "e.value", "")
	warns("> @all.", "no effect in a quote")

	var members []chat.Change
	var many strings.Builder
	for i := range chat.MentionsMax + 1 {
		members = append(members, chat.Change{User: chat.UserID(fmt.Sprint("n", i)), Role: chat.Writer})
		fmt.Fprintf(&many, "@n%d ", i)
	}
	w.must(w.bob.ChangeMembers(w.t.Context(), w.conv, members...))
	warns(many.String(), "at most 50 people")
	w.becomes(chat.Writer)
	warns("@everyone.", "Only admins can use @everyone")
}

func TestSearchInGerman(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Groups: 1, Args: []string{"--auth-registration", "open"}})
	w := writer{person: openInLanguage(t, "de", c.Nodes[0].URL(), window{width: 1280, height: 800}), bob: program(t, c, "bob")}
	t.Cleanup(func() { _ = w.bob.Close() })
	signUp(w.person, "ann", "correct horse")
	w.must(w.bob.Send(t.Context(), client.Message{To: "ann", Text: "Müllers **Projekt**größe", ContentType: "text/markdown"}))
	call[bool](w.person, "open", "bob")
	w.expects(".views a", "e.offsetTop - e.parentNode.firstChild.offsetTop", "0|0|0") // the links fit in one row
	w.clicks(talkBox)
	w.types(":käsest")
	w.expects("#offers .sign", "text(e)", "🧀")
	call[bool](w.person, "fill", ".list .seek input", "mueller projektgroesse")
	w.expects(".hits mark", "text(e)", "Müllers|Projektgröße")
}

func TestEncryptedMentions(t *testing.T) {
	t.Parallel()
	url := clustertest.Start(t, clustertest.Config{Groups: 1, Args: privateArgs()}).Nodes[0].URL()
	ann, bob := newDevice(t, url).registered("ann"), newDevice(t, url).registered("bob")
	ann.do("planPrivate", "Tea", "bob")
	ann.do("confirm", "Create group")
	ann.do("write", "Draft")
	ann.do("says", ".msg[data-seq]", "Draft")
	ann.do("choose", "Draft", "Edit")
	ann.do("holds", "Draft")
	ann.do("write", "Edited _@bob_.")
	ann.do("says", ".msg", "Edited @bob")
	ann.do("paste", []string{"cup.png"})
	ann.do("write", "Caption 请@bob看。")
	ann.do("says", ".msg[data-seq]", "Caption")
	ann.do("choose", "Caption", "Reply in thread")
	ann.do("writeIn", ".side", "Reply و**@bob**،")
	bob.do("says", threadsLink+" .badge", "1")
	bob.do("press", mentionsLink, "")
	for _, text := range []string{"Edited", "Caption", "Reply"} {
		bob.do("says", ".hits li", text)
	}
}
