package verify

import (
	"cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// followImport records the last imported entry, and the imported messages that do not count as unread.
func (v *verifier) followImport(e *rows.Stored) {
	if !e.Imported() {
		return
	}
	v.imported = e.Seq
	if e.Type == chat.Message && v.progress.Late(e.Seq) && !v.row.Deleted {
		v.deleted, v.annotated.Deleted = append(v.deleted, e.Seq), e.Seq
	}
}

// checkImport verifies that the import row names the last imported entry, and that no entry has two references.
func (v *verifier) checkImport() error {
	if row := v.progress; row.Head != v.imported || row.Extended > row.Head+1 || v.row.Importing && (row.Head == 0 || row.Extended != 0) {
		return v.broken("the import row does not match the conversation's imported entries", "row", row.Head, "entries", v.imported)
	}
	var last chat.Seq
	var wrong error
	err := rows.ScanImportRefs(v.r, &v.prefix, 0, func(first chat.Seq, refs rows.ImportRefs) bool {
		overlaps := first <= last
		last = first + chat.Seq(len(refs)) - 1
		if overlaps || first > last || last > v.imported {
			wrong = v.broken("the references of an import batch do not match the imported entries", "seq", last)
		}
		return wrong == nil
	})
	return cmp.Or(err, wrong)
}
