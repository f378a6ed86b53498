package user

import (
	"math"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
)

// SetActive disables or enables an account as an [Order] says, and makes it if there is none. Orders may arrive twice and
// in any order: one that is older than the last is refused with conflict. It enables only an account that an order has
// disabled, since providers repeat that somebody is active with every change.
type SetActive struct {
	User   chat.UserID
	Active bool
	Stamp  uint64
}

// Walk implements [fsm.Walker].
func (c *SetActive) Walk(f *fsm.Codec) {
	fsm.Text(f, 1, &c.User)
	fsm.Bool(f, 2, &c.Active)
	fsm.Uint(f, 3, &c.Stamp, math.MaxInt64)
}

// Tag implements [fsm.Command].
func (SetActive) Tag() fsm.Tag { return fsm.TagSetActive }

// AppendBody implements [fsm.Command].
func (c SetActive) AppendBody(b []byte) []byte { return fsm.Write(b, c) }

func (c SetActive) user() chat.UserID { return c.User }

// kindLastOrder is the kind of the row with a [lastOrder].
const kindLastOrder byte = 0x16

// lastOrder is what an account remembers of its orders.
type lastOrder struct {
	stamp    uint64
	disabled bool // by an order, and not by an administrator before or after that
}

// Walk implements [fsm.Walker].
func (o *lastOrder) Walk(f *fsm.Codec) {
	fsm.Uint(f, 1, &o.stamp, math.MaxInt64)
	fsm.Bool(f, 2, &o.disabled)
}

// overruleOrder keeps later orders from undoing what an administrator has decided.
func (in *change) overruleOrder() error {
	key := in.key(kindLastOrder, "")
	last, _, err := find[lastOrder](in.W, key)
	if err != nil || !last.disabled {
		return err
	}
	last.disabled = false
	return set(in.W, key, fsm.Write(nil, last))
}

func (in *change) setActive(c SetActive) (fsm.Result, error) {
	key := in.key(kindLastOrder, "")
	last, _, err := find[lastOrder](in.W, key)
	switch {
	case err != nil:
		return fsm.Result{}, err
	case in.Flags&Bot != 0:
		return fsm.Refuse(chat.Forbidden, "this name belongs to a bot"), nil
	case c.Stamp < last.stamp:
		return fsm.Refuse(chat.Conflict, "a more recent provisioning update has already been applied to this account"), nil
	case c.Active && last.disabled:
		in.Flags, last.disabled = in.Flags&^Disabled, false
	case !c.Active && in.Flags&Disabled == 0:
		in.Flags, last.disabled = in.Flags|Disabled, true
		if err := in.endSessions(""); err != nil {
			return fsm.Result{}, err
		}
	}
	last.stamp = c.Stamp
	if err := set(in.W, key, fsm.Write(nil, last)); err != nil {
		return fsm.Result{}, err
	}
	return in.keep()
}
