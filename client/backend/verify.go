package backend

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const (
	webhookTolerance = 5 * time.Minute
	webhookBytesMax  = 32 << 20
)

// VerifyWebhook verifies the Standard Webhooks signature of a request from the before-send webhook or from a cluster webhook, and returns
// the request's body. A secret begins with "whsec_". Pass the old and the new secret while you rotate it.
//
// If the signature is invalid or more than 5 minutes old, the error has the code [chat.Unauthenticated]. For the webhook of a single
// user, use ReadHook in package client.
func VerifyWebhook(r *http.Request, secrets ...string) ([]byte, error) {
	const op = "webhook"
	body, err := io.ReadAll(io.LimitReader(r.Body, webhookBytesMax+1))
	if err != nil {
		return nil, humanize.New(op, chat.Unavailable, "cannot read the webhook request body", err)
	}
	if len(body) > webhookBytesMax {
		return nil, humanize.New(op, chat.TooLarge, fmt.Sprintf("the webhook request body exceeds the limit of %d bytes", webhookBytesMax), nil)
	}
	timestamp, valid := r.Header.Get("Webhook-Timestamp"), false
	for _, secret := range secrets {
		encoded, prefixed := strings.CutPrefix(strings.TrimSpace(secret), "whsec_")
		key, err := base64.StdEncoding.DecodeString(encoded)
		if !prefixed || err != nil || len(key) == 0 {
			return nil, invalid("a webhook secret must be whsec_ followed by a key in base64")
		}
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(r.Header.Get("Webhook-Id") + "." + timestamp + ".")) // a hash never fails
		mac.Write(body)
		want := []byte("v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil)))
		valid = valid || slices.ContainsFunc(strings.Fields(r.Header.Get("Webhook-Signature")), func(s string) bool { return hmac.Equal([]byte(s), want) })
	}
	if !valid {
		return nil, humanize.New(op, chat.Unauthenticated, "invalid webhook signature: check that the secret is the webhook's current secret", nil)
	}
	if seconds, err := strconv.ParseInt(timestamp, 10, 64); err != nil || time.Since(time.Unix(seconds, 0)).Abs() > webhookTolerance {
		return nil, humanize.New(op, chat.Unauthenticated,
			"the webhook request's timestamp is more than 5 minutes off: the request is a replay, or this machine's clock is wrong", err)
	}
	return body, nil
}
