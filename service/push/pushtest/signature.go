package pushtest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"strconv"
	"strings"
	"time"
)

const signatureLife = 5 * time.Minute

// checkSignature verifies a webhook request as docs/guides/webhooks-and-bots.md describes.
func checkSignature(secret, header string, body []byte) error {
	at, signature, ok := strings.Cut(strings.TrimPrefix(header, "t="), ",v1=")
	if !ok {
		return errors.New("the signature is malformed")
	}
	seconds, err := strconv.ParseInt(at, 10, 64)
	if err != nil || time.Since(time.Unix(seconds, 0)).Abs() > signatureLife {
		return errors.New("the request timestamp is invalid or too old")
	}
	h := hmac.New(sha256.New, []byte(secret))
	h.Write(append([]byte(at+"."), body...)) // writing to a hash never fails
	if want := hex.EncodeToString(h.Sum(nil)); !hmac.Equal([]byte(want), []byte(signature)) {
		return errors.New("the request signature does not match")
	}
	return nil
}
