package store

import (
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/chatnode/chatnode/fsm"
)

const (
	// The approximate memory of the parts of a [writes].
	prefixEntryBytes = 32
	userEntryBytes   = 64
	markEntryBytes   = 32 // without the conversation ID

	marksSearched = 8 // how many of a user's latest read state writes are searched for an earlier write of the same row
)

// Revision identifies the version of a group's rows at one moment. It is valid as long as the [State] is open.
type Revision struct {
	group *GroupState
	n     uint64
}

// Revision returns the version of the rows in this view, for use with [View.ChangesSince].
func (v *View) Revision() Revision { return Revision{v.g, v.mem.revision} }

// After reports whether r is a later version of the same group's rows than other.
func (r Revision) After(other Revision) bool { return r.group == other.group && r.n > other.n }

// changeBudget is the memory that the change logs of all groups share equally.
type changeBudget struct{ bytes, logs atomic.Int64 }

// changeLog records at which revision the rows of each conversation, each read state row and the mentions of each user were last written.
// A batch is recorded before it becomes visible, whichever command wrote it. The log is discarded whenever rows appear or disappear
// without being written: at a snapshot installation, and at each step of a slot move.
//
// Unlike [activity], it is large, cannot be enumerated, and exists only while readers use it.
type changeLog struct {
	used uint64 // the group's revision when a reader last asked for the log; GroupState.mu guards it

	mu           sync.Mutex
	newer, older writes
}

// writes is one generation of a [changeLog]. A hash collision can only report a change that did not happen.
type writes struct {
	after    uint64                 // the generation has the writes after this revision
	prefixes map[uint64]uint64      // by prefixHash, the revision of the latest write
	marks    map[uint64][]markWrite // by the prefixHash of the user, oldest first
	bytes    int64
}

type markWrite struct {
	revision uint64
	conv     string
}

func newWrites(after uint64) writes {
	return writes{after: after, prefixes: map[uint64]uint64{}, marks: map[uint64][]markWrite{}}
}

// prefixHash hashes a key area and the key prefix of a conversation or user, whose second half comes from SHA-256.
func prefixHash(area byte, place []byte) uint64 {
	return binary.BigEndian.Uint64(place[8:]) ^ uint64(area)
}

func (w *writes) add(key []byte, revision uint64) {
	if len(key) <= userPrefixBytes {
		return
	}
	area, place := key[fsm.GroupBytes], key[fsm.GroupBytes+1:]
	switch area {
	case fsm.AreaConv, fsm.AreaFeed:
		w.addPrefix(prefixHash(fsm.AreaConv, place), revision)
	case fsm.AreaMention:
		w.addPrefix(prefixHash(area, place), revision)
	case fsm.AreaMark:
		afterUser := min(userPrefixBytes+1+int(key[userPrefixBytes]), len(key))
		w.addMark(prefixHash(area, place), key[afterUser:], revision)
	}
}

func (w *writes) addPrefix(hash, revision uint64) {
	before := len(w.prefixes)
	w.prefixes[hash] = revision
	w.bytes += int64(len(w.prefixes)-before) * prefixEntryBytes
}

func (w *writes) addMark(user uint64, conv []byte, revision uint64) {
	list := w.marks[user]
	for i := len(list) - 1; i >= max(len(list)-marksSearched, 0); i-- {
		if id := list[i].conv; id == string(conv) {
			copy(list[i:], list[i+1:])
			list[len(list)-1] = markWrite{revision, id}
			return
		}
	}
	if list == nil {
		w.bytes += userEntryBytes
	}
	w.marks[user] = append(list, markWrite{revision, string(conv)})
	w.bytes += markEntryBytes + int64(len(conv))
}

// recordChanges advances the revision for a batch that has written rows. The caller holds g.mu.
func (g *GroupState) recordChanges(batch *overlay) {
	g.revision++
	l := g.changes
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := range batch.rows {
		l.newer.add(batch.key(&batch.rows[i]), g.revision)
	}
	if budget := &g.s.changeBudget; 2*l.newer.bytes*budget.logs.Load() > budget.bytes.Load() {
		l.older, l.newer = l.newer, newWrites(g.revision)
		if l.used < l.older.after { // no reader has a revision that the log still covers, as on a former leader
			g.dropChanges()
		}
	}
}

// dropChanges discards the change log. The caller holds g.mu.
func (g *GroupState) dropChanges() {
	if g.changes != nil {
		g.changes = nil
		g.s.changeBudget.logs.Add(-1)
	}
}

// CacheBytes returns the size of the block cache.
func (v *View) CacheBytes() int64 { return v.g.s.cache.size.Load() }

// TrackChanges makes the group record its writes for [View.ChangesSince], until the record expires unused. All groups together use
// about bytesMax for that.
func (v *View) TrackChanges(bytesMax int64) {
	g := v.g
	g.s.changeBudget.bytes.Store(bytesMax)
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.changes == nil {
		g.changes = &changeLog{newer: newWrites(g.revision), older: writes{after: g.revision}}
		g.s.changeBudget.logs.Add(1)
	}
	g.changes.used = g.revision
}

// Changes reports which rows may differ between a view and an earlier revision. It may also report writes that are newer than the view.
type Changes struct {
	log   *changeLog
	since uint64
}

// ChangesSince returns the changes after a revision. It returns false if they are not known, or if the view is older than the revision.
func (v *View) ChangesSince(since Revision) (Changes, bool) {
	v.g.mu.Lock()
	l := v.g.changes
	v.g.mu.Unlock()
	if l == nil || since.group != v.g || since.n > v.mem.revision {
		return Changes{}, false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return Changes{l, since.n}, since.n >= l.older.after
}

// Conversation reports whether any row of the conversation with the given key prefix, other than a read state row, may have changed.
func (c Changes) Conversation(place [16]byte) bool { return c.has(prefixHash(fsm.AreaConv, place[:])) }

// Mentions reports whether a mention row of the user with the given key prefix may have changed.
func (c Changes) Mentions(user [16]byte) bool { return c.has(prefixHash(fsm.AreaMention, user[:])) }

func (c Changes) has(hash uint64) bool {
	l := c.log
	l.mu.Lock()
	defer l.mu.Unlock()
	return c.since < l.older.after || l.newer.prefixes[hash] > c.since || c.since < l.newer.after && l.older.prefixes[hash] > c.since
}

// ReadStates returns the IDs of the conversations in which the read state row of the user with the given key prefix may have been
// created, changed or deleted. It returns false if they are not known, or if there were more than `most` writes.
func (c Changes) ReadStates(user [16]byte, most int) (convs []string, ok bool) {
	l, hash := c.log, prefixHash(fsm.AreaMark, user[:])
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, list := range [...][]markWrite{l.newer.marks[hash], l.older.marks[hash]} {
		for _, w := range slices.Backward(list) {
			if w.revision <= c.since || len(convs) > most {
				break
			}
			convs = append(convs, w.conv)
		}
	}
	return convs, c.since >= l.older.after && len(convs) <= most
}
