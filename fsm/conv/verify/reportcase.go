package verify

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// checkCases verifies that the rows of the report queue are consistent with each other, and that they refer only to existing entries.
// They cannot be derived from the entries, because reports can be deleted and resolutions append no entry.
func (v *verifier) checkCases() error {
	open := make(map[string]rows.Number) // the expected index of open cases
	var broken error
	err := rows.Scan(v.r, v.prefix.Key(nil, rows.KindCase), v.prefix.Key(nil, rows.KindCase+1), func(key []byte, c rows.Case) bool {
		id, resolved := rows.LastSeq(key), c.Resolution.By != ""
		misplaced := slices.ContainsFunc(c.Reports, func(r rows.CaseReport) bool { return r.Seq < id || r.Seq > v.at.Seq })
		if misplaced || len(c.Reports) == 0 || !bytes.Equal(key, rows.CaseKey(&v.prefix, resolved, id)) {
			broken = v.broken("a case of the report queue is inconsistent", "id", id)
		}
		if !resolved {
			open[string(rows.OpenCaseKey(&v.prefix, c.Conv, c.Seq))] = rows.Number(id)
		}
		return broken == nil
	})
	if err := cmp.Or(err, broken); err != nil {
		return err
	}
	indexed := 0
	err = rows.Scan(v.r, v.prefix.Key(nil, rows.KindOpenCase), v.prefix.Key(nil, rows.KindOpenCase+1), func(key []byte, id rows.Number) bool {
		indexed++
		if open[string(key)] != id {
			indexed = -1
		}
		return indexed > 0
	})
	if err == nil && indexed != len(open) {
		err = v.broken("the index of open cases does not match the report queue")
	}
	return err
}
