package provider

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"sync"
	"time"

	webpush "github.com/SherClockHolmes/webpush-go"

	"github.com/chatnode/chatnode/internal/endpoint"
	"github.com/chatnode/chatnode/service/push"
)

const (
	webTTL     = 24 * 3600 // seconds that the push service keeps a notification for an offline browser
	topicBytes = 24        // 32 characters in base64, the limit for the Topic header

	// Every body is padded to webRecordBytes. Mozilla forwards the body to Android in base64, and the encoded body must fit into 4,096
	// bytes together with Mozilla's own fields.
	webRecordBytes = 2960
	webBytesMax    = 2800 // maximum size of the notification within a record
)

// Web sends notifications to browsers through Web Push (RFC 8030, 8291 and 8292).
type Web struct {
	Keys   func() []VAPID // new subscriptions use the first key
	Client *http.Client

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
	topic := sha256.Sum256([]byte(string(n.User) + " " + n.Tag()))
	resp, err := webpush.SendNotificationWithContext(ctx, payload, &webpush.Subscription{
		Endpoint: t.Endpoint, Keys: webpush.Keys{P256dh: t.Keys.P256DH, Auth: t.Keys.Auth},
	}, &webpush.Options{
		HTTPClient: signed{w, key.Public(), t.Site}, Subscriber: t.Site,
		Topic: base64.RawURLEncoding.EncodeToString(topic[:topicBytes]), TTL: webTTL,
		Urgency: webpush.UrgencyHigh, VAPIDPublicKey: key.Public(), VAPIDPrivateKey: key.secret, RecordSize: webRecordBytes,
	})
	var request *url.Error
	switch {
	case errors.As(err, &request):
		return failed(err)
	case err != nil: // the subscription's keys are invalid; the push service is not at fault
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	o := finish(resp)
	switch {
	case o.says("VapidPkHashMismatch"), o.says("do not correspond"): // match the error messages that Apple and Google return
		o.Result = push.Gone // the subscription was created for a different VAPID key
	case o.Status == http.StatusNotAcceptable, resp.Header.Get("X-Wns-Status") == "channelthrottled": // Microsoft's rate limits
		after := endpoint.RetryAfter(resp)
		return push.Outcome{Result: push.Later, OfTarget: true, After: after, Err: errors.New("the push service is rate limiting this subscription")}
	case o.Status == http.StatusForbidden, o.Status == http.StatusUnauthorized:
		return denied(o.Err, "check this node's clock, and that users reach the server under a public host name")
	}
	return o.Outcome
}

// Apple asks senders to renew their VAPID authentication token at most once per hour. The Web Push library signs a new token for each
// request, valid for twelve hours, so tokens are cached here.
const (
	webTokenLife = 2 * time.Hour
	webTokensMax = 1000
)

// signed is an HTTP client that reuses the first VAPID token for each push service.
type signed struct {
	*Web
	key, site string
}

// Do implements [webpush.HTTPClient].
func (s signed) Do(r *http.Request) (*http.Response, error) {
	s.mu.Lock()
	if age(s.since) > webTokenLife || len(s.tokens) >= webTokensMax {
		s.tokens, s.since = make(map[[3]string]string), time.Now()
	}
	of := [3]string{s.key, s.site, r.URL.Host}
	s.tokens[of] = cmp.Or(s.tokens[of], r.Header.Get("Authorization"))
	r.Header.Set("Authorization", s.tokens[of])
	s.mu.Unlock()
	return s.Client.Do(r)
}
