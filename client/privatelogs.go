package client

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

const (
	opKeys        = "keys"
	logsPerRead   = 200
	logEntriesMax = 1 << 18 // maximum entries fetched from one log in one call
)

// keyEntry is a key or membership entry, together with the wrapped (encrypted) keys that the entry holds for the
// caller.
type keyEntry struct {
	chat.Entry
	boxes []chat.Box
}

// keyLog collects the newly fetched entries of one key log (a signed record of device, member and key changes).
type keyLog struct {
	wire.KeysOf // the field After advances as pages are read
	entries     []keyEntry
	head        chat.Seq
	absent      bool
}

// readLogs fetches all unread entries of the given key logs (the signed records of devices, members and keys).
func (c *Client) readLogs(ctx context.Context, logs ...*keyLog) error {
	for attempt := 0; len(logs) > 0; {
		some, req := logs[:min(len(logs), logsPerRead)], new(wire.KeysRequest)
		for _, l := range some {
			req.Of = append(req.Of, l.KeysOf)
		}
		r, err := c.do(ctx, req)
		if err != nil {
			return err
		}
		if len(r.Logs) != len(some) {
			return fault(opKeys, chat.Corrupt, "the server returned a different number of key logs than requested", nil)
		}
		logs = slices.Clone(logs[len(some):])
		moved := false
		for i, l := range some {
			was := l.After
			done, err := l.take(&r.Logs[i])
			if err != nil {
				return err
			}
			moved = moved || done || l.After > was
			if !done {
				logs = append(logs, l)
			}
		}
		if !moved {
			if attempt++; !c.pause(ctx, attempt) {
				return contextError(ctx, opKeys)
			}
		}
	}
	return nil
}

func (c *Client) pause(ctx context.Context, attempt int) bool {
	return mono.Sleep(ctx, jitter(c.cfg.BackoffMin, c.cfg.BackoffMax, attempt))
}

// take adds a page of entries, and reports whether it was the last page.
func (l *keyLog) take(page *wire.KeyLog) (done bool, err error) {
	switch {
	case page.Code == chat.NotFound:
		l.absent = true
		return true, nil
	case page.Code != chat.OK && retryable(page.Code):
		return false, nil
	case page.Code != chat.OK:
		return false, fault(opKeys, page.Code, "", nil)
	}
	boxes := make(map[chat.Seq][]chat.Box)
	for _, b := range page.Boxes {
		boxes[b.Seq] = append(boxes[b.Seq], chat.Box{For: b.For, Box: clone(b.Box)})
	}
	for _, e := range page.Entries {
		if e.Seq <= l.After || len(l.entries) == logEntriesMax {
			return false, fault(opKeys, chat.Corrupt, "the server returned a key log that is out of order or too long", nil)
		}
		l.After, l.entries = e.Seq, append(l.entries, keyEntry{e, boxes[e.Seq]})
	}
	l.head = page.Head
	return !page.More, nil
}

// readUsers fetches the new entries of the given users' key logs (the signed records of their devices and keys).
func (k *keyring) readUsers(ctx context.Context, users ...chat.UserID) error {
	users = slices.Compact(slices.Sorted(slices.Values(users)))
	logs := make([]*keyLog, len(users))
	k.mu.Lock()
	for i, user := range users {
		logs[i] = &keyLog{KeysOf: wire.KeysOf{Conv: chat.KeyLogID(user), After: k.log(user).Seen()}}
	}
	k.mu.Unlock()
	if err := k.c.readLogs(ctx, logs...); err != nil {
		return err
	}
	return k.locked(func() error {
		grown := false
		for i, user := range users {
			l := k.log(user)
			seen := l.Seen()
			for _, e := range logs[i].entries {
				if e.Seq > l.Seen() { // a concurrent call may have added the entry already
					k.skipped(logs[i].Conv, e.Seq, l.Add(&e.Entry, e.boxes))
				}
			}
			grown = k.witness(logs[i].Conv, l.Number(), l.StateAt) || grown
			if k.spoilt == nil && user == k.user && (l.Seen() > seen || k.device == nil) {
				if err := k.chooseDevice(); err != nil {
					return err
				}
			}
		}
		return k.saveKnown(grown)
	})
}

func (k *keyring) skipped(conv chat.ConvID, seq chat.Seq, why error) {
	if why != nil {
		k.c.log.Warn("skipping an invalid entry in the signed record of encryption keys, devices and members", "conv", conv, "seq", seq, "err", why)
	}
}

// sync brings the conversation's keys and members up to date. A signed statement may refer to a part of a user's key
// log (the record of that user's devices) that the server has not returned yet. In that case, sync waits for that part.
// Skipping the statement would make this client disagree with the other members.
func (r *room) sync(ctx context.Context) error {
	r.mu.Lock()
	log := &keyLog{KeysOf: wire.KeysOf{Conv: r.id, After: r.keys.Seen()}}
	r.mu.Unlock()
	if err := r.c.readLogs(ctx, log); err != nil {
		return err
	}
	if log.absent {
		return fault(opKeys, chat.NotFound, "", nil)
	}
	for began, attempt := time.Now(), 0; ; attempt++ {
		if err := r.readUsers(ctx, r.lacking(log.entries)...); err != nil {
			return err
		}
		err := r.locked(func() error { return r.merge(log) })
		switch _, missing := errors.AsType[*sealed.MissingError](err); {
		case !missing:
			return err
		case time.Since(began) > r.c.cfg.SendTimeout:
			return fault(opKeys, chat.Unavailable, "the server did not return all the device keys needed for "+string(r.id)+" in time", err)
		case !r.c.pause(ctx, attempt):
			return contextError(ctx, opKeys)
		}
	}
}

// lacking returns the users whose key logs (the signed records of their devices and keys) must be read further before
// the given entries can be validated.
func (r *room) lacking(entries []keyEntry) (users []chat.UserID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, e := range entries {
		if e.Type != chat.Key || e.Seq <= r.keys.Seen() {
			continue
		}
		for _, pin := range sealed.Named(e.Body.Text) {
			if pin.Number > r.log(pin.User).Number() {
				users = append(users, pin.User)
			}
		}
	}
	return users
}

func (r *room) merge(log *keyLog) error {
	for _, e := range log.entries {
		if e.Seq <= r.keys.Seen() {
			continue
		}
		box := ""
		if len(e.boxes) > 0 {
			box = e.boxes[0].Box
		}
		err := r.keys.Add(&e.Entry, box, r.log)
		if _, missing := errors.AsType[*sealed.MissingError](err); missing {
			return err
		}
		r.skipped(r.id, e.Seq, err)
		if err == nil {
			r.noteOwn(&e.Entry)
		}
		if errors.Is(err, sealed.ErrDiffers) {
			r.differs[chat.UserID(clone(string(e.Sender)))] = true
		}
	}
	r.through = max(r.through, log.head)
	return r.saveKnown(r.witness(r.id, r.keys.Number(), r.keys.State))
}

// knownStates holds, for each key log, the latest state that this device has seen. The device uses these states to
// detect rollbacks, so a malicious server can show an outdated log only to a new device.
type knownStates map[chat.ConvID]knownState

type knownState struct {
	Number uint32 `json:"number"`
	State  string `json:"state"`
}

const knownName = "known.json"

func readKnown(store KeyStore) (knownStates, error) {
	var known knownStates
	b, err := store.Get(knownName)
	if err == nil {
		err = json.Unmarshal(bytes.TrimPrefix(b, []byte("\ufeff")), &known)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fault(opKeys, chat.Invalid, knownName+" in this device's key store is unreadable (you can delete it)", err)
	}
	if known == nil {
		known = make(knownStates)
	}
	return known, nil
}

// witness compares a fully read key log (a signed record of devices and keys) with the state that this device last saw.
// If the two conflict, witness disables the client's cached encryption state. It reports whether the log has grown.
func (k *keyring) witness(conv chat.ConvID, number uint32, stateAt func(uint32) chat.Hash) bool {
	state := func(number uint32) knownState { return knownState{number, hex.EncodeToString(new(stateAt(number))[:])} }
	was, ok := k.known[conv]
	if ok && was != state(was.Number) {
		k.spoilt = fault(opKeys, chat.Conflict, "the key log "+string(conv)+" differs from what this device saw earlier", ErrRolledBack)
		return false
	}
	if number > was.Number {
		k.known[conv] = state(number)
	}
	return number > was.Number
}

// saveKnown stores the latest state that this device has seen of each key log (a signed record of devices and keys). It
// merges those states with the states that other processes have stored. The caller must hold k.mu.
func (k *keyring) saveKnown(grown bool) error {
	if k.spoilt != nil || !grown {
		return k.spoilt
	}
	all, err := readKnown(k.c.cfg.Keys)
	if err == nil {
		for conv, state := range k.known {
			if state.Number > all[conv].Number {
				all[conv] = state
			}
		}
		b, _ := json.Marshal(all) // cannot fail for strings and numbers
		err = k.c.cfg.Keys.Put(knownName, b)
	}
	if err != nil { // the states only help to detect rollbacks, so a full disk should not block messaging
		k.c.log.Warn("failed to save the latest known device and key changes in the key store; a server rollback may go undetected", "err", err)
	}
	return nil
}
