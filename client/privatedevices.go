package client

import (
	"context"
	"errors"
	"slices"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/sealed"
	"github.com/chatnode/chatnode/wire"
)

// Devices manages which of the user's devices read private conversations. It needs [Config.Keys].
//
// Taking a device out and starting anew fail with stale_login unless the user has signed in within the last ten minutes.
type Devices struct{ c *Client }

// Devices gives the user's devices.
func (c *Client) Devices() *Devices { return &Devices{c} }

// DeviceStatus is what a device knows of itself and the user's others.
type DeviceStatus struct {
	Ready    bool            // this device reads private conversations; else see [Devices.AskToBeLetIn] and [Devices.Recover]
	Replaced bool            // somebody has started anew as this user: see [Devices.Deny]
	Own      sealed.DeviceID // zero unless one of the two
	Devices  []sealed.Listed // with recovery codes, the oldest first
}

// prepared gives the keyring with the own log as it is now.
func (d *Devices) prepared(ctx context.Context, op string) (*keyring, error) {
	k, err := d.c.keyring(op)
	if err != nil {
		return nil, err
	}
	return k, k.prepare(ctx, true)
}

// Status reads the user's devices. If the user has none, this one becomes the first: only then can others write to him in private.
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

// change lets cards in and takes devices out by the word of this device.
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

// NewRecoveryCode makes a code with which a device lets itself in. It is kept nowhere: show it to the user. A user has at most two;
// to replace one, remove it first.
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

// Recover lets this device in by a recovery code, which stays good.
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

// Remove takes other devices or recovery codes out, and then makes new keys in the user's private conversations, the newest first.
// After a failure it may be called again, also without ids. progress may be nil.
func (d *Devices) Remove(ctx context.Context, ids []sealed.DeviceID, progress func(done, all int)) error {
	const op = "remove device"
	k, err := d.prepared(ctx, op)
	if err != nil {
		return err
	}
	err = k.change(ctx, op, func(own *sealed.UserLog) (_ []sealed.Card, gone []sealed.DeviceID, _ error) {
		for _, id := range ids {
			switch now := own.Successor(id); { // so that renewing is no way to stay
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
		// Where this user cannot make a key, the next writer does.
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

// privateConversations lists those in which the user writes. With an error the list may lack some.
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

// StartAnew makes this device the user's only one, for who has no other and no recovery code left. He stays in his conversations,
// and reads each once another member has let him back in: see [Client.LetIn]. Notes to himself are lost.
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

// Deny tells the others that it was not the user who has started anew. It takes a device from before.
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

// CodeOf gives 20 characters that stand for all devices of a user, the caller included. Two people who find the same code for him
// are shown the same devices.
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

// AcceptRestore makes this device go on after [ErrRolledBack] with what the service has now. Call it only once the operator has
// confirmed a restore, and look at members and devices then: those removed since the backup are back.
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
