package search

import (
	"encoding/binary"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// The key layout of the index. The rows of one partition are adjacent, so that a search reads few rows.
//
//	AreaFeed ‖ conversation key prefix                 indexing progress; see standing
//	AreaConv ‖ segment key prefix ‖ part ‖ block u64   the time of the block's first message (0 in block 0), uvarint ‖ postings
//	AreaConv ‖ segment key prefix ‖ 64 ‖ block u64     the tail: postings of all partitions

// segmentBlocks is the number of consecutive blocks that share a key prefix. The rows of one block are spread over its whole segment, so
// this bounds the key range that a deletion or an edit has to purge.
const segmentBlocks = 64

// format is the version of the index's row format. The index is kept in the same kind of store as a Raft group, and saves this version in
// the store's field for the Raft term. An index with another version is dropped and rebuilt, so also increase the version whenever the
// tokenization or the searchable text changes.
const format = 10

// current reports whether a Raft group's index has the current format.
func current(s *store.GroupState) bool {
	_, has := s.Applied()
	return has == format
}

func standingKey(g shard.GroupID, p reads.Place) []byte {
	return append(fsm.AppendPrefix(make([]byte, 0, 32), uint32(g), fsm.AreaFeed), p[:]...)
}

// partKey returns the key of one partition of a block. The segment's number is XORed into the hash that ends the conversation's key prefix.
// Appending it would move `part` beyond the bytes by which the store's write buffer groups rows, and every scan would have to sort them.
func partKey(g shard.GroupID, p reads.Place, part byte, block uint64) []byte {
	binary.BigEndian.PutUint64(p[8:], binary.BigEndian.Uint64(p[8:])^block/segmentBlocks)
	key := append(fsm.AppendPrefix(make([]byte, 0, 32), uint32(g), fsm.AreaConv), p[:]...)
	return binary.BigEndian.AppendUint64(append(key, part), block)
}

// openPart verifies the row of a partition, and returns its fields.
func openPart(key, val []byte) (startMS int64, postings []byte, err error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return 0, nil, err
	}
	ms, n := binary.Uvarint(body)
	if n <= 0 {
		return 0, nil, errRow
	}
	return int64(ms), body[n:], nil
}

// tailKey returns the key of the index row for a conversation's most recent entries (the tail row). That row covers the entries after the
// sequence number `high`.
func tailKey(g shard.GroupID, p reads.Place, high chat.Seq) []byte {
	return partKey(g, p, partCount, blockOf(high+1))
}

func readTail(r fsm.Reader, key []byte) (tail []byte, ok bool, err error) {
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return nil, false, err
	}
	tail, err = fsm.VerifyChecksum(key, val)
	return tail, true, err
}

// indexesFrom returns a function that reports whether a partition or tail row has a posting of the given message, or of a later one in the
// same block. A corrupt row might have one.
func indexesFrom(seq chat.Seq) func(key, val []byte) bool {
	return func(key, val []byte) (found bool) {
		if uint64(rows.LastSeq(key)) != blockOf(seq) {
			return false
		}
		var row []byte
		var err error
		in := tailScope
		if part := key[rows.PrefixBytes]; part == partCount {
			row, err = fsm.VerifyChecksum(key, val)
		} else {
			in = partScope(part, blockOf(seq))
			_, row, err = openPart(key, val)
		}
		for u := unpack(row, in); err == nil && !found && u.next(); {
			u.postings(func(entry, _ int) { found = found || entry >= int((seq-1)%blockEntries) })
		}
		return found || err != nil
	}
}

func blockOf(seq chat.Seq) uint64 { return uint64(seq-1) / blockEntries }

// standing is the indexing progress of a conversation. Its fields are stored as uvarints.
type standing struct {
	seen  chat.Seq // the index reflects all changes up to this entry
	low   chat.Seq // entries after this one are indexed; always at a block boundary
	high  chat.Seq // entries up to this one are in blocks; those in (high, seen] are in the tail
	first chat.Seq // the first indexed entry that has text; 0 if there is none
}

// rangeOf returns the range of sequence numbers that the given index block currently covers.
func (st *standing) rangeOf(block uint64) rows.Interval {
	from := chat.Seq(block * blockEntries)
	return rows.Interval{From: from + 1, To: min(from+blockEntries, st.high)}
}

func (st *standing) write(b *rowBatch, g shard.GroupID, p reads.Place) {
	key := standingKey(g, p)
	var row []byte
	for _, v := range [...]chat.Seq{st.seen, st.low, st.high, st.first} {
		row = binary.AppendUvarint(row, uint64(v))
	}
	b.set(key, fsm.AppendChecksum(key, row))
}

func readStanding(s *store.GroupState, g shard.GroupID, p reads.Place) (st standing, err error) {
	v, err := s.View()
	if err != nil {
		return st, err
	}
	defer v.Close() //nolint:errcheck // closing a read-only view cannot lose data
	return standingOf(v, g, p)
}

func standingOf(r fsm.Reader, g shard.GroupID, p reads.Place) (st standing, err error) {
	key := standingKey(g, p)
	val, ok, err := r.Get(key)
	if err != nil || !ok {
		return st, err
	}
	return openStanding(key, val)
}

func openStanding(key, val []byte) (st standing, err error) {
	body, err := fsm.VerifyChecksum(key, val)
	if err != nil {
		return st, err
	}
	for _, v := range [...]*chat.Seq{&st.seen, &st.low, &st.high, &st.first} {
		number, n := binary.Uvarint(body)
		if n <= 0 {
			return st, errRow
		}
		*v, body = chat.Seq(number), body[n:]
	}
	return st, nil
}

var errRow = chat.E("search", chat.Corrupt, "cannot read the search index: a row of the search index is malformed", nil)
