package rebuild

import (
	"maps"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// namesMax limits each list in [Names].
const namesMax = 10_000

// Names lists conversations and users, in alphabetical order.
type Names struct {
	Conversations []chat.ConvID `json:"conversations,omitempty"`
	Users         []chat.UserID `json:"users,omitempty"`
	Truncated     bool          `json:"truncated,omitempty"` // a list has more than 10,000 entries
}

// in returns a copy with the names that belong to some slots.
func (n *Names) in(slots *shard.SlotSet) Names {
	return Names{inSlots(n.Conversations, slots), inSlots(n.Users, slots), n.Truncated}
}

func inSlots[ID ~string](ids []ID, slots *shard.SlotSet) []ID {
	return slices.DeleteFunc(slices.Clone(ids), func(id ID) bool { return !slots.Has(shard.SlotOf(string(id))) })
}

func (n *Names) addUser(u chat.UserID) {
	switch at, has := slices.BinarySearch(n.Users, u); {
	case has:
	case len(n.Users) == namesMax:
		n.Truncated = true
	default:
		n.Users = slices.Insert(n.Users, at, u)
	}
}

// nameSet collects the names for a [Loss].
type nameSet struct {
	convs map[chat.ConvID]bool
	users map[chat.UserID]bool
}

func newNameSet() *nameSet { return &nameSet{map[chat.ConvID]bool{}, map[chat.UserID]bool{}} }

// addFrom adds the conversations and accounts in some slots of a Raft group, which may lack any of its rows.
func (n *nameSet) addFrom(state *store.GroupState, slots *shard.SlotSet) error {
	g := uint32(state.ID())
	return withView(state, func(v *store.View) error {
		users, err := user.AllActive(v, g, slots)
		if err != nil {
			return err
		}
		for _, u := range users {
			n.users[u] = true
		}
		if err := n.addJoined(v, g, slots); err != nil {
			return err
		}
		return n.addConvs(v, g, slots)
	})
}

// addRow adds the conversation or the account that a single row names, if any.
func (n *nameSet) addRow(key, value []byte) {
	if len(key) <= fsm.GroupBytes {
		return
	}
	if _, id, ok := fsm.CutUser(key[fsm.GroupBytes+1:]); ok && key[fsm.GroupBytes] == fsm.AreaMark {
		n.convs[chat.ConvID(id)] = true
	}
	if u, ok := user.ActiveInRow(key, value); ok {
		n.users[u] = true
	}
}

// addJoined adds the conversations that have members. Their read state rows are in other tables than their own rows.
func (n *nameSet) addJoined(v *store.View, g uint32, slots *shard.SlotSet) error {
	return v.Scan(fsm.AppendPrefix(nil, g, fsm.AreaMark), fsm.AppendPrefix(nil, g, fsm.AreaMark+1), false, func(key, _ []byte) (bool, error) {
		if _, id, ok := fsm.CutUser(key[fsm.GroupBytes+1:]); ok && slots.Has(shard.SlotOfBytes(id)) {
			n.convs[chat.ConvID(id)] = true
		}
		return true, nil
	})
}

// addConvs adds the conversations that still have their main row, and removes those that are deleted.
func (n *nameSet) addConvs(v *store.View, g uint32, slots *shard.SlotSet) error {
	for next := fsm.AppendPrefix(nil, g, fsm.AreaConv); ; {
		place, err := rows.NextConv(v, next)
		if place == nil {
			return err
		}
		prefix := rows.PrefixAt(g, place)
		var c rows.Conv
		found, err := rows.Get(v, prefix.Numbered(rows.KindConv), &c)
		switch {
		case err != nil:
			return err
		case c.Deleted:
			delete(n.convs, c.ID)
		case found && slots.Has(shard.SlotOf(string(c.ID))):
			n.convs[c.ID] = true
		}
		next = prefix.Key(nil, 0xff)
	}
}

// addWriters adds the conversations and users that a batch of commands is about. Other commands than those of conversations may also be
// routed by an email address or a hash, so their keys count only if they register a user or are known as one.
func (n *nameSet) addWriters(payload []byte, known *nameSet) {
	batch, _ := fsm.ReadBatch(payload) // the backup has validated it
	for _, cmd, ok := batch.Next(); ok; _, cmd, ok = batch.Next() {
		tag, body, _ := fsm.Split(cmd)
		if tag == fsm.TagAttempt {
			attempt, _ := fsm.Read[fsm.Attempt](body)
			cmd = attempt.Command
			tag, _, _ = fsm.Split(cmd)
		}
		key, isKeyed, _ := fsm.KeyOf(cmd)
		switch _, notOfConv := conv.Decode(cmd); {
		case !isKeyed:
		case notOfConv == nil:
			n.convs[chat.ConvID(key)] = true
		case tag.Base() == fsm.TagRegister, known.users[chat.UserID(key)]:
			n.users[chat.UserID(key)] = true
		}
	}
}

// minus returns a copy without the names in another set.
func (n *nameSet) minus(other *nameSet) *nameSet {
	out := &nameSet{maps.Clone(n.convs), maps.Clone(n.users)}
	maps.DeleteFunc(out.convs, func(id chat.ConvID, _ bool) bool { return other.convs[id] })
	maps.DeleteFunc(out.users, func(u chat.UserID, _ bool) bool { return other.users[u] })
	return out
}

// in lists the names that belong to some slots.
func (n *nameSet) in(slots *shard.SlotSet) Names {
	convs, users := inSlots(slices.Sorted(maps.Keys(n.convs)), slots), inSlots(slices.Sorted(maps.Keys(n.users)), slots)
	return Names{convs[:min(len(convs), namesMax)], users[:min(len(users), namesMax)], max(len(convs), len(users)) > namesMax}
}
