package chat

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// ConvID names a conversation: chosen by its creator ([ValidID]), or derived from its two
// users ([DirectID]).
type ConvID string

// UserID names a person or a bot, as an identity provider does: see [ValidUserID].
type UserID string

// DeviceID names one device of a user: see [ValidID].
type DeviceID string

// Seq is the number of an entry in its conversation: 1, 2, 3, … without gaps.
type Seq uint64

// MsgNo is the number of messages in a conversation up to some entry. The
// difference of two is a count of unread messages.
type MsgNo uint64

// Limits of ids. The log holds each behind a byte of length.
const (
	IDBytesMax     = 64 // devices, and conversations that are not direct
	UserIDBytesMax = 120
	ConvIDBytesMax = 255 // holds every [DirectID]
)

// ValidID reports whether s may be the id of a device or of a conversation that is not
// direct: 1 to [IDBytesMax] bytes of ASCII letters, digits and "-_.:@~+".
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

// ClientID is the id that a client gives a message so that any number of
// retries append it once. It is a UUID; version 7 lets the service refuse an id
// that is older than its memory instead of appending twice.
type ClientID [16]byte

// IsZero reports whether no id is given.
func (id ClientID) IsZero() bool { return id == ClientID{} }

// String gives the canonical form, 8-4-4-4-12 lower-case hexadecimal digits.
func (id ClientID) String() string {
	return string(id.Append(make([]byte, 0, 36)))
}

// Append appends the canonical form to b.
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

// Capitals says which of the 32 digits of a [ClientID] its sender wrote as capital letters, the first digit in the lowest
// bit. Apple's systems write all of them so, and look for the same text in the entry. It is not part of the id or of a hash.
type Capitals uint32

// CapitalsOf finds the capitals in the text of a valid id.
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

// Restore changes the canonical text of an id back to how it was written.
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

// TimeMS is the Unix time in milliseconds within a UUIDv7. ok is false for an
// id of another version.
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

// ParseClientID reads the canonical form of a UUID; hexadecimal digits of
// either case are taken.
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

// DirectID is the id of the conversation between two users, the same from either side.
func DirectID(a, b UserID) ConvID {
	if b < a {
		a, b = b, a
	}
	return ConvID(directPrefix + string(a) + directSeparator + string(b))
}

// DirectPeer is the other user of a direct conversation of self, private or not; "" for any other
// conversation.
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

// ValidConvID reports whether s may be the id of a conversation: as [ValidID], or a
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

// ValidUserID reports whether s may be a user id: 1 to [UserIDBytesMax] bytes of printable
// ASCII without space and without what URLs, lists and [DirectID] need for themselves:
// , ~ / \ " % ? #.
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

// UserIDRule says in errors what [ValidUserID] takes.
const UserIDRule = `1 to 120 characters of printable ASCII without space , ~ / \ " % ? #`
