package rows

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/flat"
)

// Reaction is a user's reaction, and the entry that added it.
type Reaction struct {
	Seq  chat.Seq
	Text string
}

func (r *Reaction) walk(c *flat.Codec) {
	flat.Uint(c, &r.Seq)
	flat.Str8(c, &r.Text)
}

// Reactions is the row of one user's reactions to a message. A user without reactions has no row.
type Reactions struct {
	// Latest is what the user's latest entry added. Its Text is empty if that entry only removed a reaction. Clients of version 0.4.0 and
	// earlier derive the same value from live entries, and show it as the user's only reaction.
	Latest Reaction
	Others []Reaction // oldest first; feature level 5
}

func (r *Reactions) walk(c *flat.Codec) {
	r.Latest.walk(c)
	if c.More(len(r.Others) > 0) {
		for i := range flat.List(c, &r.Others, chat.OwnReactionsMax) {
			r.Others[i].walk(c)
		}
	}
}

// All returns the user's reactions, oldest first.
func (r *Reactions) All() []Reaction {
	all := slices.Clone(r.Others)
	if r.Latest.Text != "" {
		all = append(all, r.Latest)
	}
	return all
}

// Apply records the entry seq, which removes one reaction and then adds one. Either may be empty.
func (r *Reactions) Apply(seq chat.Seq, removed, added string) {
	others := r.All()
	if i := slices.IndexFunc(others, func(old Reaction) bool { return old.Text == removed }); i >= 0 {
		others = slices.Concat(others[:i], others[i+1:])
	}
	r.Latest, r.Others = Reaction{seq, added}, others
}
