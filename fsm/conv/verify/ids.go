package verify

import (
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/merkle"
)

// verifyBlock is the expected content of a block of client IDs ([rows.IDBlock]), together with the value that [rows.Spans] had
// before the block was written.
type verifyBlock struct {
	end    chat.Seq
	timeMS int64
	ids    []rows.RecentID
	spans  rows.Spans
}

// checkpoint verifies an entry's checkpoint against the Merkle nodes that the entry completed and the client IDs seen
// so far.
func (v *verifier) checkpoint(e *rows.Stored, nodes []merkle.Hash) error {
	cp, err := e.Checkpoint()
	if e.Seq >= v.end.KeptSeq {
		v.blocks = append(v.blocks, verifyBlock{end: e.Seq, timeMS: e.TimeMS, spans: v.spans})
	}
	if e.Form != rows.FormSpanless {
		v.spans.End(e.Seq, e.TimeMS)
	}
	switch peaks := v.tree.Peaks(); {
	case err != nil:
		return err
	case !slices.Equal(nodes, cp.Nodes) || !slices.Equal(peaks[:len(peaks)-1], cp.Peaks):
		return v.broken("the Merkle nodes in a checkpoint do not match the entries", "seq", e.Seq)
	case cp.IDTimeMax != v.idTime:
		return v.broken("the latest client ID time in a checkpoint does not match the entries", "seq", e.Seq, "got", cp.IDTimeMax, "want", v.idTime)
	case e.Form != rows.FormSpanless && cp.Spans != v.spans:
		return v.broken("the client ID time spans in a checkpoint do not match the entries", "seq", e.Seq)
	}
	return nil
}

// block verifies that each client ID in a [rows.IDBlock] can be looked up, and counts the rows that store those IDs.
func (v *verifier) block(want *verifyBlock) error {
	var b rows.IDBlock
	ok, err := rows.Get(v.r, v.prefix.IDBlockKey(nil, want.timeMS, want.end), &b)
	if err != nil {
		return err
	}
	if ok {
		v.idRows++
	}
	for i := range want.ids {
		id := &want.ids[i]
		alone := !ok || b.Alone>>rows.PlaceInBlock(id.Seq)&1 != 0
		switch {
		case ok && alone == want.spans.Has(&id.ID, want.timeMS):
			return v.broken("a client ID is not indexed where a lookup would search for it", "seq", id.Seq)
		case alone:
			if err := v.ownRow(id); err != nil {
				return err
			}
		case b.Suffixes[rows.PlaceInBlock(id.Seq)] != rows.SuffixOf(&id.ID):
			return v.broken("a block of client IDs does not match its entries", "seq", id.Seq)
		}
	}
	return nil
}

// ownRow verifies the row of a client ID that is stored separately because a lookup would not find it in a [rows.IDBlock].
func (v *verifier) ownRow(want *rows.RecentID) error {
	var seq rows.Number
	_, err := rows.Get(v.r, rows.IDKey(nil, &v.prefix, &want.ID, want.Sender), &seq)
	if err == nil && chat.Seq(seq) != want.Seq {
		return v.broken("a client ID row is missing or refers to the wrong entry", "seq", want.Seq, "got", seq)
	}
	v.idRows++
	return err
}

func (v *verifier) checkIDRows() error {
	count := 0
	err := cmp.Or(
		rows.Each(v.r, &v.prefix, rows.KindID, func([]byte, rows.Number) bool { count++; return true }),
		rows.Each(v.r, &v.prefix, rows.KindIDBlock, func([]byte, rows.IDBlock) bool { count++; return true }),
	)
	if err == nil && count != v.idRows {
		return v.broken("the number of client ID rows differs from the number expected for the unexpired client IDs", "rows", count, "want", v.idRows)
	}
	return err
}

// refusals loads and counts the stored records of rejected commands, so that the verifier can later check that no rejected
// command appears as an entry.
func (v *verifier) refusals() error {
	count := 0
	v.refused = map[rows.RecentID]bool{}
	err := rows.Each(v.r, &v.prefix, rows.KindRefused, func(user []byte, list rows.Refusals) bool {
		count++
		for _, r := range list {
			v.refused[rows.RecentID{ID: r.ID, Sender: chat.UserID(user)}] = true
		}
		return true
	})
	if err == nil && count != v.row.Refusers {
		return v.broken("the number of users with stored rejections does not match the stored count", "rows", count, "want", v.row.Refusers)
	}
	return err
}
