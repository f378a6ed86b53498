package client_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

// After a restore, the seq in an answer or a forward may be that of another message. A mere break fails nothing.
func TestWaitingSendsAfterARestore(t *testing.T) {
	for next, want := range map[string][]chat.Code{
		"old":   {chat.OK, chat.OK, chat.OK},
		"new-r": {chat.Conflict, chat.Conflict, chat.OK},
	} {
		t.Run(next, func(t *testing.T) {
			cl, urls := newCluster(t, 1)
			var first *peer // answers no send
			cl.setScript(func(p *peer, req *request) bool {
				if req.Type != wire.Hello {
					return p == first
				}
				id := next
				if first == nil {
					first, id = p, "old"
				}
				p.reply(&wire.Reply{Type: wire.Welcome, Ref: req.Ref, Hello: wire.WelcomeBody{
					User: "ann", Device: "d", Session: "s", Version: 1, Limits: wire.DefaultLimits(), Cluster: id,
				}})
				return true
			})
			c := dial(t, urls, config())
			var answers []chan error
			for _, m := range []client.Message{
				{Conv: "tea", Text: "answer", Target: 7}, {Conv: "tea", Forward: wire.Source{Conv: "plans", Seq: 7}}, {Conv: "tea", Text: "plain"},
			} {
				answer := make(chan error, 1)
				answers = append(answers, answer)
				if err := c.SendAsync(within(t), m, func(_ chat.Ack, err error) { answer <- err }); err != nil {
					t.Fatal(err)
				}
			}
			cl.cut(nil)
			var got []chat.Code
			for _, answer := range answers {
				got = append(got, chat.CodeOf(<-answer))
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("the answer, the forward and the plain message (-want +got):\n%s", diff)
			}
			if _, err := c.Send(within(t), client.Message{Conv: "tea", Text: "new answer", Target: 1}); err != nil {
				t.Errorf("an answer that is written afterwards: %v", err)
			}
		})
	}
}
