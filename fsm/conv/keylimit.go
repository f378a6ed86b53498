package conv

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// Every device reads all key statements (the entries that publish encryption keys) of a conversation, so their total size must
// be limited. Each member has a separate limit, because with a shared limit one member could use up the allowance of the
// others. See ADR 0079.

// Rate limits for creating encryption keys. Each new key adds to the member's leaky bucket ([rows.KeyDebt]), and each limit is
// the longest time that the bucket may still need to drain when the member creates another key. Admins have a higher limit than
// writers, because admins add members. Admins must also still be able to create a key after a writer who repeatedly publishes
// unusable keys has reached the writers' limit.
const (
	writerKeyDebtMS = 2000 * rows.KeyDebtPerKiBMS
	adminKeyDebtMS  = 16_000 * rows.KeyDebtPerKiBMS
)

// followsRemoval reports whether the only purpose of a new encryption key is to exclude members who are removed by this command
// or have left since the previous key. Such keys need no rate limit: there is at most one of them per removal, and adding the
// member in the first place required a key that was rate-limited.
func (c *Key) followsRemoval(keys rows.Keyring) bool {
	return (keys.Closed || len(c.Changes) > 0) && !slices.ContainsFunc(c.Changes, func(ch chat.Change) bool { return ch.Role != chat.NoRole })
}

// limitKeys rejects a new key if the member has exceeded a rate limit, unless the key is needed to exclude a removed
// member.
func (a *action) limitKeys(c *Key) (fsm.Result, error) {
	if c.followsRemoval(a.h.Keys) {
		return fsm.Result{}, nil
	}
	var debt rows.KeyDebt
	if _, err := rows.Get(a.m.tx.W, rows.KeyDebtKey(&a.h.Prefix, a.user), &debt); err != nil {
		return fsm.Result{}, err
	}
	allowed := writerKeyDebtMS
	if a.may(rows.ExceedLimits) {
		allowed = adminKeyDebtMS
	}
	if wait := debt.UntilMS - a.m.stamp(a.h) - allowed; wait > 0 { // the debt is derived from entry timestamps
		return fsm.RefuseFor(wait, "you have changed this encrypted conversation too often: wait, or let another member send a message first"), nil
	}
	wait, err := a.m.waitForKey(a.h, minuteMS, keysPerMinute, func(e *rows.KeyEvent) bool { return e.Purpose != 0 && e.Sender == a.user })
	if err != nil || wait > 0 {
		return fsm.RefuseFor(wait, "you can change an encrypted conversation at most 10 times per minute"), err
	}
	return fsm.Result{}, nil
}

// chargeKey counts the size of a key statement (an entry that publishes an encryption key) against its sender's rate limit,
// [rows.KeyDebt].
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
