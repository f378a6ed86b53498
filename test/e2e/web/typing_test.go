//go:build e2e

package web

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestSearchEmojiAndDrafts: ann has a laptop at a node and a phone at a front-end.
func TestSearchEmojiAndDrafts(t *testing.T) {
	t.Parallel()
	c, _, ann := withAnn(t)
	front := c.AddFrontend(t)
	front.Start(t)
	bob := program(t, c, "bob")
	defer func() { _ = bob.Close() }()
	other := open(chromium(t), t, front.URL(), phone())
	call[bool](other, "fill", "#user", "ann")
	call[bool](other, "fill", "#password", "correct horse")
	call[bool](other, "press", "form .btn.main", "")
	call[string](other, "says", ".list", "")
	for _, tt := range []struct {
		conv string
		run  func(laptop, phone writer)
	}{
		{"kettles", searchWhileTyping},
		{"marks", marksOfWriting},
		{"emoji", emojiByName},
		{"custom", customEmoji},
		{"follow", draftsFollow},
		{"differ", draftsThatDiffer},
		{"routes", draftsAndPrefixesOverHTTP},
		{"later", scheduleAndRemind},
		{"lost", schedulingWithLostResponses},
		{"retried", creatingWithLostResponses},
		{"elsewhere", changesFromElsewhere},
	} {
		t.Run(tt.conv, func(t *testing.T) {
			w := writer{within(t, ann), c, bob, chat.ConvID(tt.conv)}
			w.must(bob.Create(t.Context(), client.Conversation{Conv: w.conv, Title: tt.conv, Members: []chat.Change{{User: "ann", Role: chat.Writer}}}))
			w.receives("Which tea?")
			second := writer{within(t, other), c, bob, w.conv}
			for _, device := range []writer{w, second} {
				call[bool](device.person, "showList")
				call[bool](device.person, "press", ".conv b", tt.conv)
				call[string](device.person, "says", ".talk .bar", tt.conv)
			}
			w.clicks(talkBox)
			tt.run(w, second)
		})
	}
}

func searchWhileTyping(w, _ writer) {
	w.receives("The kettle has water")
	w.receives("Is the water hot? Ask the Kettlemaker")
	const ctrl = 2
	w.stroke(input.DispatchKeyEventParams{Key: "k", Code: "KeyK", Modifiers: ctrl})
	w.types("ke")
	w.expects(".finder .conv b, .finder mark", "text(e)", "kettles|Kettlemaker|kettle")
	w.shot("search by prefix")
	accessible(w.person)
	w.stroke(input.DispatchKeyEventParams{Key: "k", Code: "KeyK", Modifiers: ctrl}) // the narrow window has hidden the list
	w.types("kett wat")                                                             // replaces the selected query
	w.expects(".finder .conv b, .finder mark", "text(e)", "water|Kettlemaker|kettle|water")
	w.types(" h")
	w.expects(".finder mark", "text(e)", "water|hot|Kettlemaker|kettle|has|water")
	w.types("a")
	w.expects(".finder mark", "text(e)", "kettle|has|water")
	w.presses("Enter")
	w.expects(".main-page mark", "text(e)", "kettle|has|water")
	w.presses("ArrowDown")
	w.clicks(".hits :focus")
	w.expects("body", "location.pathname", "/c/kettles/3")
}

func marksOfWriting(w, _ writer) {
	const text = "> Which tea?\n_Green_, at ~~five~~ six, see snake_case_name in ~/tea\n- 5 cups\n- a pot"
	w.pastes(text)
	w.presses("Enter")
	w.sent(text)
	w.expects(".mine :is(blockquote, em, s, .md li)", "e.localName + ' ' + text(e)", "blockquote Which tea?|em Green|s five|li 5 cups|li a pot")
	call[string](w.person, "says", ".conv[aria-current]", "> Which tea? Green, at ~~five~~ six")
	w.shot("marks of writing")
}

func emojiByName(w, phone writer) {
	w.types("At 10:30:15 `:tada:` :teap")
	w.expects("#offers li", "text(e)", "🫖:teapot:")
	w.shot("emoji offers")
	w.presses("Enter")
	w.types(" :tada:")
	w.expects(talkBox, "e.value", "At 10:30:15 `:tada:` 🫖 🎉")
	w.stroke(input.DispatchKeyEventParams{Commands: []string{"Undo"}})
	w.expects(talkBox, "e.value.includes('🎉')", "false")
	call[bool](w.person, "fill", talkBox, "")

	w.clicks(`.composer [aria-label="Emoji"]`)
	call[string](w.person, "says", ".picker h2", "Flags")
	w.shot("emoji picker")
	w.types("tea")
	w.expects(".signs button:nth-child(-n+2)", "text(e)", "🍵|🫖")
	accessible(w.person)
	w.presses("ArrowDown", "ArrowRight")
	w.presses("Enter")
	w.types(" :D")
	w.expects(talkBox+", .menu", "e.value", "🫖 :D")
	w.presses("Enter")
	w.sent("🫖 :D")

	clustertest.Until(w.t, "the order on the phone", func() error {
		run[bool](phone.person, `dispatchEvent(new Event("focus"))`)
		call[bool](phone.person, "menu", "Which tea?")
		row := call[string](phone.person, "says", ".quick", "")
		call[bool](phone.person, "key", ".menu", "Escape")
		call[bool](phone.person, "gone", ".menu")
		if !strings.HasPrefix(row, "🫖🎉👍") {
			return fmt.Errorf("the phone offers %s", row)
		}
		return nil
	})
}

// stores waits until the service has this text as ann's draft of the conversation.
func (w writer) stores(text string) {
	w.t.Helper()
	ann := program(w.t, w.cluster, "ann")
	defer func() { _ = ann.Close() }()
	clustertest.Until(w.t, "the stored draft", func() error {
		all, err := ann.Drafts(w.t.Context(), 0)
		for _, d := range all {
			if d.Conv == w.conv && d.Text == text {
				return nil
			}
		}
		return fmt.Errorf("there are %+v, %w; want %q", all, err, text)
	})
}

// away has every connection of the page break at its next frame while fn runs.
func (w writer) away(fn func()) {
	w.t.Helper()
	run[any](w.person, `globalThis.sendFrame = WebSocket.prototype.send; WebSocket.prototype.send = function () { this.close(); }; 0`)
	fn()
	run[bool](w.person, `WebSocket.prototype.send = sendFrame; dispatchEvent(new Event("online"))`)
}

func draftsFollow(w, phone writer) {
	call[bool](w.person, "choose", "Which tea?", "Reply")
	w.clicks(talkBox)
	w.types("Gre")
	phone.expects(talkBox+", .context .soft", "e.value ?? text(e)", "Which tea?|Gre")
	call[bool](phone.person, "fill", talkBox, "Green")
	w.expects(talkBox, "e.value", "Green")
	call[bool](phone.person, "press", ".composer .go", "")
	w.expects(talkBox+", .context", "e.value", "")

	// The phone misses that the next draft is sent, and must not bring it back.
	w.clicks(talkBox)
	w.types("Or black")
	phone.expects(talkBox, "e.value", "Or black")
	phone.away(func() {
		w.presses("Enter")
		w.stores("")
	})
	phone.expects(talkBox, "e.value", "")
	w.stores("")
}

func draftsThatDiffer(w, phone writer) {
	phone.away(func() {
		call[bool](phone.person, "type", talkBox, "From the train")
		w.types("From the desk")
		w.stores("From the desk")
	})
	call[string](phone.person, "says", ".context.other", "From the desk")
	phone.expects(talkBox, "e.value", "From the train")
	w.expects(talkBox, "e.value", "From the desk")
	phone.shot("draft of another device")
	accessible(phone.person)
	call[bool](phone.person, "press", ".context.other button", "Add")
	w.expects(talkBox, "e.value", "From the train\nFrom the desk")
}

func draftsAndPrefixesOverHTTP(w, _ writer) {
	expect := func(method, path, body string, status int, want string) {
		w.t.Helper()
		r, err := http.NewRequestWithContext(w.t.Context(), method, w.cluster.Nodes[0].URL()+path, strings.NewReader(body))
		w.must(nil, err)
		r.Header.Set("Authorization", "Bearer "+w.cluster.Token(w.t, "ann"))
		r.Close = true
		answer, err := http.DefaultClient.Do(r)
		w.must(nil, err)
		defer func() { _ = answer.Body.Close() }()
		got, err := io.ReadAll(answer.Body)
		if err != nil || answer.StatusCode != status || !json.Valid(got) || !strings.Contains(string(got), want) {
			w.t.Errorf("%s %s: %d %s, %v; want %d with %s", method, path, answer.StatusCode, got, err, status, want)
		}
	}
	expect("GET", "/v1/search?conv=routes&q=whi", "", http.StatusOK, `"hits":[]`)
	expect("GET", "/v1/search?conv=routes&q=whi&prefix=true", "", http.StatusOK, "Which tea?")
	expect("GET", "/v1/search?q=teas+in:routes+-from:me&languages=en", "", http.StatusOK, "Which tea?")
	expect("GET", "/v1/search?q=has:tea", "", http.StatusBadRequest, "has:link")
	expect("PUT", "/v1/drafts/routes", `{"text":"Oolong"}`, http.StatusOK, `"version":`)
	expect("PUT", "/v1/drafts/routes", `{"text":"Sencha"}`, http.StatusConflict, "another device")
	expect("GET", "/v1/drafts", "", http.StatusOK, "Oolong")
	w.expects(talkBox, "e.value", "Oolong")
	if theirs, err := w.bob.Drafts(w.t.Context(), 0); err != nil || len(theirs) > 0 {
		w.t.Errorf("bob has the drafts %+v, %v", theirs, err)
	}
}
