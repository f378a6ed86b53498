package provider

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/service/push"
)

// SignatureHeader has the time at which a request to a hook was signed, and the signature.
const SignatureHeader = "Chatnode-Signature"

// Hook brings entries to programs.
type Hook struct{ Client *http.Client }

// Sign gives the header for a body.
func Sign(secret string, at time.Time, body []byte) string {
	t := strconv.FormatInt(at.Unix(), 10)
	h := hmac.New(sha256.New, []byte(secret))
	h.Write([]byte(t + ".")) // a hash never fails
	h.Write(body)
	return fmt.Sprintf("t=%s,v1=%s", t, hex.EncodeToString(h.Sum(nil)))
}

// Post posts a body. What is rejected, by any status but 2xx, is tried again; 410 ends the hook.
func (h *Hook) Post(ctx context.Context, t *push.Target, body []byte) push.Outcome {
	header := http.Header{"Content-Type": {"application/json"}, SignatureHeader: {Sign(t.Secret, time.Now(), body)}}
	o := post(ctx, h.Client, t.Endpoint, header, body)
	if o.Result != push.Accepted && o.status != 0 && o.status != http.StatusGone {
		o.Result = push.Rejected
	}
	return o.Outcome
}

// Send implements [push.Sender] for a hook that gets notices. As with entries, only 410 ends the hook, and a notice that
// meets any other status but 2xx is tried again.
func (h *Hook) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	body, err := json.Marshal(n)
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	o := h.Post(ctx, t, body)
	if o.Result == push.Rejected {
		o.Result, o.OfTarget = push.Later, true
	}
	return o
}
