package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire/imports"
)

// KindImport is the kind of a conversation's [Import] row, which requires feature level 4, and of its [ImportRefs] rows.
const KindImport byte = 0x2e

// Import is the row of a conversation whose history comes from another chat system. It remains after the import, so that repeating
// the import changes nothing. [Conv.Importing] tells whether the import is still in progress. From feature level 5, it also outlasts the
// conversation, so that an importer does not create that again under another ID.
type Import struct {
	Source string   // the importer's identifier of the complete history
	Head   chat.Seq // the last imported entry

	// These fields require feature level 5.
	AsOfMS   int64    // see [imports.Batch]
	Extended chat.Seq // the entry after the first import; 0 until that is complete and has been extended
}

func (i *Import) walk(c *flat.Codec) {
	flat.Str8(c, &i.Source)
	flat.Uint(c, &i.Head)
	if c.More(i.AsOfMS != 0 || i.Extended != 0) {
		flat.Uint(c, &i.AsOfMS)
		flat.Uint(c, &i.Extended)
	}
}

// Late reports whether an imported entry was added to the completed import. Such a message never counts as unread, and neither do its mentions.
func (i *Import) Late(seq chat.Seq) bool { return i.Extended != 0 && seq >= i.Extended }

// ReadImport reads a conversation's [Import] row. It returns the zero value if there is none.
func ReadImport(r fsm.Reader, p *Prefix) (row Import, err error) {
	_, err = Get(r, p.Numbered(KindImport), &row)
	return row, err
}

// ImportRefs holds [imports.Entry.Ref] for the consecutive entries of one batch. Its key ends with the last of them. It requires feature level 5.
type ImportRefs []uint64

func (r *ImportRefs) walk(c *flat.Codec) { flat.Uints(c, r, imports.EntriesMax) }

// ScanImportRefs calls fn for the [ImportRefs] rows that end at or after the entry `from`. The rules of [Scan] apply.
func ScanImportRefs(r fsm.Reader, p *Prefix, from chat.Seq, fn func(first chat.Seq, refs ImportRefs) bool) error {
	return Scan(r, p.Numbered(KindImport, from), p.Numbered(KindImport+1), func(key []byte, refs ImportRefs) bool {
		return fn(LastSeq(key)+1-chat.Seq(len(refs)), refs)
	})
}

// Imported reports whether an import wrote the entry.
func (v *Entry[T]) Imported() bool { return string(v.Device) == string(chat.ImportDevice) }

// OnlyPreview reports whether the entry seq is an edit that changed the link preview of its message, and not the text.
func OnlyPreview(r fsm.Reader, p *Prefix, seq chat.Seq) (bool, error) {
	e, err := ReadEntry(r, p, seq)
	if err != nil || e.Type != chat.Edit || StructureOf(&e.View).Preview == nil {
		return false, err
	}
	text, previous := string(e.Text), e.Target
	note, err := ReadNote(r, p, e.Target)
	if err != nil {
		return false, err
	}
	if at := slices.Index(note.Edits, seq); at > 0 {
		previous = note.Edits[at-1]
	}
	e, err = ReadEntry(r, p, previous)
	return string(e.Text) == text, err
}
