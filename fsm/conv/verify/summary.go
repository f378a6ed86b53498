package verify

import (
	"bytes"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/invariant"
)

// followSummary verifies the conversation's [rows.Summary] row when the replay reaches the entry that the summary refers to.
func (v *verifier) followSummary(e *rows.Stored) error {
	switch e.Seq {
	case 1:
		v.idState = rows.IDState{KeptSeq: 1, KeptTime: e.TimeMS}
	case v.summary.Seq - v.summary.Seq%rows.CheckpointEvery:
		cp, err := e.Checkpoint()
		if err != nil {
			return err
		}
		v.idState = cp.IDState
	}
	if e.Seq != v.summary.Seq {
		return nil
	}
	v.idState.IDTimeMax = v.idTime
	tail := rows.Tail{HeadInfo: v.at, Tree: v.tree, IDState: v.idState}
	if e.Form == rows.FormPlain {
		tail.Seed = v.seed
	}
	want := rows.Summarize(&v.row, &tail, v.summary.Conv.Abridged)
	if !bytes.Equal(rows.Append(nil, &v.summary), rows.Append(nil, &want)) {
		return v.broken("the summary row does not match the conversation's entries", "seq", e.Seq)
	}
	v.summarized = true
	return nil
}

// countSummaries returns an error if the Raft group has summary rows that were not verified against any entry.
func countSummaries(r fsm.Reader, group uint32, compared int) error {
	lower, upper := fsm.AppendPrefix(nil, group, fsm.AreaSummary), fsm.AppendPrefix(nil, group, fsm.AreaSummary+1)
	extra := -compared
	err := rows.Scan(r, lower, upper, func([]byte, rows.Summary) bool { extra++; return true })
	if err == nil && extra != 0 {
		return invariant.Broken("some stored copies of conversation state (summary rows) do not match an entry of any conversation", "extra", extra)
	}
	return err
}
