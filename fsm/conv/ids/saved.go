package ids

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// savedID looks up a client ID in the stored rows, first in the ID's separate row and then in the ID blocks ([rows.IDBlock]).
// It returns the entry's sequence number, or 0 if the ID is not found.
func (g *Group) savedID(w fsm.Writer, m *Memory, id *chat.ClientID, sender []byte) (chat.Seq, error) {
	g.key = rows.IDKey(g.key[:0], &m.Prefix, id, sender)
	var seq chat.Seq
	switch ok, err := rows.Get(w, g.key, (*rows.Number)(&seq)); {
	case err != nil:
		return 0, err
	case !ok:
		return m.blockID(w, id, sender)
	case seq > m.Seq || seq < m.KeptSeq:
		return 0, invariant.Broken("a client ID row refers to an entry that does not exist or no longer stores its client ID",
			"conv", m.ConvID, "seq", seq, "head", m.Seq, "kept", m.KeptSeq)
	}
	return seq, nil
}

func (g *Group) put(w fsm.Writer, key []byte, row rows.Row) error {
	g.key, g.val = key, fsm.AppendChecksum(key, rows.Append(g.val[:0], row))
	return w.Set(key, g.val)
}

// blockID searches the ID blocks for a client ID that has no row of its own. It returns the entry's sequence number, or 0 if
// the ID is not found.
func (m *Memory) blockID(w fsm.Writer, id *chat.ClientID, sender []byte) (chat.Seq, error) {
	ms, ok := id.TimeMS()
	if !ok {
		return 0, nil
	}
	suffix := rows.SuffixOf(id)
	var found []chat.Seq // candidates with a matching suffix; usually none, and at most one is a real match
	left := 2 * rows.SpanBlocks
	lower, upper := m.Prefix.IDBlockKey(nil, ms, 0), m.Prefix.Key(nil, rows.KindIDBlock+1)
	err := rows.Scan(w, lower, upper, func(k []byte, b rows.IDBlock) bool {
		for i := range b.Suffixes {
			if b.Suffixes[i] == suffix && b.Alone>>i&1 == 0 {
				found = append(found, rows.LastSeq(k)-rows.CheckpointEvery+1+chat.Seq(i))
			}
		}
		left--
		return left > 0
	})
	if err != nil {
		return 0, err
	}
	for _, seq := range found {
		e, err := rows.ReadEntry(w, &m.Prefix, seq)
		if err != nil {
			return 0, err
		}
		if e.ClientID == *id && string(e.Sender) == string(sender) {
			return seq, nil
		}
	}
	return 0, nil
}

// saveIDs writes one row (a [rows.IDBlock]) with the client IDs of the entries since the last checkpoint, up to and including
// seq. It takes the IDs from memory. It also writes a separate row for each ID that a lookup by timestamp would not find in the
// block.
func (g *Group) saveIDs(w fsm.Writer, m *Memory, seq chat.Seq, timeMS int64) (err error) {
	var b rows.IDBlock
	m.window.newest(func(r rows.RecentID) bool {
		if r.Seq+rows.CheckpointEvery <= seq {
			return false
		}
		if b.Add(r.Seq, &r.ID, &m.Spans, timeMS) {
			err = g.put(w, rows.IDKey(g.key[:0], &m.Prefix, &r.ID, r.Sender), (*rows.Number)(&r.Seq))
		}
		return err == nil
	})
	if err != nil {
		return err
	}
	return g.put(w, m.Prefix.IDBlockKey(g.key[:0], timeMS, seq), &b)
}

// forgetBlocksMax limits how many expired blocks of client IDs ([rows.IDBlock]) are deleted when a [rows.Checkpoint] is
// written. Each checkpoint adds one block, so deleting two blocks per checkpoint eventually clears any backlog.
const forgetBlocksMax = 2

// oldBlock is a block of client IDs ([rows.IDBlock]) that is too old to be needed for deduplication.
type oldBlock struct {
	end    chat.Seq
	timeMS int64
	ids    []rows.RecentID
}

// forgetIDs deletes the blocks of client IDs ([rows.IDBlock]) whose entries are all older than the deduplication window at the
// time `now`. It reads entries only if a block may have expired.
func (m *Memory) forgetIDs(tx *fsm.Tx, now int64) error {
	if m.KeptTime >= now-KeepMS || tx.Future(now) {
		return nil
	}
	blocks, keptTime, err := m.oldBlocks(tx, now)
	if err != nil {
		return err
	}
	for i := range blocks {
		if err := m.forget(tx.W, &blocks[i]); err != nil {
			return err
		}
		m.KeptSeq = blocks[i].end + 1
	}
	m.KeptTime = keptTime
	return nil
}

// oldBlocks returns the next blocks of client IDs ([rows.IDBlock]) that are too old to be needed for deduplication. It also
// returns a lower bound for the time of the last entry in the first block that is kept.
func (m *Memory) oldBlocks(tx *fsm.Tx, now int64) (blocks []oldBlock, keptTime int64, err error) {
	saved := m.Seq - m.Seq%rows.CheckpointEvery // later IDs have not been saved yet
	seq, keptTime := m.KeptSeq, m.KeptTime
	var ids []rows.RecentID
	err = rows.ScanEntries(tx.W, &m.Prefix, seq, saved, false, func(v *rows.Stored) (bool, error) {
		if v.Seq != seq {
			return false, invariant.Broken("an entry is missing from the conversation's sequence", "conv", m.ConvID, "seq", seq)
		}
		keptTime = v.TimeMS
		if len(blocks) == forgetBlocksMax || v.TimeMS >= now-KeepMS || tx.Level >= fsm.Level5 && predates(v) {
			return false, nil
		}
		if !v.ClientID.IsZero() {
			ids = append(ids, v.ID())
		}
		if seq%rows.CheckpointEvery == 0 {
			blocks = append(blocks, oldBlock{seq, v.TimeMS, ids})
			ids = nil
		}
		seq++
		return true, nil
	})
	return blocks, keptTime, err
}

// forget deletes a block of client IDs ([rows.IDBlock]), and any separate rows that those IDs have. In data written before ID
// blocks existed, every ID has a separate row.
func (m *Memory) forget(w fsm.Writer, old *oldBlock) error {
	key := m.Prefix.IDBlockKey(nil, old.timeMS, old.end)
	b := rows.IDBlock{Alone: 1<<rows.CheckpointEvery - 1}
	ok, err := rows.Get(w, key, &b)
	if ok {
		err = w.Delete(key)
	}
	if err != nil {
		return err
	}
	for i := range old.ids {
		if r := &old.ids[i]; b.Alone>>rows.PlaceInBlock(r.Seq)&1 != 0 {
			if err := w.Delete(rows.IDKey(nil, &m.Prefix, &r.ID, r.Sender)); err != nil {
				return err
			}
		}
	}
	return nil
}
