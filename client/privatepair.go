package client

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/sealed"
)

const (
	opPair           = "link device"
	pairPoll         = 500 * time.Millisecond
	settingsBytesMax = 2 << 20
)

// errPairBroken reports a failed approval. The client must never retry automatically, because each attempt gives
// a malicious server one guess at the code.
func errPairBroken() error {
	return fault(opPair, chat.Conflict, "device approval failed because the other device canceled or the code was wrong: start again on both devices", nil)
}

// AskToBeLetIn requests approval of this device from one of the user's approved devices, which must call
// [Devices.Await]. When that device responds, the function `show` is called with a six-character code, which the user
// must type on the approved device. AskToBeLetIn returns nil once this device is approved.
func (d *Devices) AskToBeLetIn(ctx context.Context, show func(code string)) error {
	k, err := d.prepared(ctx, opPair)
	if err != nil {
		return err
	}
	if in, err := k.isIn(ctx); in || err != nil {
		return err
	}
	device, err := k.newDevice()
	if err != nil {
		return err
	}
	k.mu.Lock()
	guest, said := sealed.NewGuest(device.Card(k.log(k.user), d.c.cfg.DeviceName))
	k.mu.Unlock()
	defer func() {
		if said.New == "" { // once this device has revealed its random number, the other device may still approve these keys
			k.discard(device)
		}
	}()
	if err := d.c.putPairing(ctx, &said); err != nil {
		return err
	}
	second, err := d.c.awaitPairing(ctx, func(p sealed.Pairing) bool { return p != said })
	if err != nil {
		return err
	}
	third, code, err := guest.Reveal(second)
	if err != nil || second.Card != said.Card {
		return errPairBroken()
	}
	said = third
	if err := d.c.putPairing(ctx, &said); err != nil {
		return err
	}
	show(code)
	for over := false; !over; {
		if !mono.Sleep(ctx, pairPoll) {
			return contextError(ctx, opPair)
		}
		now, err := d.c.pairing(ctx)
		if err != nil {
			return err
		}
		over = now != said
		if in, err := k.isIn(ctx); in || err != nil {
			return err
		}
	}
	return errPairBroken()
}

// isIn fetches the latest signed record of the user's devices (the key log), and reports whether this device is
// approved in that record.
func (k *keyring) isIn(ctx context.Context) (in bool, err error) {
	if err := k.readUsers(ctx, k.user); err != nil {
		return false, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.device != nil && k.log(k.user).In(k.device.ID()), nil
}

// Guest is a new device that is requesting approval and is showing a code.
type Guest struct {
	Name string // the name that the device reports; not authenticated until approval

	keys  *keyring
	host  *sealed.Host
	third sealed.Pairing
}

// Await waits until a new device of the same user calls [Devices.AskToBeLetIn], and returns the new device. The
// device that calls Await must already be approved. Complete the approval with [Guest.LetIn].
func (d *Devices) Await(ctx context.Context) (*Guest, error) {
	k, err := d.prepared(ctx, opPair)
	if err != nil {
		return nil, err
	}
	switch in, err := k.isIn(ctx); {
	case err != nil:
		return nil, err
	case !in:
		return nil, lockedError(opPair)
	}
	first, err := d.c.awaitPairing(ctx, func(p sealed.Pairing) bool { return p.Card != "" && p.Old == "" })
	if err != nil {
		return nil, err
	}
	host, second, err := sealed.NewHost(first)
	if err != nil {
		return nil, errPairBroken()
	}
	if err := d.c.putPairing(ctx, &second); err != nil {
		return nil, err
	}
	third, err := d.c.awaitPairing(ctx, func(p sealed.Pairing) bool { return p != second })
	if err != nil {
		return nil, err
	}
	if third.Card != second.Card || third.Old != second.Old {
		return nil, errPairBroken()
	}
	return &Guest{Name: host.Name(), keys: k, host: host, third: third}, nil
}

// LetIn approves the new device if the code that the user typed matches the code on the new device's screen. It
// returns the new device's ID. Only one attempt is allowed: after [ErrWrongCode], both devices must start again.
func (g *Guest) LetIn(ctx context.Context, typed string) (id sealed.DeviceID, err error) {
	card, err := g.host.Accept(g.third, typed)
	if err != nil {
		err = fault(opPair, chat.Forbidden, "the device was not approved (if the new device shows that it was approved, sign out on that device)", ErrWrongCode)
	} else {
		id = card.ID(g.keys.user)
		err = g.keys.change(ctx, opPair, func(*sealed.UserLog) ([]sealed.Card, []sealed.DeviceID, error) { return []sealed.Card{card}, nil, nil })
	}
	if failed := g.keys.c.putPairing(ctx, nil); failed != nil {
		g.keys.c.log.Warn("failed to notify the new device that the approval attempt is finished", "err", failed)
	}
	return id, err
}

// putPairing writes the user setting through which the two devices exchange messages. A nil p deletes it.
func (c *Client) putPairing(ctx context.Context, p *sealed.Pairing) error {
	const path = "/v1/settings/pair"
	if p == nil {
		return c.callHTTP(ctx, opPair, request{method: http.MethodDelete, path: path}, answerBytesMax, nil)
	}
	b, _ := json.Marshal(p) // cannot fail for strings
	return c.putJSON(ctx, opPair, path, string(b))
}

// pairing reads the user setting through which two devices exchange messages during device approval. It treats a
// malformed value as empty.
func (c *Client) pairing(ctx context.Context) (p sealed.Pairing, err error) {
	err = c.transfer(ctx, opPair, func(ctx context.Context, t *transfer) error {
		return t.persist(ctx, func() error {
			return t.exchange(ctx, request{method: http.MethodGet, path: "/v1/settings"}, func(_ *http.Response, body io.Reader) error {
				b, err := io.ReadAll(io.LimitReader(body, settingsBytesMax))
				var answer struct{ Settings map[string]json.RawMessage }
				if json.Unmarshal(b, &answer) != nil || json.Unmarshal(answer.Settings["pair"], &p) != nil {
					p = sealed.Pairing{}
				}
				return err
			})
		})
	})
	return p, err
}

func (c *Client) awaitPairing(ctx context.Context, until func(sealed.Pairing) bool) (sealed.Pairing, error) {
	for {
		p, err := c.pairing(ctx)
		if err != nil || until(p) {
			return p, err
		}
		if !mono.Sleep(ctx, pairPoll) {
			return p, contextError(ctx, opPair)
		}
	}
}
