package reads

import (
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
)

// errNotesTooLarge means that a page must be shorter, because the reactions to its messages exceed notesTextMax.
var errNotesTooLarge = errors.New("the reactions do not fit into the page")

// reactionBytes returns how much of notesTextMax the reactions to one message may use. The page limits already allow for 20 short
// reactions. Each text counts twice, because it may also be the reader's own.
func reactionBytes(list []chat.Reaction) int {
	const overhead = 5 // two lengths and a count
	size := -rows.Level4ReactionKindsMax * rows.Level2ReactionBytesMax
	for _, r := range list {
		size += 2*len(r.Text) + overhead
	}
	return max(size, 0)
}

func usesLevel5(n chat.Note) bool { return len(n.OwnOthers) > 0 || usesLevel8(n) }

// walkOwnOthers encodes or decodes an optional trailer of a page. It requires feature level 5, so older nodes never receive it.
func walkOwnOthers(c *flat.Codec, notes []chat.Note) {
	if c.More(slices.ContainsFunc(notes, usesLevel5)) {
		for i := range notes {
			flat.Str8s(c, &notes[i].OwnOthers, chat.OwnReactionsMax)
		}
	}
}
