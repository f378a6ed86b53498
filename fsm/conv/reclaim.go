package conv

import (
	"bytes"
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/changes"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Reclaim frees disk space by deleting the next entries and client IDs of a deleted conversation (ADR 0115). It deletes nothing until
// [Trim] has finished with the conversation and the change stream can no longer deliver the entries.
type Reclaim struct{ Conv chat.ConvID }

// reclaimMax is the maximum number of rows that one [Reclaim] deletes.
const reclaimMax = 1024

// Tag implements [fsm.Command].
func (Reclaim) Tag() fsm.Tag { return fsm.TagReclaim }

// AppendBody implements [fsm.Command].
func (c Reclaim) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Reclaim) Walk(f *fsm.Codec) { fsm.Text(f, 1, &c.Conv) }

// reclaim applies [Reclaim].
func (m *Machine) reclaim(c *Reclaim) (res fsm.Result, err error) {
	h, err := m.findAny([]byte(c.Conv))
	if err != nil || h == nil {
		return res, err
	}
	if err := m.queueReclaim(h); err != nil { // for a conversation that was deleted below feature level 5
		return res, err
	}
	job, due, err := ReclaimDue(m.tx.W, m.tx.Group, h.ID)
	if err != nil || !due {
		return res, err
	}
	end := h.Prefix.Key(nil, rows.KindIDBlock+1)
	keys, err := rows.Keys(m.tx.W, append(bytes.Clone(h.Prefix[:]), job.Next...), end, reclaimMax+1)
	for _, key := range keys[:min(len(keys), reclaimMax)] {
		if err == nil && rows.Reclaimable(key, h.Seq) {
			err = m.tx.W.Delete(key)
		}
	}
	if err != nil {
		return res, err
	}
	if len(keys) > reclaimMax {
		job.Next = string(keys[reclaimMax][rows.PrefixBytes:])
		return res, m.put(rows.ReclaimKey(m.tx.Group, h.ID), &job)
	}
	m.tx.Erase(h.Prefix.Key(nil, rows.KindEntry), end) // nothing else makes the store compact a range that is never written again
	return res, m.tx.W.Delete(rows.ReclaimKey(m.tx.Group, h.ID))
}

// queueReclaim writes the conversation's [rows.Reclaim] row, if it needs one.
func (m *Machine) queueReclaim(h *hot) error {
	if m.tx.Level < fsm.Level5 {
		return nil
	}
	if needed, err := needsQueuing(m.tx.W, m.tx.Group, &h.Conv, h.Seq); err != nil || !needed {
		return err
	}
	if err := m.changeIndex.Flush(m.tx); err != nil {
		return err
	}
	end, err := changes.End(m.tx.W, m.tx.Group, h.Prefix.Slot())
	if err != nil {
		return err
	}
	return m.put(rows.ReclaimKey(m.tx.Group, h.ID), &rows.Reclaim{Offset: uint64(end)})
}

// needsQueuing reports whether a conversation is deleted and erased, has rows to reclaim, and has never been queued for that.
func needsQueuing(r fsm.Reader, group uint32, row *rows.Conv, head chat.Seq) (bool, error) {
	if !row.Deleted || head < rows.CheckpointEvery {
		return false, nil
	}
	for _, key := range [...][]byte{rows.DeletedKey(group, row.ID), rows.ReclaimKey(group, row.ID)} {
		if _, listed, err := r.Get(key); err != nil || listed {
			return false, err
		}
	}
	sparse, err := rows.Sparse(r, new(rows.PrefixOf(group, row.ID)))
	return !sparse && err == nil, err
}

// ReclaimDue reports whether a conversation is queued for [Reclaim], and the change index no longer refers to it.
func ReclaimDue(r fsm.Reader, group uint32, conv chat.ConvID) (job rows.Reclaim, due bool, err error) {
	if queued, err := rows.Get(r, rows.ReclaimKey(group, conv), &job); !queued {
		return job, false, err
	}
	p := rows.PrefixOf(group, conv)
	indexed, err := changes.HasBefore(r, group, p.Slot(), changes.Offset(job.Offset))
	return job, !indexed && err == nil, err
}

// Unqueued finds conversations that were deleted below feature level 5, and need a [Reclaim] command to enter the queue. It examines at
// most `most` conversations, starting at the key prefix `from`. The result `next` is the key prefix at which to resume, or nil at the
// end. A conversation that cannot be read is skipped, and the first such error is returned together with the results.
func Unqueued(r fsm.Reader, group uint32, from []byte, most int) (found []chat.ConvID, next []byte, err error) {
	deleted := map[*rows.Prefix]chat.Seq{}
	err = rows.ScanHeads(r, group, from, func(place []byte, h rows.Head) bool {
		if most == 0 {
			next = bytes.Clone(place)
		} else if h.Card.Kind == 0 {
			deleted[rows.PrefixAt(group, place)] = h.Newest.Seq
		}
		most--
		return next == nil
	})
	for p, head := range deleted {
		row, rowErr := rows.ConvAt(r, p)
		needed, queueErr := needsQueuing(r, group, &row, head)
		err = cmp.Or(err, rowErr, queueErr)
		if needed {
			found = append(found, row.ID)
		}
	}
	return found, next, err
}
