//go:build e2e

package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// post calls a route as user.
func post(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user, path, id string, body any) {
	t.Helper()
	sendJSON(t, c, n, http.MethodPost, user, path, id, body)
}

// sendJSON is like post for any method.
func sendJSON(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, method, user, path, id string, body any) {
	t.Helper()
	data, err := json.Marshal(body)
	if err != nil {
		t.Fatal(err)
	}
	clustertest.Until(t, path, func() error {
		r, err := http.NewRequestWithContext(t.Context(), method, n.URL()+path, bytes.NewReader(data))
		if err != nil {
			return err
		}
		r.Close = true
		r.Header.Set("Authorization", "Bearer "+c.Token(t, user))
		r.Header.Set("Idempotency-Key", id)
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		_ = answer.Body.Close()
		if answer.StatusCode >= 300 {
			return fmt.Errorf("%s: %s", path, answer.Status)
		}
		return nil
	})
}

func id(n int) string { return fmt.Sprintf("00000000-0000-4000-8000-%012d", n) }

// TestTalkWhileTheLeaderDies: three people write over three nodes while the node that leads their
// conversation is killed. Everybody sees every text once, in the same order, and who reads further
// up is not moved.
func TestTalkWhileTheLeaderDies(t *testing.T) {
	t.Parallel()
	browser := chromium(t)
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1, Args: []string{"--auth-registration", "open"}})
	users := []string{"ann", "bob", "cas"}
	people := make([]*person, len(users))
	for i, user := range users {
		w := laptop()
		if user == "cas" {
			w = phone()
		}
		people[i] = open(browser, t, c.Nodes[i].URL()+"/", w)
		call[bool](people[i], "register", user)
	}
	members := []map[string]string{{"user": "bob", "role": "writer"}, {"user": "cas", "role": "writer"}}
	post(t, c, c.Nodes[0], "ann", "/v1/conversations", id(1), map[string]any{
		"conv": "tea", "kind": "group", "title": "Tea at four", "policy": "all", "members": members,
	})
	const earlier, each = 40, 12
	for n := range earlier {
		post(t, c, c.Nodes[0], "ann", "/v1/conversations/tea/messages", id(10+n), map[string]any{"text": fmt.Sprintf("earlier %d", n)})
	}
	for _, p := range people {
		call[bool](p, "open", "Tea at four")
	}
	before := call[float64](people[2], "lookAt", "earlier 12")

	write := func(from, to int) {
		var wg sync.WaitGroup
		for i, p := range people[:2] {
			texts := make([]any, 0, to-from)
			for n := from; n < to; n++ {
				texts = append(texts, fmt.Sprintf("new %s %d", users[i], n))
			}
			wg.Go(func() { call[bool](p, "write", texts...) })
		}
		wg.Wait()
	}
	write(0, each/2)
	leader := c.Leader(t, 1)
	leader.Kill(t)
	write(each/2, each)
	leader.Start(t)

	all := call[[]string](people[0], "sees", 2*each, "new ")
	once := make(map[string]int)
	for _, text := range all {
		once[text]++
	}
	if len(once) != 2*each || len(all) != 2*each {
		t.Errorf("ann sees %d texts, %d of them different, want %d: %q", len(all), len(once), 2*each, all)
	}
	for i, p := range people[1:] {
		if d := cmp.Diff(all, call[[]string](p, "sees", 2*each, "new ")); d != "" {
			t.Errorf("%s sees another order than ann:\n%s", users[i+1], d)
		}
	}
	if after := call[float64](people[2], "placeOf", "earlier 12"); math.Abs(after-before) >= 1 {
		t.Errorf("the message that cas read went from %.1f to %.1f pixels", before, after)
	}
}

// TestEdit: the text of an edit outlives the page, and a break of the connection.
func TestEdit(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	post(t, c, n, "ann", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "bob", "text": "Senha"})
	call[bool](ann, "open", "bob")
	call[bool](ann, "choose", "Senha", "Edit")
	call[bool](ann, "type", ".composer textarea", "Sencha")
	ann.visit(n.URL() + "/c/d~ann~bob")
	call[string](ann, "says", ".context", "Edit message")
	n.Kill(t)
	call[bool](ann, "write", "Sencha, please")
	call[string](ann, "says", ".context", "Will be saved when you're back online")
	if text := run[string](ann, `document.querySelector(".composer textarea").value`); text != "Sencha, please" {
		t.Errorf("the box has %q, want the text of the edit", text)
	}
	n.Start(t)
	call[string](ann, "says", ".msg.edited", "Sencha, please")
}

// TestBlocked: who has blocked somebody is told so in place of the box.
func TestBlocked(t *testing.T) {
	t.Parallel()
	c, n, ann := withAnn(t)
	call[string](ann, "says", ".talk", "Start a conversation")
	post(t, c, n, "bob", "/v1/conversations/d~ann~bob/messages", id(1), map[string]any{"to": "ann", "text": "Tea?"})
	call[bool](ann, "open", "bob")
	call[bool](ann, "press", ".who", "bob")
	call[bool](ann, "press", ".rowb", "Blocked")
	call[string](ann, "says", ".closed", "You have blocked bob")
	call[bool](ann, "press", ".closed button", "Unblock")
	call[bool](ann, "write", "Yes")
	call[[]string](ann, "sees", 2, "")
}
