package access

import (
	"net/http"
	"testing"

	"github.com/chatnode/chatnode/node"
)

// TestGuestsCannotFloodByDefault lets a guest and a member write in a loop. Only the guest is slowed down.
func TestGuestsCannotFloodByDefault(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t, func(cfg *node.Config) { cfg.Limits = node.Default().Limits })
	const typing = "/v1/conversations/project/typing"
	for sent := 0; ; sent++ {
		w.must("tom", "POST", typing, "")
		status, body := w.call("gil", "POST", typing, "")
		if status == http.StatusTooManyRequests && sent >= 40 {
			return
		}
		if status >= http.StatusBadRequest || sent == 2000 {
			t.Fatalf("the guest's write %d has the status %d: %s", sent, status, body)
		}
	}
}
