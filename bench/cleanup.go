package bench

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// cleanupMax limits the time to delete the conversations, which also delays the exit after an interrupt.
const cleanupMax = 20 * time.Second

// cleanUp deletes the run's conversations from an existing cluster, even if ctx is canceled. It tells the operator what remains, and
// returns the same sentences for the report.
func (r *Run) cleanUp(ctx context.Context) (leftBehind string, err error) {
	switch {
	case r.Target.Spawned() && r.Target.Kept():
		leftBehind = fmt.Sprintf("The temporary cluster's data and logs remain in %s.", r.Target.Dir)
	case r.Target.Spawned():
		return "The temporary cluster and its data were deleted.", nil
	default:
		r.say("Deleting the run's conversations.")
		var left []chat.ConvID
		if left, err = r.deleteConversations(context.WithoutCancel(ctx)); err != nil {
			leftBehind = fmt.Sprintf("%d of the run's %d conversations could not be deleted, and may remain in the cluster. "+
				"Their title is \"bench\", and their IDs begin with %s.", len(left), len(r.created), prefixesOf(left))
			err = fmt.Errorf("delete the run's conversations: %w", err)
		} else {
			leftBehind = fmt.Sprintf("The run's %d conversations were deleted. Their IDs, which begin with %s, stay reserved. "+
				"Backups, webhooks and consumers of the change stream may have copies of their messages.", len(r.created), prefixesOf(r.created))
		}
		if len(r.created) == 0 {
			leftBehind = "The run stored nothing in the cluster."
		}
	}
	r.notify("%s", leftBehind)
	return leftBehind, err
}

// deleteConversations returns the conversations that it could not delete.
func (r *Run) deleteConversations(ctx context.Context) (left []chat.ConvID, _ error) {
	if len(r.created) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, cleanupMax)
	defer cancel()
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.DialTimeout = "chatbench", cleanupMax/5 // after a manual fault, one of the addresses is down
	c, err := client.Dial(ctx, r.Target.URLs(), r.Target.Tokens(loadUser), cfg)
	if err != nil {
		return r.created, err
	}
	defer closeAll([]*client.Client{c})
	var mu sync.Mutex // guards left and failure
	var failure error
	_ = each(len(r.created), atOnce, func(i int) error { // one failure must not stop the others
		if _, err := c.Delete(ctx, r.created[i]); err != nil && chat.CodeOf(err) != chat.NotFound {
			mu.Lock()
			defer mu.Unlock()
			left, failure = append(left, r.created[i]), err
		}
		return nil
	})
	return left, failure
}

// prefixesOf lists the names from which [convIDs] made the IDs.
func prefixesOf(ids []chat.ConvID) string {
	var prefixes []string
	for _, id := range ids {
		if prefix, _, _ := strings.Cut(string(id), "-"); !slices.Contains(prefixes, prefix) {
			prefixes = append(prefixes, prefix)
		}
	}
	return strings.Join(prefixes, " or ")
}
