package verify

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// followImport records the end of the imported entries with which a conversation begins.
func (v *verifier) followImport(e *rows.Stored) {
	if e.Seq == v.imported+1 && string(e.Device) == string(chat.ImportDevice) {
		v.imported++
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
