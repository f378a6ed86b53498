package sealed

import (
	"encoding/base64"
	"encoding/binary"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
)

// Reason is an error that explains why a statement or message is invalid, or why it cannot be created or
// decrypted. Compare it with [errors.Is].
type Reason string

// Error implements error.
func (r Reason) Error() string { return string(r) }

// Reasons for rejecting an encrypted message or a statement (a signed change of devices, members or keys).
const (
	ErrMalformed Reason = "its bytes are malformed" // the encoding is invalid
	// The signed statement does not directly follow the latest valid statement in the log.
	ErrBefore    Reason = "it does not follow the newest statement"
	ErrSignature Reason = "its signature does not hold"           // the signature or authentication tag is invalid
	ErrDevice    Reason = "its device is not one of its writer's" // the device is not an active device of the sender
	// A device to be added has an invalid or reused [Card] (its public keys).
	ErrCard Reason = "it brings a device that cannot be let in"
	ErrFull Reason = "there would be too many devices, recovery codes or members" // a limit would be exceeded
	ErrRole Reason = "its writer's role does not allow it"                        // the sender's role does not allow the action
	// The signed statement reuses an encryption key or refers to an outdated version of a log of devices and keys.
	ErrOlder    Reason = "it goes back to an earlier state"
	ErrDiffers  Reason = "its writer was shown another history" // the sender saw a different history
	ErrOldKey   Reason = "it is not under the newest key"       // the message was encrypted with an outdated key
	ErrNoSecret Reason = "this device does not have its key"    // this device cannot decrypt the key
	ErrRepeat   Reason = "it repeats an earlier text"           // the message is a replay
	ErrCode     Reason = "the code is wrong"                    // the pairing code is wrong
)

// MissingError reports that an operation needs more of User's key log (the signed record of that user's devices and
// keys) than has been read. It does not mean that the input is invalid: read the rest of the key log and try again.
type MissingError struct{ User chat.UserID }

// Error implements error.
func (e *MissingError) Error() string {
	return "the device keys of " + string(e.User) + " are missing or out of date"
}

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }

// decode parses base64url and accepts only the canonical form that encode produces. It checks for line breaks
// itself, because even the strict decoder ignores them.
func decode(s string) ([]byte, bool) {
	b, err := base64.RawURLEncoding.Strict().DecodeString(s)
	return b, err == nil && !strings.ContainsAny(s, "\r\n")
}

// str8 appends s with a one-byte length prefix. The caller must ensure that s has at most 255 bytes.
func str8[T ~string](b []byte, s T) []byte { return append(append(b, byte(len(s))), s...) }

func str32(b []byte, s string) []byte { return append(u32(b, uint32(len(s))), s...) }

func u32(b []byte, n uint32) []byte { return binary.BigEndian.AppendUint32(b, n) }

func u64[T ~uint64](b []byte, n T) []byte { return binary.BigEndian.AppendUint64(b, uint64(n)) }

// reader decodes fields from a byte slice. After the first missing or invalid field, the reader sets its field `bad`
// and returns zero values.
type reader struct {
	rest []byte
	bad  bool
}

func (r *reader) take(n uint32) []byte {
	if r.bad = r.bad || uint64(n) > uint64(len(r.rest)); r.bad {
		return nil
	}
	b := r.rest[:n]
	r.rest = r.rest[n:]
	return b
}

func (r *reader) fill(field []byte) { copy(field, r.take(uint32(len(field)))) }

func (r *reader) u8() byte {
	var b [1]byte
	r.fill(b[:])
	return b[0]
}

func (r *reader) u32() uint32 {
	var b [4]byte
	r.fill(b[:])
	return binary.BigEndian.Uint32(b[:])
}

func (r *reader) u64() uint64 {
	var b [8]byte
	r.fill(b[:])
	return binary.BigEndian.Uint64(b[:])
}

func (r *reader) str8() string { return r.text(uint32(r.u8())) }

func (r *reader) str32() string { return r.text(r.u32()) }

func (r *reader) text(n uint32) string {
	b := r.take(n)
	r.require(utf8.Valid(b))
	return string(b)
}

func (r *reader) require(ok bool) { r.bad = r.bad || !ok }

// done reports whether all fields were valid and no bytes remain.
func (r *reader) done() bool { return !r.bad && len(r.rest) == 0 }

func allZero(b []byte) bool {
	for _, c := range b {
		if c != 0 {
			return false
		}
	}
	return true
}
