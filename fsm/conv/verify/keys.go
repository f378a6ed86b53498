package verify

import (
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
)

// followKeys replays an entry's effect on the conversation's current encryption key and on the rate limits for new keys. It
// verifies that an encrypted message uses the key that was current when it was sent.
func (v *verifier) followKeys(e *rows.Stored) error {
	if event := rows.KeyEventOf(v.row.ID, &e.View); event != nil {
		v.want[string(v.prefix.Numbered(rows.KindKeyEvent, e.Seq))] = event
		v.keys.Follow(e.Seq, e.Type)
	}
	if e.Type == chat.Key && chat.IsPrivate(v.row.ID) {
		key := string(rows.KeyDebtKey(&v.prefix, chat.UserID(e.Sender)))
		debt, ok := v.want[key].(*rows.KeyDebt)
		if !ok {
			debt = new(rows.KeyDebt)
			v.want[key] = debt
		}
		debt.Charge(&e.View)
	}
	isText := e.Type == chat.Message || e.Type == chat.Edit && !e.Alters()
	if isText && chat.IsPrivate(v.row.ID) && !e.Erased() && (v.keys.Closed || chat.SealedUnder(e.Text) != v.keys.Newest) {
		return v.broken("an encrypted message does not use the latest key, or uses a key from before a member left", "seq", e.Seq)
	}
	return nil
}

// checkKeys verifies the stored state of the conversation's encryption keys. Wrapped keys cannot be derived from the entries,
// so it only checks that they can be decoded.
func (v *verifier) checkKeys() error {
	if v.keys != v.row.Keys {
		return v.broken("the conversation's stored key state does not match its entries", "got", v.row.Keys, "want", v.keys)
	}
	return rows.Each(v.r, &v.prefix, rows.KindBox, func([]byte, rows.Box) bool { return true })
}
