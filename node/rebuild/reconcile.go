package rebuild

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// reconcile repairs references between Raft groups. The references can be inconsistent because the data of each group
// ends at a different time. reconcile returns the ID of an administrator, if there is one.
func reconcile(groups []*store.GroupState) (admin chat.UserID, err error) {
	all, err := openAll(groups)
	defer all.close()
	if err != nil {
		return "", err
	}
	if admin, err = user.Reconcile(all, uint32(len(groups))); err != nil {
		return "", err
	}
	return admin, all.commit(groups)
}

// openAll begins a transaction in every Raft group. The caller must close the result, even after an error.
func openAll(groups []*store.GroupState) (*allGroups, error) {
	all := &allGroups{spread: shard.Spread(len(groups))}
	for _, g := range groups {
		v, err := g.View()
		if err != nil {
			return all, err
		}
		all.views, all.batches = append(all.views, v), append(all.batches, g.Begin())
	}
	return all, nil
}

func (a *allGroups) commit(groups []*store.GroupState) error {
	for i, g := range groups {
		if err := a.batches[i].Commit(g.Applied()); err != nil {
			return err
		}
	}
	return nil
}

// allGroups implements [user.Cluster].
type allGroups struct {
	spread  []shard.GroupID
	views   []*store.View
	batches []*store.Batch
}

func (a *allGroups) close() {
	for i, v := range a.views {
		_ = v.Close() // a view is read-only, so nothing can be lost
		a.batches[i].Close()
	}
}

// at returns the position of a key's Raft group in the slices `views` and `batches` of [allGroups].
func at(key []byte) uint32 { return binary.BigEndian.Uint32(key) - 1 }

// Get implements [user.Cluster].
func (a *allGroups) Get(key []byte) ([]byte, bool, error) { return a.views[at(key)].Get(key) }

// Scan implements [user.Cluster].
func (a *allGroups) Scan(lower, upper []byte, reverse bool, fn func(k, v []byte) (bool, error)) error {
	return a.views[at(lower)].Scan(lower, upper, reverse, fn)
}

// Set implements [user.Cluster].
func (a *allGroups) Set(key, val []byte) error { return a.batches[at(key)].Set(key, val) }

// Delete implements [user.Cluster].
func (a *allGroups) Delete(key []byte) error { return a.batches[at(key)].Delete(key) }

// GroupOf implements [user.Cluster].
func (a *allGroups) GroupOf(id string) uint32 { return uint32(a.spread[shard.SlotOf(id)]) }

// Newest implements [user.Cluster].
func (a *allGroups) Newest(conv chat.ConvID) (chat.Seq, chat.MsgNo, error) {
	p := rows.PrefixOf(a.GroupOf(string(conv)), conv)
	h, _, err := rows.ReadHead(a, &p)
	return h.Newest.Seq, h.Newest.MsgNo, err
}

// IsMember implements [user.Cluster].
func (a *allGroups) IsMember(u chat.UserID) (is bool, err error) {
	for i := 0; i < len(a.views) && !is && err == nil; i++ {
		err = reads.EachConversation(a, uint32(i+1), u, func([]byte) { is = true })
	}
	return is, err
}
