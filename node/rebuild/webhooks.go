package rebuild

import (
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// rewindWebhooks moves cluster webhooks back to the ends of the slots that were restored to an earlier moment than the webhook. It must
// run before the restore appends entries of its own, or the webhooks would skip those.
func rewindWebhooks(groups []*store.GroupState) error {
	all, err := openAll(groups)
	defer all.close()
	if err != nil {
		return err
	}
	for _, g := range groups {
		err := webhook.Rewind(all, uint32(g.ID()), func(s shard.Slot) (changes.Offset, error) { return changes.End(all, uint32(all.spread[s]), s) })
		if err != nil {
			return err
		}
	}
	return all.commit(groups)
}
