package sealed

import (
	"crypto/sha256"
	"crypto/subtle"
	"slices"
)

// Pairing is a message of the device approval protocol, which a new device ([Guest]) and an approved device
// ([Host]) exchange through the server. All fields are base64url.
//
// The new device commits to its [Card] (its public keys) and a random number before it sees the other device's
// number. A malicious server that substitutes its own card therefore gets only one guess at the code.
type Pairing struct {
	Card   string `json:"card"`          // the new device's card
	Commit string `json:"commit"`        // hash of the card and the new device's random number
	Old    string `json:"old,omitempty"` // the approved device's random number; set in the second and later messages
	New    string `json:"new,omitempty"` // the new device's random number; set in the third message
}

func commitment(card, random []byte) string {
	sum := sha256.Sum256(slices.Concat([]byte("chatnode pair 1"), card, random))
	return encode(sum[:])
}

func pairingCode(card, newRandom, oldRandom []byte) string {
	sum := sha256.Sum256(slices.Concat([]byte("chatnode code 1"), card, newRandom, oldRandom))
	return digits(sum[:], 6)
}

// Guest is the new device's side of one approval attempt.
type Guest struct {
	card   []byte
	random *secret // nil after it has been revealed
}

// NewGuest starts an approval attempt for the new device whose public keys are given, and returns the first message to
// send to the approving device.
func NewGuest(card Card) (*Guest, Pairing) {
	g := &Guest{card: card.append(nil), random: newSecret()}
	return g, Pairing{Card: encode(g.card), Commit: commitment(g.card, g.random[:])}
}

// Reveal processes the approving device's message, and returns the third message of the approval protocol and the code
// to show to the user. It succeeds only once, because an attacker who knew the new device's random number could choose
// the code.
func (g *Guest) Reveal(second Pairing) (third Pairing, code string, err error) {
	old, ok := decode(second.Old)
	if !ok || len(old) != len(secret{}) || g.random == nil {
		return Pairing{}, "", ErrMalformed
	}
	own := g.random[:]
	g.random = nil
	return Pairing{Card: encode(g.card), Commit: commitment(g.card, own), Old: second.Old, New: encode(own)}, pairingCode(g.card, own, old), nil
}

// Host is the approved device's side of one approval attempt.
type Host struct {
	card   Card
	commit string
	random *secret // nil after a code has been tried
}

// NewHost starts the approving device's side of a device approval. It processes the new device's first message and
// returns the response.
func NewHost(first Pairing) (*Host, Pairing, error) {
	b, ok := decode(first.Card)
	h, r := &Host{commit: first.Commit, random: newSecret()}, reader{rest: b, bad: !ok}
	h.card.read(&r)
	if !r.done() || h.card.kind != kindDevice {
		return nil, Pairing{}, ErrMalformed
	}
	return h, Pairing{Card: first.Card, Commit: first.Commit, Old: encode(h.random[:])}, nil
}

// Name returns the name of the new device. The name is not authenticated until [Host.Accept] succeeds.
func (h *Host) Name() string { return nameOf(h.card.name[:nameBytes]) }

// Accept checks the new device's final message and the code that the user typed. It returns the new device's public
// keys, which the caller adds with [UserLog.Change]. It returns [ErrCode] if the code is wrong. Only the first call can
// succeed.
func (h *Host) Accept(third Pairing, code string) (Card, error) {
	own := h.random
	h.random = nil
	card := h.card.append(nil)
	revealed, ok := decode(third.New)
	if own == nil || !ok || len(revealed) != len(secret{}) || commitment(card, revealed) != h.commit ||
		subtle.ConstantTimeCompare([]byte(typed(code)), []byte(pairingCode(card, revealed, own[:]))) != 1 {
		return Card{}, ErrCode
	}
	return h.card, nil
}
