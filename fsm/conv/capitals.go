package conv

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// Capitalized wraps a command whose client ID was written with uppercase letters, so that the entry preserves that
// spelling.
type Capitalized struct {
	Conv     chat.ConvID
	Capitals chat.Capitals
	Command  []byte // the encoded command, which must be for the same conversation
}

// Tag implements [fsm.Command].
func (c Capitalized) Tag() fsm.Tag { return fsm.TagCapitals.At(fsm.Needs(c.Command)) }

func isCapitalized(tag fsm.Tag) bool { return tag.Base() == fsm.TagCapitals }

// AppendBody implements [fsm.Command].
func (c Capitalized) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *Capitalized) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.Conv)
	fsm.Uint(f, 2, &c.Capitals, math.MaxUint32)
	fsm.Bytes(f, 3, &c.Command)
}

// Unwrap returns the command inside the wrappers [WithRights] and [Capitalized]. It returns any other command unchanged.
func Unwrap(cmd []byte) []byte {
	if tag, body, _ := fsm.Split(cmd); isWithRights(tag) {
		if c, err := readWithRights(tag, body); err == nil {
			cmd = c.Command
		}
	}
	return unwrapCapitalized(cmd)
}

func unwrapCapitalized(cmd []byte) []byte {
	if tag, body, _ := fsm.Split(cmd); isCapitalized(tag) {
		if c, err := readCapitalized(tag, body); err == nil {
			return c.Command
		}
	}
	return cmd
}

// readCapitalized decodes a [Capitalized] and validates the wrapped command.
func readCapitalized(outer fsm.Tag, body []byte) (Capitalized, error) {
	c, err := fsm.Read[Capitalized](body)
	if err != nil {
		return c, err
	}
	tag, inner, _ := fsm.Split(c.Command)
	key, keyed, _ := fsm.KeyOf(c.Command)
	if !keyed || key != string(c.Conv) || isCapitalized(tag) || isWithRights(tag) || c.Tag() != outer {
		return c, chat.E("decode", chat.Invalid, "the command inside a Capitalized command is malformed, unsupported, or for another conversation", nil)
	}
	return c, Check(tag, inner)
}

func (m *Machine) applyCapitalized(outer fsm.Tag, body []byte) (fsm.Result, error) {
	c, err := readCapitalized(outer, body)
	if err != nil {
		return fsm.Result{}, err
	}
	m.capitals = c.Capitals
	defer func() { m.capitals = 0 }()
	tag, inner, _ := fsm.Split(c.Command)
	return m.Apply(m.tx, tag, inner)
}
