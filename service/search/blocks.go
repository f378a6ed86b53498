package search

import (
	"cmp"
	"context"
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// blockEntries is the number of entries that are indexed together in a block. The postings of the most recent entries are kept in a
// separate row, called the tail, until the tail covers tailEntries entries.
const (
	blockEntries = 1 << entryBits
	tailEntries  = blockEntries / 4
)

// If a range of entries that is indexed as one unit has more word occurrences (postings) than this limit, the range is not indexed, and
// searches always read its messages. Only very long messages reach the limit.
const (
	postingsMax     = 1 << 20
	tailPostingsMax = 32 << 10
)

// update is one batch of changes to the index of a conversation.
type update struct {
	*worker
	standing // the indexing progress after the batch
	view     View
	group    shard.GroupID
	place    reads.Place
	state    *store.GroupState // the index of the Raft group
	idle     bool              // there was nothing to write
	startMS  int64             // the time of the first message that collect found
}

// change runs fn with a read view and a write batch for the index. It then commits the batch together with the conversation's new indexing
// progress.
func (u *update) change(ctx context.Context, fn func() error) error {
	return u.work(ctx, u.group, func(v View) error {
		if err := checkShown(v, u.group, u.place); err != nil {
			return err
		}
		u.view, u.idle = v, false
		u.batch.reset()
		if err := fn(); err != nil || u.idle {
			return err
		}
		u.write(&u.batch, u.group, u.place)
		return u.commit(u.state)
	})
}

// forget rewrites a conversation's oldest index blocks if the retention policy has deleted messages that those blocks cover. The result
// `more` reports whether further blocks may need to be rewritten.
func (u *update) forget() (more bool, err error) {
	in := rows.Interval{From: u.first, To: min(u.seen, u.first+partEntries)}
	last, err := reads.FirstText(u.view, uint32(u.group), u.place, in)
	if err != nil || last == u.first {
		u.idle = true
		return false, err
	}
	u.first = last
	if last == 0 { // this range has no text left
		last, more = in.To, in.To < u.seen
	}
	if more {
		u.first = last + 1
	}
	for block := blockOf(in.From); chat.Seq(block*blockEntries) < min(last, u.high); block++ {
		if err := u.rewriteBlock(chat.Seq(block*blockEntries + 1)); err != nil {
			return false, err
		}
	}
	if last <= u.high {
		return more, nil
	}
	u.dropTail(u.high, u.high+1)
	return more, u.writeTail(u.high + 1)
}

// writeNewer indexes the entries up to the given sequence number, and reindexes the messages that those entries edit or delete.
func (u *update) writeNewer(to chat.Seq) error {
	blocks, tailStale, err := u.stale(to)
	if err != nil {
		return err
	}
	old := u.standing
	u.seen, u.high = to, max(u.high, to/blockEntries*blockEntries)
	if to >= u.high+tailEntries { // too many entries for the tail row, so write them as a partial block
		u.high = to
	}
	grown := u.high > old.high
	for block := blockOf(old.high + 1); grown && block <= blockOf(u.high); block++ {
		if blocks[block] == 0 {
			err = cmp.Or(err, u.writeBlock(block))
		}
	}
	for _, changed := range blocks {
		err = cmp.Or(err, u.rewriteBlock(changed))
	}
	u.entries.Add(int64(to - old.seen))
	if !grown && tailStale == 0 {
		return cmp.Or(err, u.writeTail(old.seen+1))
	}
	if old.high < old.seen {
		u.dropTail(old.high, tailStale)
	}
	return cmp.Or(err, u.writeTail(u.high+1))
}

// stale returns the first message that the new entries up to the given sequence number change in each block, and in the tail, the row for
// the most recent entries. The result for the tail is 0 if it stays valid.
func (u *update) stale(to chat.Seq) (blocks map[uint64]chat.Seq, tail chat.Seq, err error) {
	blocks = make(map[uint64]chat.Seq)
	err = reads.ScanChanged(u.view, uint32(u.group), u.place, rows.Interval{From: u.seen + 1, To: to}, func(seq chat.Seq) {
		switch {
		case u.low < seq && seq <= u.high:
			blocks[blockOf(seq)] = min(seq, cmp.Or(blocks[blockOf(seq)], seq))
		case u.high < seq && seq <= u.seen:
			tail = min(seq, cmp.Or(tail, seq))
		}
	})
	return blocks, tail, err
}

// writeOlder indexes the most recent range of the history that is not indexed yet.
func (u *update) writeOlder() error {
	last := u.low
	u.low -= min(u.low, partEntries)
	for block := blockOf(u.low + 1); block <= blockOf(last); block++ {
		if err := u.writeBlock(block); err != nil {
			return err
		}
	}
	u.entries.Add(int64(last - u.low))
	return nil
}

// rewriteBlock replaces the index rows for the block whose first changed message is given. The old rows may contain words from deleted
// text, so they are purged from disk. So are the temporary (tail) rows that indexed the same entries before the block was full.
func (u *update) rewriteBlock(changed chat.Seq) error {
	block := blockOf(changed)
	u.batch.erased = append(u.batch.erased, erasure{partKey(u.group, u.place, 0, block), partKey(u.group, u.place, partCount, block), changed})
	for part := range byte(partCount) {
		u.batch.delete(partKey(u.group, u.place, part, block))
	}
	return u.writeBlock(block)
}

// writeBlock indexes the current messages of a block.
func (u *update) writeBlock(block uint64) error {
	if err := u.collect(u.rangeOf(block)); err != nil {
		return err
	}
	if block == 0 { // a block's time serves as a bound for the entries before it
		u.startMS = 0
	}
	write := func(part byte, postings []posting) error {
		key := partKey(u.group, u.place, part, block)
		u.value = binary.AppendUvarint(u.value[:0], uint64(u.startMS))
		u.value = fsm.AppendChecksum(key, u.packer.appendRow(u.value, partScope(part, block), postings))
		u.batch.set(key, u.value)
		return nil
	}
	if len(u.postings) <= postingsMax {
		return eachPart(u.postings, write)
	}
	for part := range byte(partCount) { // an empty row matches every word
		if err := write(part, nil); err != nil {
			return err
		}
	}
	return nil
}

// collect builds the postings for a range of entries within one block.
func (u *update) collect(in rows.Interval) error {
	u.postings = u.postings[:0]
	return reads.ScanWritten(u.view, uint32(u.group), u.place, in, func(m *reads.Text) {
		if len(u.postings) == 0 {
			u.startMS = m.TimeMS
		}
		if u.first == 0 || m.Seq < u.first {
			u.first = m.Seq
		}
		if len(u.postings) <= postingsMax {
			u.postings = appendPostings(u.postings, int((m.Seq-1)%blockEntries), m, &u.split)
		}
	})
}

// dropTail deletes the index row for a conversation's most recent entries (the tail row), which covers the entries after the sequence
// number `high`. If `changed` is not 0, the versions of the row that indexed this message are also purged from disk.
func (u *update) dropTail(high, changed chat.Seq) {
	key := tailKey(u.group, u.place, high)
	if changed != 0 {
		u.batch.erased = append(u.batch.erased, erasure{key, key, changed})
	}
	u.batch.delete(key)
}

// writeTail adds the entries starting at the sequence number `from` to the conversation's tail row. That row indexes the most recent
// entries until they are moved into an index block.
func (u *update) writeTail(from chat.Seq) error {
	key := tailKey(u.group, u.place, u.high)
	if from > u.seen {
		return nil
	}
	if err := u.collect(rows.Interval{From: from, To: u.seen}); err != nil || len(u.postings) == 0 {
		return err
	}
	if from > u.high+1 {
		stored, err := u.state.View()
		if err != nil {
			return err
		}
		defer stored.Close() //nolint:errcheck // closing a read-only view cannot lose data
		old, ok, err := readTail(stored, key)
		if err != nil || ok && len(old) == 0 { // an empty tail already matches every word
			return err
		}
		u.postings = appendTail(u.postings, old)
	}
	u.value = u.value[:0]
	if len(u.postings) <= tailPostingsMax {
		u.value = u.packer.appendRow(u.value, tailScope, sorted(u.postings))
	}
	u.value = fsm.AppendChecksum(key, u.value)
	u.batch.set(key, u.value)
	return nil
}
