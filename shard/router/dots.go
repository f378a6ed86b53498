package router

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/late"
)

// proposeDots proposes a command for the conversation "." or "..", but rejects a command that would create it.
// Browsers, clients and proxies remove these segments from URL paths, even if they are percent-encoded, so the
// conversation would be unreachable over HTTP. A conversation that already exists with such an ID keeps working.
func (r *Router) proposeDots(request late.Key, to target, key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	if tag, _, err := fsm.Split(conv.Unwrap(cmd)); err == nil && tag.Creates() {
		ctx, cancel := context.WithDeadline(r.life, deadline)
		defer cancel()
		_, err := Ask(ctx, r, reads.Query{Conv: chat.ConvID(key), All: true, Limit: 1})
		if chat.CodeOf(err) == chat.NotFound {
			done(fsm.Refuse(chat.Invalid, "the conversation ID "+key+" cannot be used in a URL: choose another"), nil)
			return
		}
		if err != nil {
			done(fsm.Result{}, err)
			return
		}
	}
	r.submit(r.newOrder(to, cmd, deadline, done), request)
}
