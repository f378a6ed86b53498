package sessiontest

import (
	"context"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/writes"
	"github.com/chatnode/chatnode/shard/router"
)

// SendFrame returns a send request whose client ID is [ID] of `id`.
func SendFrame(ref, id uint64, conv, text string) string {
	return fmt.Sprintf(`{"type":"send","ref":%d,"conv":%q,"id":%q,"text":%q}`, ref, conv, ID(id), text)
}

// CheckFunc is a before-send webhook.
type CheckFunc func(context.Context, *writes.Candidate) (writes.Verdict, error)

// Check implements [writes.BeforeSend].
func (f CheckFunc) Check(ctx context.Context, m *writes.Candidate) (writes.Verdict, error) {
	return f(ctx, m)
}

// ReadSend decodes the command of a message. It returns false for any other command.
func ReadSend(cmd []byte) (conv.AppendView, bool) {
	tag, body, _ := fsm.Split(cmd)
	v, _ := conv.ReadAppend(body) // it decodes every field, but then rejects those of later levels than the first
	return v, tag.Base() == fsm.TagAppend
}

// Astray answers the messages with these texts with an error and keeps the attempts.
func (c *Cluster) Astray(err error, texts ...string) (attempts func() [][]byte) {
	var kept [][]byte // under the cluster's lock, as Refuse's function runs
	c.Refuse(func(cmd []byte) error {
		v, ok := ReadSend(cmd)
		for _, text := range texts {
			if ok && string(v.Text) == text {
				kept = append(kept, cmd)
				return err
			}
		}
		return nil
	})
	return func() [][]byte {
		c.Refuse(nil)
		return kept
	}
}

// Texts returns the texts of a conversation's first messages.
func (c *Cluster) Texts(tb testing.TB, id chat.ConvID) []string {
	tb.Helper()
	p, err := router.Ask(tb.Context(), c, reads.Query{Conv: id, All: true, Mode: reads.After, Limit: 100})
	if err != nil {
		tb.Fatal(err)
	}
	var all []string
	for _, e := range p.Entries {
		if e.Type == chat.Message {
			all = append(all, e.Body.Text)
		}
	}
	return all
}
