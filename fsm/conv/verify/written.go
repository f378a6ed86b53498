package verify

import (
	"bytes"
	"cmp"

	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// written verifies the rows that date entries with future timestamps, and finds the latest entry that they cover.
func (v *verifier) written() error {
	var broken error
	err := rows.Scan(v.r, v.prefix.Numbered(rows.KindWritten), v.prefix.Numbered(rows.KindWritten+1), func(key []byte, at rows.Number) bool {
		v.dated = rows.LastSeq(key[:len(key)-8])
		if v.dated > v.end.Seq || int64(at) >= v.end.TimeMS || !bytes.Equal(key, rows.WrittenKey(&v.prefix, v.dated, int64(at))) {
			broken = v.broken("the recorded write time of an entry does not match the entries", "seq", v.dated)
		}
		return broken == nil
	})
	return cmp.Or(err, broken)
}
