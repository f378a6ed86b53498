// Package factor creates and checks authenticator codes (TOTP), recovery codes and passkeys (WebAuthn).
//
// It has no state. The state machine in fsm/user decides whether a correct code or signature is still unused, and limits guesses.
package factor

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"image/color"
	"net/url"
	"strings"
	"time"
	"unicode"

	"github.com/boombuler/barcode/qr"
	"github.com/pquerna/otp/hotp"
	"golang.org/x/text/unicode/norm"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/wire/twofactor"
)

// SecretBytes is the size of an authenticator app's secret, as RFC 4226 recommends.
const SecretBytes = 20

const (
	stepMS       = 30_000 // many apps ignore other parameters than 30 seconds, six digits and SHA-1
	codeBytesMax = 256

	recoveryBytes = 10 // too many to guess even with the stored hash, which can therefore be a fast one
)

var recoveryEncoding = base32.NewEncoding("0123456789abcdefghjkmnpqrstvwxyz")

// SealingPurpose binds the stored secret of an authenticator app to its factor ID.
func SealingPurpose(id string) string { return "authenticator " + id }

// DescribeTOTP returns what an authenticator app needs to generate the codes of a secret.
func DescribeTOTP(issuer string, u chat.UserID, secret []byte) (*twofactor.TOTPSetup, error) {
	label := func(name string) string {
		name = strings.NewReplacer(":", " ", "/", " ").Replace(name) // apps split the URI's path at these characters
		return strings.ReplaceAll(url.QueryEscape(name), "+", "%20") // and some display a plus sign instead of a space
	}
	key := base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(secret)
	uri := fmt.Sprintf("otpauth://totp/%s:%s?algorithm=SHA1&digits=6&issuer=%s&period=30&secret=%s", label(issuer), label(string(u)), label(issuer), key)
	image, err := qr.Encode(uri, qr.M, qr.Auto)
	if err != nil {
		return nil, chat.E(op, chat.Internal, "cannot create the QR code", nil) // the cause may quote the secret
	}
	setup := &twofactor.TOTPSetup{Secret: key, URI: uri}
	row := make([]byte, image.Bounds().Dx())
	for y := range row {
		for x := range row {
			row[x] = '0'
			if image.At(x, y) == color.Black {
				row[x] = '1'
			}
		}
		setup.QR = append(setup.QR, string(row))
	}
	return setup, nil
}

// MatchTOTP returns the start of the time step to which a code belongs. It tolerates one step in each direction.
func MatchTOTP(secret []byte, typed string, now time.Time) (atMS int64, ok bool) {
	code, current := normalize(typed), now.UnixMilli()/stepMS
	for step := current + 1; step >= current-1; step-- { // the latest first, so that a code which two steps share works only once
		if hotp.Validate(code, uint64(step), base32.StdEncoding.EncodeToString(secret)) {
			return step * stepMS, true
		}
	}
	return 0, false
}

// CheckCode turns an authenticator code or a recovery code into a proof, whether it is right or wrong.
func CheckCode(u chat.UserID, factors []user.Factor, typed string, now time.Time) user.Proof {
	if code := normalize(typed); len(code) == recoveryEncoding.EncodedLen(recoveryBytes) {
		return user.Proof{Kind: user.ByRecoveryCode, ID: recoveryHash(u, code)}
	}
	for i := range factors {
		if app := &factors[i]; !app.IsPasskey() {
			if atMS, ok := MatchTOTP(app.Key, typed, now); ok {
				return user.Proof{Kind: user.ByTOTP, ID: app.ID, AtMS: atMS}
			}
		}
	}
	return user.Proof{Kind: user.ByTOTP}
}

// RecoveryCodes derives a set of recovery codes and their hashes from a secret seed, so that a retry can return the same codes.
func RecoveryCodes(u chat.UserID, seed string) (codes, hashes []string) {
	for i := range user.RecoveryCodesMax {
		sum := sha256.Sum256(fmt.Appendf(nil, "recovery code %d %s", i, seed))
		code := recoveryEncoding.EncodeToString(sum[:recoveryBytes])
		codes, hashes = append(codes, code[:4]+"-"+code[4:8]+"-"+code[8:12]+"-"+code[12:]), append(hashes, recoveryHash(u, code))
	}
	return codes, hashes
}

func recoveryHash(u chat.UserID, code string) string {
	sum := sha256.Sum256([]byte(code + " " + string(u)))
	return string(sum[:])
}

// normalize drops separators, and converts capitals, the digits of any script, and the letters that look like 0 and 1.
func normalize(typed string) string {
	if len(typed) > codeBytesMax {
		return ""
	}
	return strings.Map(func(r rune) rune {
		switch r = unicode.ToLower(r); {
		case unicode.IsDigit(r):
			zero := r // Unicode has each script's digits in a run from 0 to 9
			for unicode.IsDigit(zero - 1) {
				zero--
			}
			return '0' + (r-zero)%10
		case r == 'o':
			return '0'
		case r == 'i', r == 'l':
			return '1'
		case unicode.IsLower(r):
			return r
		}
		return -1
	}, norm.NFKC.String(typed))
}
