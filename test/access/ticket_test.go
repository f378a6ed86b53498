package access

import (
	"strings"
	"testing"
)

// Tom answers in the thread of his own message. That is unread for the visitor gil, who has a confined token, but not for tom's colleague.
func TestThreadOnlyAnswerIsUnreadForTheVisitor(t *testing.T) {
	t.Parallel()
	w := newWorkspace(t)
	w.confined = "gil"
	const messages = "/v1/conversations/ticket/messages"
	w.must("tom", "POST", "/v1/conversations",
		`{"conv":"ticket","kind":"group","title":"Order 7","members":[{"user":"gil","role":"writer"},{"user":"eve","role":"admin"}]}`)
	w.must("gil", "POST", messages, `{"text":"Where is my kettle?"}`)
	w.must("tom", "POST", messages, `{"text":"Let me look"}`)
	w.must("tom", "POST", messages, `{"text":"It has left","target":3,"only":"thread"}`)
	w.expect(200, `"threads":1`, "gil", "GET", "/v1/feed", "")
	for user, following := range map[string]bool{"gil": true, "eve": false} {
		if thread := w.must(user, "GET", messages+"/3/follow", ""); strings.Contains(thread, `"following":true`) != following {
			t.Errorf("the thread for %s: %s", user, thread)
		}
	}
}
