package conv

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/sabotage"
	"github.com/chatnode/chatnode/shard"
)

// This file records which list indexes must be updated (ADR 0127). In a tracked slot, every change of a user's list row writes a
// [rows.Unindexed] row, unless the user is a member and the conversation is awake or large. The index then shows the slot as active.

// ListSink is an [fsm.Sink] that maintains the list index. It is called before a view shows the change, and must not block.
type ListSink interface {
	// Unindexed reports a row that the log entry with the given index has written.
	Unindexed(index uint64, row rows.Unindexed)
	// TrackingChanged reports that [rows.Tracking] rows have changed, or that a Raft group with such rows has taken a step of a slot move.
	TrackingChanged(index uint64, serves *fsm.SlotOwnership)
}

// trackedSlots caches which slots have a [rows.Tracking] row. The zero value has not been loaded.
type trackedSlots struct {
	loaded bool
	set    *shard.SlotSet // nil if there is none
}

func (m *Machine) loadTracked() error {
	if m.tracked.loaded || m.tx.Level < fsm.Level6 {
		return nil
	}
	all, err := rows.ReadTracking(m.tx.W, m.tx.Group)
	m.tracked = trackedSlots{loaded: err == nil}
	if len(all) > 0 {
		m.tracked.set = new(shard.SlotSet)
	}
	for s := range all {
		m.tracked.set.Add(s)
	}
	return err
}

func (m *Machine) isTracked(id chat.ConvID) (bool, error) {
	err := m.loadTracked()
	return m.tracked.set != nil && m.tracked.set.Has(shard.SlotOf(string(id))), err
}

// trackingChanged must be called after [rows.Tracking] rows have been written, or the served slots have changed.
func (m *Machine) trackingChanged() error {
	had := m.tracked.set != nil
	m.tracked = trackedSlots{}
	err := m.loadTracked()
	if sink, ok := m.tx.Sink.(ListSink); ok && (had || m.tracked.set != nil) {
		sink.TrackingChanged(m.tx.Index, m.tx.Holding())
	}
	return err
}

func (m *Machine) version() uint64 { return m.tx.Holding().Version(m.tx.Index) }

// unindex records that a user's list index lacks a change of a conversation.
func (m *Machine) unindex(id chat.ConvID, user chat.UserID) error {
	if tracked, err := m.isTracked(id); !tracked {
		return err
	}
	row := rows.Unindexed{Conv: id, User: user, Version: m.version()}
	if sink, ok := m.tx.Sink.(ListSink); ok {
		sink.Unindexed(m.tx.Index, row)
	}
	return m.put(row.Key(m.tx.Group), new(rows.Number(row.Version)))
}

func (m *Machine) unindexMembers(id chat.ConvID, p *rows.Prefix) error {
	var members []chat.UserID
	err := rows.Each(m.tx.W, p, rows.KindMember, func(user []byte, row rows.Member) bool {
		if row.Role != chat.NoRole {
			members = append(members, chat.UserID(user))
		}
		return true
	})
	for i := 0; i < len(members) && err == nil; i++ {
		err = m.unindex(id, members[i])
	}
	return err
}

// active reports whether the list indexes of the current members need not know of changes.
func (h *hot) active() bool { return h.awake || h.Members > rows.DormantMembersMax }

// wake must be called before the head row of a conversation that is not awake is written. When that happens within a log entry depends on
// the cache, so the rows that it writes must not.
func (m *Machine) wake(h *hot) error {
	if tracked, err := m.isTracked(h.ID); !tracked {
		return err
	}
	stored, _, err := rows.ReadHead(m.tx.W, &h.Prefix)
	dropped := sabotage.IndexSkip() && m.tx.Index%2 == 0
	if err == nil && stored.Card.Members <= rows.DormantMembersMax && !dropped {
		err = m.unindexMembers(h.ID, &h.Prefix)
	}
	h.awake = true
	return cmp.Or(err, m.queueAwake(h.ID, m.tx.Index))
}

func (m *Machine) queueAwake(id chat.ConvID, headIndex uint64) error {
	return m.put(rows.Awake{SinceMS: m.tx.TimeMS, Conv: id}.Key(m.tx.Group), new(rows.Number(headIndex)))
}

// trackLists applies [TrackLists].
func (m *Machine) trackLists(c *TrackLists) (fsm.Result, error) {
	all, err := rows.ReadTracking(m.tx.W, m.tx.Group)
	for s := range c.Slots.All() {
		t := all[s]
		switch {
		case err != nil || !m.tx.Holding().Serves(s):
			continue
		case c.Generation > t.Generation:
			t = rows.Tracking{Generation: c.Generation, Version: m.version()}
		case c.Built && c.Generation == t.Generation && t.Generation != 0:
			t.Built = true
		default:
			continue
		}
		err = m.put(rows.TrackingKey(m.tx.Group, s), &t)
	}
	return fsm.Result{}, cmp.Or(err, m.trackingChanged())
}

// settleLists applies [SettleLists].
func (m *Machine) settleLists(c *SettleLists) (fsm.Result, error) {
	for _, item := range c.Items {
		if !m.tx.Serves(string(item.Conv)) {
			continue
		}
		var version rows.Number
		key := item.Key(m.tx.Group)
		ok, err := rows.Get(m.tx.W, key, &version)
		if ok && uint64(version) <= item.Version {
			err = m.tx.W.Delete(key)
		}
		if err != nil {
			return fsm.Result{}, err
		}
	}
	return fsm.Result{}, nil
}

// restLists applies [RestLists].
func (m *Machine) restLists(c *RestLists) (fsm.Result, error) {
	for _, item := range c.Items {
		if !m.tx.Serves(string(item.Conv)) {
			continue
		}
		if err := m.rest(item); err != nil {
			return fsm.Result{}, err
		}
	}
	return fsm.Result{}, nil
}

// rest does not load the conversation, which would evict a busy one from the cache.
func (m *Machine) rest(item rows.Awake) error {
	var queuedAt rows.Number
	key, p := item.Key(m.tx.Group), rows.PrefixOf(m.tx.Group, item.Conv)
	if ok, err := rows.Get(m.tx.W, key, &queuedAt); !ok {
		return err
	}
	head, ok, err := rows.ReadHead(m.tx.W, &p)
	if err := cmp.Or(err, m.tx.W.Delete(key)); err != nil || !ok {
		return err
	}
	if head.Index != uint64(queuedAt) || head.Card.Kind != 0 && head.Card.Members > rows.DormantMembersMax {
		return m.queueAwake(item.Conv, head.Index)
	}
	head.Awake = false
	if h := m.hot.get([]byte(item.Conv)); h != nil {
		h.awake = false
	}
	if err := m.put(p.HeadKey(nil), &head); err != nil || head.Card.Kind == 0 { // the cleanup of a deleted conversation updates its members
		return err
	}
	return m.unindexMembers(item.Conv, &p)
}
