//go:build e2e

package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

const (
	talkBox   = ".talk .composer textarea"
	threadBox = ".side .composer textarea"
)

// writer is ann in a channel of bob's whose first message has seq 2.
type writer struct {
	*person
	cluster *clustertest.Cluster
	bob     *client.Client
	conv    chat.ConvID
}

func (w writer) must(_ any, err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w writer) load(path string) {
	w.t.Helper()
	w.visit(w.cluster.Nodes[0].URL() + "/c/" + string(w.conv) + path)
	call[string](w.person, "says", ".msg", "")
	call[string](w.person, "says", `[data-history="verified"]`, "") // the device shows what it has kept before it is connected
}

func (w writer) receives(text string) {
	w.t.Helper()
	w.must(w.bob.Send(w.t.Context(), client.Message{Conv: w.conv, Text: text}))
}

func (w writer) becomes(role chat.Role) {
	w.t.Helper()
	w.must(w.bob.ChangeMembers(w.t.Context(), w.conv, chat.Change{User: "ann", Role: role}))
}

func (w writer) stroke(key input.DispatchKeyEventParams) {
	w.t.Helper()
	key.Type = "keyDown"
	command(w.person, input.DispatchKeyEvent, key)
}

func (w writer) types(text string) {
	w.t.Helper()
	for _, r := range text {
		w.stroke(input.DispatchKeyEventParams{Key: string(r), Text: string(r)})
	}
}

func (w writer) presses(keys ...string) {
	w.t.Helper()
	for _, key := range keys {
		call[bool](w.person, "key", "", key)
	}
}

func (w writer) pastes(text string) {
	w.t.Helper()
	command(w.person, input.InsertText, input.InsertTextParams{Text: text})
}

// clicks near the right edge of an element.
func (w writer) clicks(selector string) {
	w.t.Helper()
	call[bool](w.person, "press", selector, "", map[string]bool{"atEnd": true})
}

// expects waits until an expression gives want for the elements e of a selector, joined by |.
// The expression can use text(e) for the visible text, and wholeText(e) to check that not even hidden text is there. A hidden element
// adds a mark to any result that is not empty.
func (w writer) expects(selector, expression, want string) {
	w.t.Helper()
	script := fmt.Sprintf(`driver.all(%q).map((e) => {
		const { visibleText: text, wholeText } = driver;
		const result = (%s) ?? "";
		return result === "" || driver.isVisible(e) ? result : result + " (hidden)";
	}).join("|")`, selector, expression)
	clustertest.Until(w.t, selector, func() error {
		if got := run[string](w.person, script); got != want {
			return fmt.Errorf("%s = %q, want %q", expression, got, want)
		}
		return nil
	})
}

// sent waits until the newest entry has this text, and checks whom it mentions.
func (w writer) sent(text string, mentions ...string) {
	w.t.Helper()
	clustertest.Until(w.t, "the message", func() error {
		page, err := w.bob.History(w.t.Context(), client.Query{Conv: w.conv})
		if err != nil {
			return err
		}
		last := page.Entries[len(page.Entries)-1]
		if last.Body.Text != text {
			return fmt.Errorf("the newest text is %q, want %q", last.Body.Text, text)
		}
		if got := last.Structure().Mentions; fmt.Sprint(got) != fmt.Sprint(mentions) {
			w.t.Errorf("%q mentions %v, want %v", text, got, mentions)
		}
		return nil
	})
}

func giveName(t *testing.T, c *clustertest.Cluster, user, name string) {
	t.Helper()
	body, err := json.Marshal(map[string]string{"name": name})
	if err != nil {
		t.Fatal(err)
	}
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, c.Nodes[0].URL()+"/v1/profile", bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.Token(t, user))
	r.Close = true
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = answer.Body.Close()
	if answer.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("naming %s: %s", user, answer.Status)
	}
}
