package provider

import (
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/ergochat/webpush-go/v2"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/service/push"
)

const (
	topicBytes = 24 // 32 characters in base64, the limit for the Topic header

	// Every body is padded to webRecordBytes. Mozilla forwards the body to Android in base64, and the encoded body must fit into 4,096
	// bytes together with Mozilla's own fields.
	webRecordBytes = 2960
	webBytesMax    = 2800 // maximum size of the notification within a record
)

// Web sends notifications to browsers through Web Push (RFC 8030, 8291 and 8292).
type Web struct {
	Keys   func() []VAPID // new subscriptions use the first key
	Client *http.Client
	Clock  *clustertime.Clock // nil means the system clock

	mu     sync.Mutex           // guards the fields below
	tokens map[[3]string]string // cached VAPID tokens, by key, site and push service host
	since  time.Time
}

// Send implements [push.Sender].
func (w *Web) Send(ctx context.Context, t *push.Target, n *push.Notice) push.Outcome {
	key := VAPID{}
	for _, k := range w.Keys() {
		if k.Public() == t.Key {
			key = k
		}
	}
	if key == (VAPID{}) {
		return push.Outcome{Result: push.Gone, Err: errors.New("the browser subscribed with a VAPID key that has since been replaced")}
	}
	payload, err := fit(*n, webBytesMax, func(n *push.Notice) any { return n })
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	keys, err := webpush.DecodeSubscriptionKeys(t.Keys.Auth, t.Keys.P256DH)
	if err != nil { // the push service is not at fault
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	body, err := webpush.EncryptNotification(payload, keys, webRecordBytes)
	if err != nil {
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	authorization, err := w.authorization(key, t)
	if err != nil {
		return failed(err)
	}
	o := post(ctx, w.Client, t.Endpoint, http.Header{
		"Authorization": {authorization}, "Content-Encoding": {"aes128gcm"}, "Content-Type": {"application/octet-stream"},
		"Topic": {base64.RawURLEncoding.EncodeToString(topicOf(n))}, "Ttl": {lifetimeSeconds(n)}, "Urgency": {"high"},
	}, body)
	switch {
	case o.response == nil:
	case o.says("VapidPkHashMismatch"), o.says("do not correspond"): // match the error messages that Apple and Google return
		o.Result = push.Gone // the subscription was created for a different VAPID key
	case o.Status == http.StatusNotAcceptable, o.response.Header.Get("X-Wns-Status") == "channelthrottled": // Microsoft's rate limits
		after := endpoint.RetryAfter(o.response)
		return push.Outcome{Result: push.Later, OfTarget: true, After: after, Err: errors.New("the push service is rate limiting this subscription")}
	case o.Status == http.StatusForbidden, o.Status == http.StatusUnauthorized:
		return denied(o.Err, "check this node's clock, and that users reach the server under a public host name")
	}
	return o.Outcome
}

// Apple asks senders to renew their VAPID token at most once per hour.
const (
	webTokenLife = 2 * time.Hour
	webTokensMax = 1000
)

// authorization returns the Authorization header for a subscription's push service.
func (w *Web) authorization(key VAPID, t *push.Target) (header string, err error) {
	u, err := url.Parse(t.Endpoint)
	if err != nil {
		return "", err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if age(w.since) > webTokenLife || len(w.tokens) >= webTokensMax {
		w.tokens, w.since = make(map[[3]string]string), time.Now()
	}
	of := [3]string{key.Public(), t.Site, u.Host}
	if w.tokens[of] == "" {
		w.tokens[of], err = key.sign(u.Scheme+"://"+u.Host, t.Site, w.Clock.Now())
	}
	return w.tokens[of], err
}
