package verify

import (
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// followImport records the last imported entry.
func (v *verifier) followImport(e *rows.Stored) {
	if e.Imported() {
		v.imported = e.Seq
	}
}

// checkImport verifies that the import row exists exactly if there are imported entries, and that it counts them.
func (v *verifier) checkImport() error {
	var row rows.Import
	ok, err := rows.Get(v.r, v.prefix.Numbered(rows.KindImport), &row)
	if err == nil && (ok != (v.imported > 0) || row.Head != v.imported || v.row.Importing && !ok) {
		return v.broken("the import row does not match the conversation's imported entries", "row", row.Head, "entries", v.imported)
	}
	return err
}
