package client

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Devices manages the devices that can decrypt the user's private (end-to-end encrypted) conversations. It
// requires [Config.Keys].
//
// Removing a device and resetting keys fail with the code [chat.StaleLogin] unless the user signed in within the
// last ten minutes.
type Devices struct{ c *Client }

// Devices returns the manager for the user's encryption devices.
func (c *Client) Devices() *Devices { return &Devices{c} }

// DeviceStatus describes this device and the user's other devices.
type DeviceStatus struct {
	Ready    bool            // this device is approved; if not, see [Devices.AskToBeLetIn] and [Devices.Recover]
	Replaced bool            // a key reset replaced this device; see [Devices.Deny]
	Own      sealed.DeviceID // this device's ID; zero unless Ready or Replaced is true
	Devices  []sealed.Listed // the active devices and recovery codes, oldest first
}

// prepared returns the client's cached encryption state, after refreshing the signed record of the user's own devices
// and keys.
func (d *Devices) prepared(ctx context.Context, op string) (*keyring, error) {
	k, err := d.c.keyring(op)
	if err != nil {
		return nil, err
	}
	return k, k.prepare(ctx, true)
}

// Status returns the state of the user's devices. If the user has no devices yet, Status registers this device as the
// first. Other users cannot add the user to a private conversation until then.
func (d *Devices) Status(ctx context.Context) (s DeviceStatus, err error) {
	k, err := d.prepared(ctx, "devices")
	if err != nil {
		return s, err
	}
	err = k.locked(func() error {
		own := k.log(k.user)
		s.Devices = own.Devices()
		if k.device != nil {
			s.Own, s.Ready, s.Replaced = k.device.ID(), own.In(k.device.ID()), own.Replaced(k.device.ID())
		}
		return nil
	})
	return s, err
}

// change appends a statement, signed by this device, to the user's key log (the signed record of the user's devices and
// keys). The function `what` returns the devices that the statement adds and removes.
func (k *keyring) change(ctx context.Context, op string, what func(*sealed.UserLog) ([]sealed.Card, []sealed.DeviceID, error)) error {
	return k.tell(ctx, op, func(own *sealed.UserLog, _ drawDevice) (sealed.Proposal, error) {
		if k.device == nil || !own.In(k.device.ID()) {
			return sealed.Proposal{}, lockedError(op)
		}
		cards, gone, err := what(own)
		if err != nil || len(cards)+len(gone) == 0 {
			return sealed.Proposal{}, err
		}
		return own.Change(k.device, cards, gone)
	})
}

// NewRecoveryCode generates a recovery code, with which a new device can approve itself. The code is not stored
// anywhere, so show it to the user. A user can have two recovery codes; to replace one, remove it first.
func (d *Devices) NewRecoveryCode(ctx context.Context) (string, error) {
	const op = "recovery code"
	k, err := d.prepared(ctx, op)
	if err != nil {
		return "", err
	}
	code, drawer := sealed.NewRecoveryCode(k.user)
	err = k.change(ctx, op, func(own *sealed.UserLog) ([]sealed.Card, []sealed.DeviceID, error) {
		if len(slices.DeleteFunc(own.Devices(), func(l sealed.Listed) bool { return !l.Recovery })) == sealed.CodesMax {
			return nil, nil, fault(op, chat.MemberLimit, "you already have the maximum of two recovery codes: remove one first", nil)
		}
		return []sealed.Card{drawer.Card(own, "")}, nil, nil
	})
	if err != nil {
		return "", err
	}
	return code, nil
}

// Recover approves this device with a recovery code. The code remains valid afterwards.
func (d *Devices) Recover(ctx context.Context, code string) error {
	const op = "recover"
	k, err := d.c.keyring(op)
	if err != nil {
		return err
	}
	drawer, err := sealed.ParseRecoveryCode(k.user, code)
	if err != nil {
		return fault(op, chat.Invalid, "check the recovery code for typing errors (it has 7 groups of 4 characters)", ErrWrongCode)
	}
	return k.tell(ctx, op, func(own *sealed.UserLog, draw drawDevice) (sealed.Proposal, error) {
		switch {
		case !own.In(drawer.ID()):
			return sealed.Proposal{}, fault(op, chat.Forbidden, "this recovery code was removed or belongs to another account", ErrWrongCode)
		case k.device != nil && own.In(k.device.ID()):
			return sealed.Proposal{}, nil
		}
		own.Unlock(drawer)
		return draw(func(next *sealed.Device) (sealed.Proposal, error) {
			return own.Change(drawer, []sealed.Card{next.Card(own, d.c.cfg.DeviceName)}, nil)
		})
	})
}

// Remove revokes other devices or recovery codes, and then rotates the keys of the user's private conversations, most
// recently active first. If the function `progress` is not nil, it is called after each conversation. After a
// failure, call Remove again to finish the rotation; ids may then be empty.
func (d *Devices) Remove(ctx context.Context, ids []sealed.DeviceID, progress func(done, all int)) error {
	const op = "remove device"
	k, err := d.prepared(ctx, op)
	if err != nil {
		return err
	}
	err = k.change(ctx, op, func(own *sealed.UserLog) (_ []sealed.Card, gone []sealed.DeviceID, _ error) {
		for _, id := range ids {
			switch now := own.Successor(id); { // follow renewals, so that a device cannot evade removal by renewing its keys
			case now == k.device.ID():
				return nil, nil, fault(op, chat.Invalid, "a device cannot remove itself: remove it from one of your other devices", nil)
			case own.In(now) && !slices.Contains(gone, now):
				gone = append(gone, now)
			case !own.In(now) && !own.Gone(now):
				return nil, nil, fault(op, chat.NotFound, id.String()+" is not one of your devices", nil)
			}
		}
		return nil, gone, nil
	})
	if err != nil {
		return err
	}
	convs, err := d.c.privateConversations(ctx)
	for i, conv := range convs {
		// If this user is not allowed to create a key, the next member who sends a message creates it.
		if _, failed := d.c.writable(ctx, op, conv, true); chat.CodeOf(failed) != chat.Forbidden && chat.CodeOf(failed) != chat.NotFound {
			err = errors.Join(err, failed)
		}
		if d.c.isOver(ctx) {
			break
		}
		if progress != nil {
			progress(i+1, len(convs))
		}
	}
	return err
}

// privateConversations returns the private conversations in which the user may send. If it also returns an
// error, the list may be incomplete.
func (c *Client) privateConversations(ctx context.Context) (convs []chat.ConvID, incomplete error) {
	for q := (FeedQuery{Limit: wire.FeedRowsMax}); ; {
		f, err := c.Feed(ctx, q)
		if err != nil {
			return convs, err
		}
		if f.Partial {
			incomplete = fault("feed", chat.Unavailable, "some conversations are temporarily unavailable: try again", nil)
		}
		for _, row := range f.Rows {
			if chat.IsPrivate(row.Conv) && row.Role >= chat.Writer && !row.Deleted {
				convs = append(convs, row.Conv)
			}
		}
		if q.Before = f.Before; q.Before == "" {
			return convs, incomplete
		}
	}
}

// StartAnew resets the user's keys and makes this the user's only device. It is the last resort for a user who
// has lost all devices and recovery codes.
//
// The user remains a member of their conversations, but can read each one only after another member readmits
// them with [Client.LetIn]. The user's private notes to self are lost.
func (d *Devices) StartAnew(ctx context.Context) error {
	const op = "start anew"
	k, err := d.c.keyring(op)
	if err != nil {
		return err
	}
	return k.tell(ctx, op, func(own *sealed.UserLog, draw drawDevice) (sealed.Proposal, error) {
		return draw(func(next *sealed.Device) (sealed.Proposal, error) { return own.Start(next, d.c.cfg.DeviceName) })
	})
}

// Deny disputes a key reset, which warns other users that the account may be compromised. It must be called on a
// device that the reset replaced.
func (d *Devices) Deny(ctx context.Context) error {
	const op = "deny"
	k, err := d.c.keyring(op)
	if err != nil {
		return err
	}
	return k.tell(ctx, op, func(own *sealed.UserLog, _ drawDevice) (sealed.Proposal, error) {
		switch {
		case k.device == nil || !own.Replaced(k.device.ID()):
			return sealed.Proposal{}, fault(op, chat.Invalid, "there is no key reset to dispute: this device was not replaced by one", nil)
		case own.Denied():
			return sealed.Proposal{}, nil
		}
		return own.Deny(k.device)
	})
}

// CodeOf returns the key fingerprint of the given user, who may be the caller. The fingerprint has 20 characters and
// covers all of the user's devices. If two people see the same fingerprint, the server has shown them the same
// devices.
func (d *Devices) CodeOf(ctx context.Context, user chat.UserID) (code string, err error) {
	const op = "code"
	k, err := d.c.keyring(op)
	if err != nil {
		return "", err
	}
	if err := k.readUsers(ctx, user); err != nil {
		return "", err
	}
	err = k.locked(func() error {
		if k.log(user).Number() == 0 {
			return refusedBy(op, &sealed.MissingError{User: user})
		}
		code = k.log(user).Code()
		return nil
	})
	return code, err
}

// AcceptRestore makes this device trust the server's current records of members, devices and keys after an
// [ErrRolledBack] error. Call it only after the operator has confirmed a restore from backup. Then review the members
// and devices, because any member or device that was removed after the backup has access again.
func (d *Devices) AcceptRestore() error {
	const op = "accept restore"
	if d.c.cfg.Keys == nil {
		return nil
	}
	if k := d.c.ring.Load(); k != nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.spoilt = fault(op, chat.Conflict, "the member and device lists are being reloaded after a restore: try again", nil)
	}
	if err := d.c.cfg.Keys.Delete(knownName); err != nil {
		return fault(op, chat.Invalid, "cannot update this device's key store", err)
	}
	return nil
}
