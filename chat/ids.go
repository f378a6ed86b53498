package chat

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// ConvID identifies a conversation. The creator chooses the ID of a group conversation or channel (see
// [ValidID]). The ID of a direct conversation is derived from its two users (see [DirectID]).
type ConvID string

// UserID identifies a person or a bot. See [ValidUserID] for the syntax.
type UserID string

// DeviceID identifies one of a user's devices. See [ValidID] for the syntax.
type DeviceID string

// Seq is the sequence number of an entry in its conversation. Sequence numbers start at 1 and have no gaps.
type Seq uint64

// MsgNo is the number of messages in a conversation up to and including an entry. Unlike [Seq], it does not
// count edits, reactions or membership changes, so the difference between two values gives an unread count.
type MsgNo uint64

// Maximum lengths of IDs, in bytes. The storage format encodes the length of an ID in one byte.
const (
	IDBytesMax     = 64  // device IDs, and IDs of group conversations and channels
	UserIDBytesMax = 120 // user IDs
	ConvIDBytesMax = 255 // any conversation ID, including the longest [DirectID]
)

// ValidID reports whether s is a valid ID for a device, group conversation or channel: 1 to [IDBytesMax] bytes
// of ASCII letters, digits and "-_.:@~+".
func ValidID[T ~string | ~[]byte](s T) bool {
	if len(s) < 1 || len(s) > IDBytesMax {
		return false
	}
	for i := 0; i < len(s); i++ {
		if !idByte(s[i]) {
			return false
		}
	}
	return true
}

func idByte(b byte) bool {
	switch {
	case 'a' <= b && b <= 'z', 'A' <= b && b <= 'Z', '0' <= b && b <= '9':
		return true
	}
	switch b {
	case '-', '_', '.', ':', '@', '~', '+':
		return true
	}
	return false
}

// ClientID is an idempotency key: a UUID that the client assigns to a message so that the server stores the message
// only once, however often it is retried. Prefer version 7 UUIDs. They contain a timestamp, so the server can tell
// when an ID is older than the deduplication window ([ClientIDMemory]). The server rejects such an ID instead of
// risking a duplicate.
type ClientID [16]byte

// IsZero reports whether id is the zero value, which means that no ID is set.
func (id ClientID) IsZero() bool { return id == ClientID{} }

// String returns the canonical form of the UUID: lowercase hexadecimal digits in groups of 8-4-4-4-12.
func (id ClientID) String() string {
	return string(id.Append(make([]byte, 0, 36)))
}

// Append appends the canonical form of the UUID to b and returns the extended slice.
func (id ClientID) Append(b []byte) []byte {
	var t [36]byte
	hex.Encode(t[0:8], id[0:4])
	t[8] = '-'
	hex.Encode(t[9:13], id[4:6])
	t[13] = '-'
	hex.Encode(t[14:18], id[6:8])
	t[18] = '-'
	hex.Encode(t[19:23], id[8:10])
	t[23] = '-'
	hex.Encode(t[24:36], id[10:16])
	return append(b, t[:]...)
}

// Capitals records which of the 32 hexadecimal digits of a [ClientID] the sender wrote in uppercase. The lowest
// bit represents the first digit. Apple platforms write UUIDs in uppercase and expect the same spelling in the
// stored entry. Capitals does not affect an ID's identity or any hash.
type Capitals uint32

// CapitalsOf returns the positions of the uppercase digits in text, which must be a valid UUID.
func CapitalsOf(text string) (c Capitals) {
	bit := Capitals(1)
	for _, b := range []byte(text) {
		if 'A' <= b && b <= 'F' {
			c |= bit
		}
		if b != '-' {
			bit <<= 1
		}
	}
	return c
}

// Restore changes text, a UUID in canonical lowercase form, back to the capitalization that the sender used. It
// modifies text in place.
func (c Capitals) Restore(text []byte) {
	for i := 0; c != 0 && i < len(text); i++ {
		if text[i] == '-' {
			continue
		}
		if c&1 != 0 && text[i] >= 'a' {
			text[i] -= 'a' - 'A'
		}
		c >>= 1
	}
}

// TimeMS returns the timestamp of a version 7 UUID, in Unix milliseconds. For any other version, ok is false.
func (id ClientID) TimeMS() (ms int64, ok bool) {
	if id[6]>>4 != 7 {
		return 0, false
	}
	for _, b := range id[:6] {
		ms = ms<<8 | int64(b)
	}
	return ms, true
}

var errClientID = errors.New("expected a UUID such as 018f3c5e-7b1a-7000-8000-000000000001")

// ParseClientID parses a UUID in the 8-4-4-4-12 format. It accepts uppercase and lowercase digits.
func ParseClientID(s string) (ClientID, error) {
	var id ClientID
	if len(s) != 36 || s[8] != '-' || s[13] != '-' || s[18] != '-' || s[23] != '-' {
		return id, fmt.Errorf("invalid client ID of %d bytes: %w", len(s), errClientID)
	}
	var digits [32]byte
	n := 0
	for i := 0; i < len(s); i++ {
		if i == 8 || i == 13 || i == 18 || i == 23 {
			continue
		}
		digits[n] = s[i]
		n++
	}
	if _, err := hex.Decode(id[:], digits[:]); err != nil {
		return ClientID{}, fmt.Errorf("invalid client ID: %w", errClientID)
	}
	return id, nil
}

const directPrefix, directSeparator = "d~", "~"

// DirectID returns the ID of the direct conversation between two users. The order of the arguments does not
// matter.
func DirectID(a, b UserID) ConvID {
	if b < a {
		a, b = b, a
	}
	return ConvID(directPrefix + string(a) + directSeparator + string(b))
}

// DirectPeer returns the other participant if conv is a direct conversation (encrypted or not) of the user `self`.
// Otherwise it returns "".
func DirectPeer(conv ConvID, self UserID) UserID {
	if IsPrivate(conv) {
		conv = directPrefix + conv[len(privatePrefix):]
	}
	users, direct := strings.CutPrefix(string(conv), directPrefix)
	if !direct {
		return ""
	}
	a, b, _ := strings.Cut(users, directSeparator)
	for _, other := range []UserID{UserID(a), UserID(b)} {
		if conv == DirectID(self, other) {
			return other
		}
	}
	return ""
}

// ValidConvID reports whether s is a valid conversation ID: one that satisfies [ValidID], or the result of
// [DirectID], [PrivateDirectID] or [KeyLogID].
func ValidConvID[T ~string | ~[]byte](s T) bool {
	if ValidID(s) {
		return true
	}
	if len(s) > ConvIDBytesMax {
		return false
	}
	users, ok := strings.CutPrefix(string(s), directPrefix)
	a, b, both := strings.Cut(strings.TrimPrefix(users, directSeparator), directSeparator)
	return ok && (both && ValidUserID(a) && ValidUserID(b) || ValidUserID(users))
}

// ValidUserID reports whether s is a valid user ID: 1 to [UserIDBytesMax] bytes of printable ASCII without
// spaces. The following characters are not allowed, because they have a special meaning in URLs, lists or direct
// conversation IDs:
//
//	, ~ / \ " % ? #
func ValidUserID(s string) bool {
	if len(s) < 1 || len(s) > UserIDBytesMax {
		return false
	}
	for i := 0; i < len(s); i++ {
		switch b := s[i]; {
		case b <= ' ' || b >= 0x7f:
			return false
		case b == ',' || b == '~' || b == '/' || b == '\\' || b == '"' || b == '%' || b == '?' || b == '#':
			return false
		}
	}
	return true
}

// UserIDRule describes the syntax that [ValidUserID] accepts, for use in error messages.
const UserIDRule = `1 to 120 characters of printable ASCII without space , ~ / \ " % ? #`
