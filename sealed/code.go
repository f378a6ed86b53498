package sealed

import (
	"crypto/hkdf"
	"crypto/sha256"
	"slices"
	"strings"
	"unicode"

	"github.com/chatnode/chatnode/chat"
)

// crockford is Crockford's base32 alphabet. It omits U and the letters that look like digits.
const crockford = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"

// digits encodes the first 5n bits of b as n base32 digits.
func digits(b []byte, n int) string {
	out := make([]byte, n)
	for i := range out {
		var digit byte
		for bit := 5 * i; bit < 5*i+5; bit++ {
			digit = digit<<1 | b[bit/8]>>(7-bit%8)&1
		}
		out[i] = crockford[digit]
	}
	return string(out)
}

func grouped(s string, size int, between string) string {
	var groups []string
	for group := range slices.Chunk([]byte(s), size) {
		groups = append(groups, string(group))
	}
	return strings.Join(groups, between)
}

// typed normalizes a code that a user typed: it converts to uppercase, corrects look-alike letters and drops
// separators.
func typed(s string) string {
	return strings.Map(func(r rune) rune {
		switch r = unicode.ToUpper(r); {
		case r == 'O':
			return '0'
		case r == 'I', r == 'L':
			return '1'
		case unicode.IsSpace(r), unicode.Is(unicode.Pd, r), r == '\ufeff': // word processors turn hyphens into dashes
			return -1
		}
		return r
	}, s)
}

const recoveryDigits = 28 // 128 random bits and a 12-bit checksum that detects typing errors

func recoveryCode(seed [16]byte) string {
	sum := sha256.Sum256(seed[:])
	return digits(append(seed[:], sum[:]...), recoveryDigits)
}

func recoveryDevice(user chat.UserID, seed [16]byte) *Device {
	key := func(use string) [32]byte {
		return [32]byte(must(hkdf.Key(sha256.New, seed[:], []byte("chatnode recovery 1"), use, 32)))
	}
	return deviceOf(user, kindCode, key("sign"), key("box"))
}

// NewRecoveryCode generates a recovery code and returns it with the keys that are derived from it. A recovery code
// acts as a device in the key log: add its public keys (see [Device.Card]) with [UserLog.Change].
func NewRecoveryCode(user chat.UserID) (string, *Device) {
	for {
		var seed [16]byte
		random(seed[:])
		if d := recoveryDevice(user, seed); d.sign.Seed()[0] != 0 { // WebKitGTK cannot import such a key
			return grouped(recoveryCode(seed), 4, "-"), d
		}
	}
}

// ParseRecoveryCode derives the keys of a recovery code. It ignores case, spaces and hyphens, and returns
// [ErrMalformed] if the code was mistyped.
func ParseRecoveryCode(user chat.UserID, code string) (*Device, error) {
	if code = typed(code); len(code) != recoveryDigits {
		return nil, ErrMalformed
	}
	var seed [16]byte
	for bit := range 8 * len(seed) {
		digit := strings.IndexByte(crockford, code[bit/5]) // the comparison below rejects invalid digits
		seed[bit/8] |= byte(digit>>(4-bit%5)&1) << (7 - bit%8)
	}
	if recoveryCode(seed) != code {
		return nil, ErrMalformed
	}
	return recoveryDevice(user, seed), nil
}

// Code returns the user's key fingerprint. Two people compare fingerprints to confirm that they see the same devices
// and keys for this user. The fingerprint changes whenever those devices or keys change.
func (l *UserLog) Code() string {
	state := l.State()
	sum := sha256.Sum256(append([]byte("chatnode person 1"), state[:]...))
	return grouped(digits(sum[:], 20), 5, " ")
}
