package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Every device reads all keys of a conversation, so each member has a limit of his own on what he adds to them. One for all
// would let a member use up the keys of the others: see ADR 0085.

// How far ahead a member's [rows.KeyDebt] may be when he makes a key. Admins add the members, and must outlast a writer who
// spoils key after key.
const (
	writerKeyDebtMS = 2000 * rows.KeyDebtPerKiBMS
	adminKeyDebtMS  = 16_000 * rows.KeyDebtPerKiBMS
)

// followsRemoval reports whether a key only shuts out who goes with it, or has gone since the last one. There is at most one
// such key for each removal, and each member has come by a key that was limited.
func (c *Key) followsRemoval(keys rows.Keyring) bool {
	return (keys.Closed || len(c.Changes) > 0) && !slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return ch.Role != chat.NoRole })
}

// limitKeys refuses a key of a member who has made too many, unless a removal needs it.
func (a *action) limitKeys(c *Key) (fsm.Result, error) {
	if c.followsRemoval(a.h.Keys) {
		return fsm.Result{}, nil
	}
	var debt rows.KeyDebt
	if _, err := rows.Get(a.m.tx.W, rows.KeyDebtKey(&a.h.Prefix, a.user), &debt); err != nil {
		return fsm.Result{}, err
	}
	allowed := writerKeyDebtMS
	if a.role >= chat.Admin {
		allowed = adminKeyDebtMS
	}
	if wait := debt.UntilMS - a.m.now(a.h) - allowed; wait > 0 {
		return fsm.RefuseFor(wait, "you have changed this private conversation too often: wait, or let another member send a message first"), nil
	}
	wait, err := a.m.waitForKey(a.h, minuteMS, keysPerMinute, func(e *rows.KeyEvent) bool { return e.Purpose != 0 && e.Sender == a.user })
	if err != nil || wait > 0 {
		return fsm.RefuseFor(wait, "you can change a private conversation at most 10 times per minute"), err
	}
	return fsm.Result{}, nil
}

// chargeKey adds the entry of a key to the debt of its maker.
func (m *Machine) chargeKey(h *hot, e *rows.View) error {
	if e.Type != chat.Key || !chat.IsPrivate(h.ID) {
		return nil
	}
	var debt rows.KeyDebt
	key := rows.KeyDebtKey(&h.Prefix, chat.UserID(e.Sender))
	if _, err := rows.Get(m.tx.W, key, &debt); err != nil {
		return err
	}
	debt.Charge(e)
	return m.put(key, &debt)
}
