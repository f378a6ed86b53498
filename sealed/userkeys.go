package sealed

import (
	"slices"

	"github.com/chatnode/chatnode/chat"
)

// Unlock decrypts the user keys that were encrypted for the device d, and then the older keys that those keys can
// decrypt. Call it again after adding entries.
func (l *UserLog) Unlock(d *Device) {
	for i := range slices.Backward(l.steps) {
		s := &l.steps[i]
		if box, ok := s.boxes[d.id]; ok && s.key.secret == nil {
			delete(s.boxes, d.id)
			if found := s.unbox(box, d.box); found != nil {
				l.learn(found, []*userKey{s.key})
			}
		}
	}
}

// learn finds the key in `keys` whose public key is derived from the secret s. It stores s in that key and decrypts the
// older keys that were encrypted with that key. It returns the key, or nil if no key matches.
func (l *UserLog) learn(s *secret, keys []*userKey) *userKey {
	for _, k := range slices.Backward(keys) {
		if k.secret != nil {
			if *k.secret == *s {
				return k
			}
			continue
		}
		private := boxKey(k.derive(s, "box"))
		if publicOf(private) != k.public {
			continue
		}
		k.secret, k.private = s, private
		for i := range k.links {
			if older := k.follow(s, &k.links[i]); older != nil {
				if reached := l.learn(older, l.keys[:slices.Index(l.keys, k)]); reached != nil {
					k.reaches = append(k.reaches, reached)
				}
			}
		}
		return k
	}
	return nil
}

// Unlocked reports whether the user's latest key has been decrypted. An active device that cannot decrypt that key
// should replace the key with [UserLog.Rotate].
func (l *UserLog) Unlocked() bool { return l.Number() > 0 && l.newest().key.secret != nil }

// Start returns a signed statement that makes d the user's only device, with the given display name. The statement's
// kind is [Begin] if the log is empty, and otherwise [Anew] (a key reset).
func (l *UserLog) Start(d *Device, name string) (Proposal, error) {
	body := userBody{kind: Anew, cards: []Card{d.Card(l, name)}}
	if l.Number() == 0 {
		body.kind = Begin
	}
	return l.propose(d, &body, true)
}

// Change returns a statement, signed by d, that adds the devices in `cards` and removes the devices in `gone`. A
// device cannot remove itself. A removal also rotates the user's key.
func (l *UserLog) Change(d *Device, cards []Card, gone []DeviceID) (Proposal, error) {
	return l.propose(d, &userBody{kind: Change, cards: slices.Clone(cards), gone: gone}, len(gone) > 0 || !l.Unlocked())
}

// Rotate returns a statement, signed by d, that replaces the encryption key shared by the user's devices, without
// adding or removing a device.
func (l *UserLog) Rotate(d *Device) (Proposal, error) {
	return l.propose(d, &userBody{kind: Change}, true)
}

// Renew returns a statement that replaces the keys of the device d with the keys of the device `next`. Keep both
// devices in storage until the log shows whether the statement was accepted.
func (l *UserLog) Renew(d, next *Device, name string) (Proposal, error) {
	return l.propose(d, &userBody{kind: Renew, cards: []Card{next.Card(l, name)}, gone: []DeviceID{d.id}}, true)
}

// Deny returns a signed statement that disputes a reset of the user's encryption keys. d must be a device that the
// reset replaced.
func (l *UserLog) Deny(d *Device) (Proposal, error) {
	return l.propose(d, &userBody{kind: Deny}, false)
}

// propose completes and signs a change to the user's devices or keys, and checks that clients will accept the change as
// valid.
func (l *UserLog) propose(d *Device, body *userBody, rotate bool) (Proposal, error) {
	at, fresh := l.next(), body.kind == Begin || body.kind == Anew
	if !fresh && l.Number() == 0 {
		return Proposal{}, ErrDevice
	}
	key := &userKey{place: at, secret: newSecret()}
	var readers []Card
	if rotate {
		body.public = new(publicOf(boxKey(at.derive(key.secret, "box"))))
	} else {
		key = l.newest().key
	}
	if rotate && !fresh {
		for _, older := range unreached(l.keys, nil) {
			body.links = append(body.links, at.link(key.secret, older.secret))
		}
		for _, h := range l.order {
			if l.In(h.id) && !slices.Contains(body.gone, h.id) {
				readers = append(readers, h.Card)
			}
		}
	}
	for i := range body.cards {
		c := &body.cards[i]
		id := c.ID(l.user)
		copy(c.name[:], encrypt(key.derive(key.secret, "name"), c.name[:nameBytes], id[:]))
	}
	p := Proposal{Seen: l.seen, Text: d.state(at, body.bytes())}
	signed, _, err := l.judge(d.user, p.Text)
	if err != nil {
		return Proposal{}, err
	}
	p.Number, p.State = l.Number()+1, signed.state()
	for _, c := range append(readers, body.cards...) {
		p.Boxes = append(p.Boxes, chat.Box{For: c.ID(l.user).String(), Box: at.box(key.secret, c.box)})
	}
	return p, nil
}

func (k *userKey) linked() (known bool, older []*userKey) { return k.secret != nil, k.reaches }

// linker is a user key or conversation key that can carry links. A link is an older key encrypted with the newer key.
type linker[K any] interface {
	comparable
	linked() (known bool, older []K)
}

// unreached returns the smallest set of keys, newest first, from which every key with a known secret can be reached by
// following links. A link is an older key encrypted with a newer one. It omits keys that can already be reached from
// the keys in the parameter `from`.
func unreached[K linker[K]](keys, from []K) (roots []K) {
	reached := make(map[K]bool)
	for _, k := range from {
		reached[k] = true
	}
	for _, k := range slices.Backward(keys) { // links point only to older keys, so one pass finds every reachable key
		known, older := k.linked()
		if !known {
			continue
		}
		if !reached[k] && len(roots) < linksMax {
			roots = append(roots, k)
		}
		for _, o := range older {
			reached[o] = true
		}
	}
	return roots
}
