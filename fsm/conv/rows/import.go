package rows

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// KindImport is the kind of a conversation's [Import] row. It requires feature level 4.
const KindImport byte = 0x2e

// Import is the row of a conversation whose history comes from another chat system. It remains after the import, so that repeating
// the import changes nothing. [Conv.Importing] tells whether the import is still in progress.
type Import struct {
	Source string   // the importer's identifier of the complete history
	Head   chat.Seq // the last imported entry
}

func (i *Import) walk(c *flat.Codec) {
	flat.Str8(c, &i.Source)
	flat.Uint(c, &i.Head)
}
