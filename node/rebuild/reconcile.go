package rebuild

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// Layout tells a builder where to find the other Raft groups.
type Layout struct {
	Slots []shard.GroupID // the group of each slot
	Nodes []int           // the node that builds each group, starting with group 1
}

// reconcile returns the writes that repair a Raft group's references to the others, which can be inconsistent because the data of each group
// ends at a different time. It also moves cluster webhooks back to the ends of the slots that were restored to an earlier moment than the
// webhook. It must therefore first run before the restore appends entries of its own, or the webhooks would skip those.
func (b *builder) reconcile(ctx context.Context, g shard.GroupID, l *Layout) (_ []Row, _ Admin, err error) {
	all := &allGroups{ctx: ctx, builder: b, Layout: l, views: map[shard.GroupID]*store.View{}}
	for _, node := range b.nodes {
		all.batches = append(all.batches, newBatch(node))
	}
	defer func() {
		for _, v := range all.views {
			err = errors.Join(err, v.Close())
		}
	}()
	for {
		admin, err := all.reconcile(uint32(g))
		if all.complete() {
			return all.writes, Admin{admin.User, admin.CreatedMS}, err
		}
		for _, batch := range all.batches {
			if err := batch.fetch(ctx); err != nil {
				return nil, Admin{}, err
			}
		}
	}
}

// allGroups implements [user.Cluster]. It only records the writes.
type allGroups struct {
	*Layout
	ctx     context.Context //nolint:containedctx // the methods of fsm.Reader have no context parameter
	builder *builder
	views   map[shard.GroupID]*store.View // of the local groups that have been read
	batches []*batch                      // for each node
	writes  []Row
}

// reconcile computes the writes for a Raft group. They are valid only if [allGroups.complete] is true afterwards.
func (a *allGroups) reconcile(g uint32) (user.Account, error) {
	a.writes = nil
	err := webhook.Rewind(a, g, func(s shard.Slot) (changes.Offset, error) { return changes.End(a, uint32(a.Slots[s]), s) })
	if err != nil {
		return user.Account{}, err
	}
	return user.Reconcile(a, g)
}

// complete reports whether all reads of other nodes' rows have returned the real ones.
func (a *allGroups) complete() bool {
	return !slices.ContainsFunc(a.batches, func(b *batch) bool { return len(b.wanted) > 0 })
}

// readerOf returns the Raft group of a key.
func (a *allGroups) readerOf(key []byte) (fsm.Reader, error) {
	g := shard.GroupID(binary.BigEndian.Uint32(key))
	if node := a.Nodes[g-1]; node != a.builder.self {
		return remoteRows{a.ctx, a.batches[node], ReadRequest{Group: g}}, nil
	}
	if a.views[g] == nil {
		state, err := a.builder.stores.State.Group(g)
		if err != nil {
			return nil, err
		}
		v, err := state.View()
		if err != nil {
			return nil, err
		}
		a.views[g] = v
	}
	return a.views[g], a.ctx.Err()
}

// Get implements [user.Cluster].
func (a *allGroups) Get(key []byte) ([]byte, bool, error) {
	r, err := a.readerOf(key)
	if err != nil {
		return nil, false, err
	}
	return r.Get(key)
}

// Scan implements [user.Cluster].
func (a *allGroups) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	r, err := a.readerOf(lower)
	if err != nil {
		return err
	}
	return r.Scan(lower, upper, reverse, fn)
}

// Set implements [user.Cluster].
func (a *allGroups) Set(key, val []byte) error {
	a.writes = append(a.writes, Row{bytes.Clone(key), append([]byte{}, val...)})
	return nil
}

// Delete implements [user.Cluster].
func (a *allGroups) Delete(key []byte) error {
	a.writes = append(a.writes, Row{Key: bytes.Clone(key)})
	return nil
}

// GroupOf implements [user.Cluster].
func (a *allGroups) GroupOf(id string) uint32 { return uint32(a.Slots[shard.SlotOf(id)]) }

// Newest implements [user.Cluster].
func (a *allGroups) Newest(conv chat.ConvID) (chat.Seq, chat.MsgNo, error) {
	p := rows.PrefixOf(a.GroupOf(string(conv)), conv)
	h, _, err := rows.ReadHead(a, &p)
	return h.Newest.Seq, h.Newest.MsgNo, err
}

// usersAtOnce limits the size of a [MembersRequest].
const usersAtOnce = 10_000

// Members implements [user.Cluster].
func (a *allGroups) Members(users []chat.UserID) (members []chat.UserID, _ error) {
	if !a.complete() { // the result would be discarded
		return nil, nil
	}
	groups := make([][]shard.GroupID, len(a.builder.nodes))
	for i, node := range a.Nodes {
		groups[node] = append(groups[node], shard.GroupID(i+1))
	}
	for some := range slices.Chunk(users, usersAtOnce) {
		for node, to := range a.builder.nodes {
			reply, err := to.call(a.ctx, &Request{Members: &MembersRequest{some, groups[node]}}, nil)
			if err != nil {
				return nil, err
			}
			members = append(members, reply.Members...)
		}
	}
	slices.Sort(members)
	return slices.Compact(members), nil
}

func (m *MembersRequest) in(s *store.State) (members []chat.UserID, _ error) {
	for _, g := range m.Groups {
		state, err := s.Group(g)
		if err != nil {
			return nil, err
		}
		err = withView(state, func(v *store.View) (err error) {
			for i := 0; i < len(m.Users) && err == nil; i++ {
				is := false
				err = reads.EachConversation(v, uint32(g), m.Users[i], func([]byte) { is = true })
				if is {
					members = append(members, m.Users[i])
				}
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return members, nil
}
