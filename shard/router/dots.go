package router

import (
	"context"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

// proposeDots proposes a command of the conversation "." or "..", unless it would
// make it. Browsers, clients and proxies drop these parts of a path, encoded or not,
// so that HTTP would not reach the conversation. One that is there is served.
func (r *Router) proposeDots(to target, key string, cmd []byte, deadline time.Time, done func(fsm.Result, error)) {
	if tag, _, err := fsm.Split(conv.Unwrap(cmd)); err == nil && tag == fsm.TagCreate {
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
	r.enqueue(to, cmd, deadline, done, false)
}
