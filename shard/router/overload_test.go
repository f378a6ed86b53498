package router

import (
	"errors"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
)

// TestOverloadedConversation: the rejection returns without retries, which would hold up the group, and does not hide that an earlier
// attempt may have been appended.
func TestOverloadedConversation(t *testing.T) {
	virtually(t, func(t *testing.T) {
		c := newCluster(t, DefaultConfig(), Metrics{})
		r, cmd := c.nodes["c"].r, command("show", 1)
		c.overloaded = string(cmd)
		o := await(t, send(r, "show", cmd, time.Minute))
		if e, ok := errors.AsType[*chat.Error](o.err); !ok || e.Code != chat.Busy || e.RetryAfter != time.Second {
			t.Errorf("the first attempt ends with %v, want busy with a retry time", o.err)
		}

		start := time.Now()
		c.fault = func(shard.NodeID) error {
			if time.Since(start) == 0 {
				return chat.E("propose", chat.Unavailable, "", nil)
			}
			return nil
		}
		if o := await(t, send(r, "show", cmd, time.Minute)); !chat.MayBeDone(o.err) {
			t.Errorf("a retry ends with %v, want an unknown outcome", o.err)
		}
		if o := await(t, send(r, "show", command("show", 2), time.Minute)); o.err != nil || time.Since(start) > time.Second {
			t.Errorf("the group's next command ends with %v after %v", o.err, time.Since(start))
		}
	})
}
