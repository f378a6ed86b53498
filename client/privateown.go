package client

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// racesMax limits how often the client retries creating an encryption key after another device has created one first.
const racesMax = 20

// formerPairsMax is the number of old key pairs that a device keeps after renewing its keys. That number covers one
// year of renewals. A server that is restored from a backup may know the device only by one of the old pairs. The old
// pairs decrypt nothing that the current pair cannot.
const formerPairsMax = 12

// Each key pair is stored under its own name before any log refers to it, so processes that share a key store
// need no lock.
const devicePrefix, deviceSuffix = "device-", ".key"

func deviceName(id sealed.DeviceID) string {
	return devicePrefix + hex.EncodeToString(id[:]) + deviceSuffix
}

// newDevice generates and stores a key pair.
func (k *keyring) newDevice() (*sealed.Device, error) {
	d := sealed.NewDevice(k.user)
	if err := k.c.cfg.Keys.Put(deviceName(d.ID()), []byte(d.Export()+"\n")); err != nil {
		return nil, fault(opKeys, chat.Invalid, "cannot save this device's keys in the key store", err)
	}
	return d, nil
}

// discard deletes an unused key pair from the key store. A failure is only logged, because a leftover pair is harmless.
func (k *keyring) discard(d *sealed.Device) {
	if err := k.c.cfg.Keys.Delete(deviceName(d.ID())); err != nil {
		k.c.log.Warn("failed to delete this device's old keys from the key store", "err", err)
	}
}

func (k *keyring) storedDevices() (all []*sealed.Device, err error) {
	names, err := k.c.cfg.Keys.Names()
	if err != nil {
		return nil, fault(opKeys, chat.Invalid, "cannot list this device's key store", err)
	}
	for _, name := range names {
		if !strings.HasPrefix(name, devicePrefix) || !strings.HasSuffix(name, deviceSuffix) {
			continue
		}
		var d *sealed.Device
		b, err := k.c.cfg.Keys.Get(name)
		if err == nil {
			d, err = sealed.ImportDevice(k.user, string(b))
		}
		switch {
		case err == nil:
			all = append(all, d)
		case !errors.Is(err, fs.ErrNotExist): // a missing file was just deleted by another process
			return nil, fault(opKeys, chat.Invalid, name+" in this device's key store is unreadable (if you delete it, the device must be approved again)", err)
		}
	}
	return all, nil
}

// chooseDevice selects the stored key pair that the user's key log (the signed record of the user's devices) lists as
// active. The caller must hold k.mu.
//
// If no stored pair is active, chooseDevice selects a pair that a key reset replaced. That pair keeps working in
// conversations that have not readmitted the user, so an attacker with a stolen password cannot lock the user out.
func (k *keyring) chooseDevice() error {
	stored, err := k.storedDevices()
	if err != nil {
		return err
	}
	own := k.log(k.user)
	k.device = nil
	for _, d := range stored {
		own.Unlock(d)
		if own.In(d.ID()) || k.device == nil && own.Replaced(d.ID()) {
			k.device = d
		}
	}
	former := slices.DeleteFunc(stored, func(d *sealed.Device) bool { return !own.Gone(d.ID()) })
	slices.SortFunc(former, func(a, b *sealed.Device) int { return cmp.Compare(own.Went(b.ID()), own.Went(a.ID())) })
	if len(former) > formerPairsMax && own.Unlocked() {
		for _, d := range former[formerPairsMax:] {
			k.discard(d)
		}
	}
	return nil
}

// prepare maintains the user's own key log (the signed record of the user's devices and keys). It creates the user's
// first keys, rotates a user key that this device cannot decrypt, and renews the device's keys when they are due. If it
// ran recently, it does nothing unless the parameter `now` is true. An unapproved device is not an error here.
func (k *keyring) prepare(ctx context.Context, now bool) error {
	k.mu.Lock()
	recent := k.device != nil && time.Since(k.checked) < refreshAfter
	k.mu.Unlock()
	if recent && !now {
		return nil
	}
	select {
	case k.turn <- struct{}{}:
		defer func() { <-k.turn }()
	case <-ctx.Done():
		return contextError(ctx, opKeys)
	}
	nowMS, first := k.c.nowMS(), false
	err := k.tell(ctx, opKeys, func(own *sealed.UserLog, draw drawDevice) (sealed.Proposal, error) {
		switch first = own.Number() == 0; {
		case first:
			return draw(func(d *sealed.Device) (sealed.Proposal, error) { return own.Start(d, k.c.cfg.DeviceName) })
		case k.device == nil || !own.In(k.device.ID()):
		case !own.Unlocked():
			return own.Rotate(k.device)
		case slices.ContainsFunc(own.Devices(), func(d sealed.Listed) bool {
			return d.ID == k.device.ID() && nowMS-d.RenewedMS >= sealed.DeviceRenewal.Milliseconds()
		}):
			return draw(func(d *sealed.Device) (sealed.Proposal, error) { return own.Renew(k.device, d, k.c.cfg.DeviceName) })
		}
		return sealed.Proposal{}, nil
	})
	if code := chat.CodeOf(err); !first && (code == chat.RateLimited || code == chat.TooLarge || code == chat.Forbidden) {
		k.c.log.Warn("failed to renew this device's end-to-end encryption keys", "err", err)
	} else if err != nil {
		return err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.checked = time.Now()
	return nil
}

// drawDevice passes a new key pair for this device to a function that builds a statement with it.
type drawDevice func(func(*sealed.Device) (sealed.Proposal, error)) (sealed.Proposal, error)

// tell appends a statement to the user's own key log (the signed record of the user's devices and keys), and retries if
// another device appends first. It calls the function `propose` with the latest log while holding k.mu. An empty
// proposal appends nothing.
func (k *keyring) tell(ctx context.Context, op string, propose func(*sealed.UserLog, drawDevice) (sealed.Proposal, error)) (err error) {
	var drawn *sealed.Device
	draw := func(use func(*sealed.Device) (sealed.Proposal, error)) (p sealed.Proposal, err error) {
		if drawn == nil {
			if drawn, err = k.newDevice(); err != nil {
				return p, err
			}
		}
		return use(drawn)
	}
	sent := false // the statement was sent and may have been accepted
	defer func() {
		if drawn != nil && !sent {
			k.discard(drawn)
		}
	}()
	for range racesMax {
		if err := k.readUsers(ctx, k.user); err != nil {
			return err
		}
		var p sealed.Proposal
		err = k.locked(func() (err error) {
			sent = drawn != nil && k.log(k.user).In(drawn.ID()) // an earlier attempt succeeded after all
			if !sent {
				p, err = propose(k.log(k.user), draw)
			}
			return err
		})
		if err != nil || p.Text == "" {
			return refusedBy(op, err)
		}
		_, err = k.c.submit(ctx, keyRequest(chat.KeyLogID(k.user), p))
		sent = err == nil || chat.MayBeDone(err) || k.c.isOver(ctx)
		if err == nil {
			return cmp.Or(k.readUsers(ctx, k.user), k.confirm(op, func() bool { return k.log(k.user).StateAt(p.Number) == p.State }))
		}
		if chat.CodeOf(err) != chat.StaleKey {
			break
		}
	}
	return err
}

// confirm checks that the key logs (the signed records of devices, members and keys) contain a change that the server
// acknowledged. It calls the function `done` while holding k.mu.
func (k *keyring) confirm(op string, done func() bool) error {
	return k.locked(func() error {
		if !done() {
			return fault(op, chat.Corrupt, "the server acknowledged the change, but the key log does not contain it: treat the change as not applied", nil)
		}
		return nil
	})
}

func keyRequest(conv chat.ConvID, p sealed.Proposal) *wire.KeyRequest {
	return &wire.KeyRequest{Header: in(conv), Seen: p.Seen, Text: p.Text, Changes: p.Changes, Boxes: p.Boxes}
}
