package user

import (
	"math"

	"github.com/chatnode/chatnode/fsm"
)

// RingDue is a [Due] for the message of a call that rings for one user. It stores the same record, and tells the leader not to delay the
// notification. A later leader finds only the record, and applies the usual delays.
type RingDue News

// Tag implements [fsm.Command].
func (RingDue) Tag() fsm.Tag { return fsm.TagRingDue }

// AppendBody implements [fsm.Command].
func (c RingDue) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

// Walk implements [fsm.Walker].
func (c *RingDue) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Text(f, 2, &c.Conv)
	fsm.Uint(f, 3, &c.No, math.MaxInt64)
}

func ringDue(tx *fsm.Tx, c RingDue) (fsm.Result, error) {
	result, err := noteAll(tx, []News{News(c)}, false)
	if sink, ok := tx.Sink.(fsm.DueSink); ok && err == nil {
		sink.RingDue(c.User, c.Conv)
	}
	return result, err
}
