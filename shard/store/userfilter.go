package store

import (
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/sabotage"
)

const (
	filterWordsMin = 64
	filterWordsMax = 1 << 22 // 32 MiB, for 16 million users. With more users, only the rate of false positives grows.
	usersPerWord   = 4       // for at most 0.5% false positives
	filterStepRows = 256     // the rows that one call of [View.BuildUserFilter] reads
)

// userFilter is a Bloom filter of the users who have read state rows or mention rows in a Raft group, which includes former members. Every
// replica adds a user before the user's first row becomes visible. The rows that are older than the filter are added by a scan, and until
// that scan is complete, the filter matches everyone. GroupState.mu guards all fields.
type userFilter struct {
	words []uint64
	users int
	next  []byte // the key at which the scan continues, or nil once it is complete

	// scanning is set while a reader does a step. Others do not repeat it, because it may pass over all the rows that a slot move has deleted.
	scanning bool
}

func newUserFilter(g *GroupState, words int) *userFilter {
	return &userFilter{words: make([]uint64, words), next: fsm.AppendPrefix(nil, uint32(g.id), fsm.AreaMark)}
}

// locate returns a user's word and four bits in it. All of them come from the SHA-256 part of the key.
func (f *userFilter) locate(u fsm.UserKey) (word *uint64, bits uint64) {
	return &f.words[int(u)&(len(f.words)-1)], 1<<(u>>22&63) | 1<<(u>>28&63) | 1<<(u>>34&63) | 1<<(u>>40&63)
}

func (f *userFilter) add(u fsm.UserKey) {
	if word, bits := f.locate(u); *word&bits != bits {
		*word |= bits
		f.users++
	}
}

func (f *userFilter) full() bool {
	return f.users > usersPerWord*len(f.words) && len(f.words) < filterWordsMax
}

// record adds the users whose rows a batch has written.
func (f *userFilter) record(batch *overlay) {
	if sabotage.FilterMiss() {
		return
	}
	for i := range batch.rows {
		if u, ok := userOfRow(batch.key(&batch.rows[i])); ok {
			f.add(u)
		}
	}
}

const userPrefixBytes = fsm.GroupBytes + 1 + 16

// userOfRow returns the user of a read state row or a mention row.
func userOfRow(key []byte) (fsm.UserKey, bool) {
	if len(key) < userPrefixBytes || key[fsm.GroupBytes] != fsm.AreaMark && key[fsm.GroupBytes] != fsm.AreaMention {
		return 0, false
	}
	return fsm.KeyAt([16]byte(key[fsm.GroupBytes+1:])), true
}

// LacksUser reports whether the group has applied the given log index and certainly has no read state row and no mention row of a user.
// It opens no view and does not wait for the disk. It also returns the slots that the group served at that moment.
func (g *GroupState) LacksUser(u fsm.UserKey, index uint64) (holding *fsm.SlotOwnership, lacks bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.users == nil || g.users.next != nil || g.pos.index < index {
		return nil, false
	}
	word, bits := g.users.locate(u)
	return g.holding, *word&bits != bits
}

// BuildUserFilter does one small step of the scan that [GroupState.LacksUser] depends on, unless the scan is complete. The reads that the
// filter would save call it, so a replica that serves no conversation lists spends no time or memory on a filter.
func (v *View) BuildUserFilter() {
	f, from := v.filterStep()
	if from == nil {
		return
	}
	users, next, err := v.scanUsers(from)
	v.g.mu.Lock()
	defer v.g.mu.Unlock()
	f.scanning = false
	if err != nil {
		return // the store reports corruption itself, and other users' rows must not fail this read; the filter still matches everyone
	}
	for _, u := range users {
		f.add(u)
	}
	f.next = next
}

// filterStep claims the next step of the scan and returns its first key, or nil if this view cannot do it. It replaces a missing or
// full filter.
func (v *View) filterStep() (f *userFilter, from []byte) {
	g := v.g
	g.mu.Lock()
	defer g.mu.Unlock()
	switch f = g.users; {
	case f == nil:
		g.users = newUserFilter(g, filterWordsMin)
	case f.full():
		g.users = newUserFilter(g, 2*len(f.words))
	case f.scanning || f.next == nil:
	case f == v.mem.users && v.hides == nil: // the view has all rows that are older than the filter, and hides none of them
		f.scanning = true
		return f, f.next
	}
	return nil, nil
}

// scanUsers returns the users of the next rows at or after the key `from`, and the key at which to continue.
func (v *View) scanUsers(from []byte) (users []fsm.UserKey, next []byte, err error) {
	group := uint32(v.g.id)
	for _, area := range []byte{fsm.AreaMark, fsm.AreaMention} {
		lower := clampLower(from, fsm.AppendPrefix(nil, group, area))
		err := v.Scan(lower, fsm.AppendPrefix(nil, group, area+1), false, func(key, _ []byte) (bool, error) {
			if u, ok := userOfRow(key); ok {
				if users = append(users, u); len(users) == filterStepRows {
					next = append(append(next, key[:userPrefixBytes]...), 0xff) // after the user's other rows: the length of an ID follows the prefix
				}
			}
			return next == nil, nil
		})
		if err != nil || next != nil {
			return users, next, err
		}
	}
	return users, nil, nil
}
