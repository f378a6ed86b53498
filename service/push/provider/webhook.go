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

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/service/push"
)

// SignatureHeader is the header that carries the timestamp and signature of a webhook request.
const SignatureHeader = "Chatnode-Signature"

// Hook sends webhook requests.
type Hook struct {
	Client *http.Client
	Clock  *clustertime.Clock // nil means the system clock
}

// Sign returns the value of [SignatureHeader] for a request body.
func Sign(secret string, at time.Time, body []byte) string {
	t := strconv.FormatInt(at.Unix(), 10)
	h := hmac.New(sha256.New, []byte(secret))
	h.Write([]byte(t + ".")) // writing to a hash never fails
	h.Write(body)
	return fmt.Sprintf("t=%s,v1=%s", t, hex.EncodeToString(h.Sum(nil)))
}

// Post sends a signed webhook request. Status 410 removes the webhook. After any other status except 2xx, the delivery is retried.
func (h *Hook) Post(ctx context.Context, t *push.Target, body []byte) push.Outcome {
	header := http.Header{"Content-Type": {"application/json"}, SignatureHeader: {Sign(t.Secret, h.Clock.Now(), body)}}
	o := post(ctx, h.Client, t.Endpoint, header, body)
	if o.Result != push.Accepted && o.Status != 0 && endpoint.Classify(o.Status) != endpoint.Gone {
		o.Result = push.Rejected
	}
	return o.Outcome
}

// Send implements [push.Sender] for a webhook that receives notifications. As with webhooks that receive conversation entries, status 410
// removes the webhook, and an outage causes a retry. A rejected notification is not retried, because it would hold back all later ones.
func (h *Hook) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	body, err := json.Marshal(n)
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	o := h.Post(ctx, t, body)
	if o.Result == push.Rejected && endpoint.Classify(o.Status) == endpoint.Outage {
		o.Result, o.OfTarget = push.Later, true
	}
	return o
}
