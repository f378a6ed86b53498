package node

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/service/account"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/router"
)

// backend is the router as [session.Backend] and [fanout.Log].
type backend struct{ *router.Router }

func (b backend) Propose(id chat.ConvID, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	b.Router.Propose(string(id), cmd, deadline, done)
}

// ReadAfter reads for the service itself, which filters by access later.
func (b backend) ReadAfter(ctx context.Context, id chat.ConvID, after chat.Seq, limit int) ([]chat.Entry, chat.Seq, error) {
	p, err := router.Ask(ctx, b, reads.Query{Conv: id, All: true, Mode: reads.After, Seq: after, Limit: limit})
	return p.Entries, p.Head, err
}

// answerFunc appends the answer to a read of a group.
type answerFunc = func(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error)

// irrelevantFunc is the type of [router.Deps.Irrelevant].
type irrelevantFunc = func(g shard.GroupID, about router.Member) bool

// answerRead gives what answers the reads of a group: its machine, for a search the index, or who counts wrong passwords.
func answerRead(index *search.Index, guesses *account.LoginThrottle) answerFunc {
	return func(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
		h, _, err := fsm.CutReadHeader(req)
		switch {
		case g == shard.Meta:
			return meta.Answer(dst, r, req)
		case err == nil && h.Kind == fsm.QueryUser:
			return user.Answer(dst, r, uint32(g), req)
		case err == nil && h.Kind == fsm.QueryClusterWebhooks:
			return webhook.Answer(dst, r, uint32(g))
		case err == nil && h.Kind == fsm.QueryFailedSignIns:
			return guesses.Answer(dst, req, time.Now())
		case err == nil && h.Kind == fsm.QuerySearch:
			return index.Answer(dst, r, g, req)
		}
		return reads.Answer(dst, r, uint32(g), req)
	}
}
