//go:build e2e

package push

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/service/push/pushtest"
)

// TestHookOfAPerson: bob wants only mentions and answers in groups, and follows a thread. After the node was killed, the first
// thing that bob's hook gets is the notice of an answer in that thread.
func TestHookOfAPerson(t *testing.T) {
	t.Parallel()
	const secret, messages = "0123456789abcdef", "/v1/conversations/tea/messages"
	s := pushtest.New(t)
	c := start(t, s, 1)
	n := c.Nodes[0]
	hook := s.Hook("bob", secret)
	hook.Notices = true
	call(t, c, n, "bob", http.MethodPut, "/v1/settings/notify", "", "mentions", nil)
	call(t, c, n, "bob", http.MethodPut, "/v1/devices/key/push", "", hook, nil)
	create(t, c, n, "tea", "bob")
	say(t, c, n, "tea", "who has a kettle?")
	call(t, c, n, "bob", http.MethodPut, messages+"/2/follow", "", nil, nil)
	n.Kill(t)
	n.Start(t)
	c.WaitHealthy(t)
	call(t, c, n, "ann", http.MethodPost, messages, clientID("answer"), map[string]any{"text": "an electric one", "target": 2, "only": "thread"}, nil)

	d := s.Await(t, "of anything", func(pushtest.Delivery) bool { return true })
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, d.Path, bytes.NewReader(d.Payload))
	r.Header = d.Header
	got, err := client.ReadNotice(r, secret)
	if err != nil || got.Text != "an electric one" || got.Seq != 3 || got.Thread != 2 || got.Badge != 1 {
		t.Errorf("the hook got %+v, %v, want the answer 3 in the thread 2", got, err)
	}
}
