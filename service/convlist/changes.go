package convlist

import (
	"slices"

	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/service/fanout"
	"github.com/chatnode/chatnode/shard"
)

// changes lists the Raft groups in which a conversation list has changed, each once. [shard.Meta] stands for all groups.
type changes []change

type change struct {
	group  shard.GroupID
	update *fanout.Update // nil if the group has to be read
}

// add records a notification. After a second one, the group is read: the two may be from different leaders, so neither need cover the other.
func (c *changes) add(g shard.GroupID, update *fanout.Update) {
	if i := slices.IndexFunc(*c, func(other change) bool { return other.group == g }); i >= 0 {
		(*c)[i].update = nil
		return
	}
	*c = append(*c, change{g, update})
}

func (c changes) has(g shard.GroupID) bool {
	return slices.ContainsFunc(c, func(one change) bool { return one.group == g })
}

func (c changes) groups() (all []shard.GroupID) {
	for _, one := range c {
		all = append(all, one.group)
	}
	return all
}

// usable returns the updates that can replace a read, by Raft group.
func (c changes) usable(q *reads.FeedQuery, known groupIndexes, m *shard.Map) map[shard.GroupID]*fanout.Update {
	usable := make(map[shard.GroupID]*fanout.Update)
	for _, one := range c {
		if one.update != nil && one.update.Answers(q, known[one.group], m.SlotSum(one.group)) {
			usable[one.group] = one.update
		}
	}
	return usable
}
