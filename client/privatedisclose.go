package client

import (
	"context"

	"github.com/chatnode/chatnode/chat"
)

// Disclose gives the proof that the sender of an entry has written its text, which anybody can check against the logs of keys. It
// opens that text and its files, and nothing else. The entry is one that this client has opened.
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

// KeyLog reads the entries that have made keys or changed members, unchecked: those of a private conversation, or all of the log of
// a user's keys.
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
