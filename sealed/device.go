package sealed

import (
	"bytes"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/sha256"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// DeviceID identifies the key pairs of a device or recovery code. The ID changes when the device renews its keys, and
// is unrelated to the [chat.DeviceID] of a session.
type DeviceID [16]byte

// String returns the ID in base64url.
func (id DeviceID) String() string { return encode(id[:]) }

// ParseDeviceID is the inverse of [DeviceID.String]. ok is false if s is malformed.
func ParseDeviceID(s string) (id DeviceID, ok bool) {
	b, ok := decode(s)
	if !ok || len(b) != len(id) {
		return id, false
	}
	return DeviceID(b), true
}

// A [Card] holds the public keys of either a device or a recovery code. These values tell the two apart.
const (
	kindDevice = 1
	kindCode   = 2
)

// Device holds the private keys of a device or recovery code: an Ed25519 signing key and an X25519 decryption
// key.
type Device struct {
	user chat.UserID
	kind byte
	sign ed25519.PrivateKey
	box  *ecdh.PrivateKey
	id   DeviceID
}

// NewDevice generates the keys for a new device of user.
func NewDevice(user chat.UserID) *Device {
	return deviceOf(user, kindDevice, *newSecret(), *newSecret())
}

func deviceOf(user chat.UserID, kind byte, sign, box [32]byte) *Device {
	d := &Device{user: user, kind: kind, sign: ed25519.NewKeyFromSeed(sign[:]), box: boxKey(box)}
	public := d.public()
	d.id = public.ID(user)
	return d
}

// ID returns the device's ID, which is derived from its user and public keys.
func (d *Device) ID() DeviceID { return d.id }

const devicePrefix = "chatnode-device-1:"

// Export returns the private keys as one line of text. The result is not encrypted, so store it securely.
func (d *Device) Export() string {
	return devicePrefix + encode(append(d.sign.Seed(), d.box.Bytes()...))
}

// ImportDevice parses the output of [Device.Export]. It ignores surrounding white space and a byte-order mark,
// and returns [ErrMalformed] for any other change to the format.
func ImportDevice(user chat.UserID, text string) (*Device, error) {
	text, named := strings.CutPrefix(strings.Trim(text, "\ufeff \t\r\n"), devicePrefix)
	b, ok := decode(text)
	if !named || !ok || len(b) != 64 {
		return nil, ErrMalformed
	}
	return deviceOf(user, kindDevice, [32]byte(b[:32]), [32]byte(b[32:])), nil
}

func (d *Device) signature(message []byte) [64]byte { return [64]byte(ed25519.Sign(d.sign, message)) }

func (d *Device) public() Card {
	return Card{kind: d.kind, sign: [32]byte(d.sign.Public().(ed25519.PublicKey)), box: publicOf(d.box)}
}

// Card returns the public keys that another device needs to approve d. name is the device's display name, and is
// truncated to 32 bytes.
//
// The returned [Card] is valid only in a key log (the signed record of a user's devices and keys) that contains the
// current state of the log l. A malicious server therefore cannot copy the card into a forged key log.
func (d *Device) Card(l *UserLog, name string) Card {
	c := d.public()
	c.at = l.State()
	c.proof = d.signature(append(c.identity(d.user), c.at[:]...))
	name = strings.ToValidUTF8(name, "")
	for len(name) > nameBytes {
		_, last := utf8.DecodeLastRuneInString(name)
		name = name[:len(name)-last]
	}
	copy(c.name[:], name)
	return c
}

const nameBytes = 32

// Card holds the public keys of a device or recovery code, with a proof of possession of the private keys.
type Card struct {
	kind      byte
	sign, box [32]byte
	at        chat.Hash
	proof     [64]byte
	name      [ivBytes + nameBytes + tagBytes]byte // the device name; plaintext until the card is added to a key log, and encrypted afterwards
}

func (c *Card) identity(user chat.UserID) []byte {
	b := append(str8([]byte("chatnode card 1"), user), c.kind)
	return append(append(b, c.sign[:]...), c.box[:]...)
}

// ID returns the ID of the device that the card describes. The given user must be the owner of that device.
func (c *Card) ID(user chat.UserID) DeviceID {
	sum := sha256.Sum256(c.identity(user))
	return DeviceID(sum[:16])
}

func (c *Card) proven(user chat.UserID) bool {
	return (c.kind == kindDevice || c.kind == kindCode) && usableBoxKey(c.box) && verify(c.sign, append(c.identity(user), c.at[:]...), &c.proof)
}

func (c *Card) append(b []byte) []byte {
	return append(append(b, c.kind), bytes.Join([][]byte{c.sign[:], c.box[:], c.at[:], c.proof[:], c.name[:]}, nil)...)
}

func (c *Card) read(r *reader) {
	c.kind = r.u8()
	for _, field := range [][]byte{c.sign[:], c.box[:], c.at[:], c.proof[:], c.name[:]} {
		r.fill(field)
	}
}

// nameOf removes the padding from an untrusted device name and sanitizes it for display.
func nameOf(padded []byte) string {
	return chat.CleanName(strings.ToValidUTF8(string(bytes.TrimRight(padded, "\x00")), ""))
}
