package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// Disclose returns a proof that the sender of e wrote its text, for example for an abuse report. Anyone can verify
// the proof against the key logs (see [Client.KeyLog]). The proof reveals that message and its attachments, and
// nothing else. e must be an entry that this client has decrypted.
func (c *Client) Disclose(ctx context.Context, e *chat.Entry) (disclosed string, err error) {
	const op = "disclose"
	switch {
	case e.Opened == nil:
		return "", fault(op, chat.Invalid, "cannot disclose this entry: it is not an encrypted message that this client decrypted", nil)
	case e.Opened.Err != nil:
		return "", e.Opened.Err
	}
	r, err := c.room(ctx, op, e.Conv)
	if err != nil {
		return "", err
	}
	stored := *e
	stored.Body, stored.Opened = e.Opened.Stored, nil
	if err := (&reading{room: r, entries: []chat.Entry{stored}}).cover(ctx); err != nil {
		return "", err
	}
	err = r.locked(func() (err error) {
		r.keys.Unlock(r.log(r.user))
		if disclosed, err = r.keys.Disclose(&stored, r.log); err != nil {
			return fault(op, chat.Invalid, "cannot disclose this entry because this device cannot decrypt it", err)
		}
		return nil
	})
	return disclosed, err
}

// KeyLog returns the key and membership entries of a private conversation, or all entries of a user's key log (the
// signed record of the user's devices and keys). It does not validate them.
func (c *Client) KeyLog(ctx context.Context, conv chat.ConvID) ([]chat.Entry, error) {
	var log keyLog
	log.Conv = conv
	if err := c.readLogs(ctx, &log); err != nil {
		return nil, err
	}
	if log.absent {
		return nil, fault(opKeys, chat.NotFound, "", nil)
	}
	entries := make([]chat.Entry, len(log.entries))
	for i := range entries {
		entries[i] = log.entries[i].Entry
	}
	return entries, nil
}
