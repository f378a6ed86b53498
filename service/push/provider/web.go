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

	"github.com/chatnode/chatnode/service/push"
)

const (
	webTTL     = 24 * 3600 // seconds for which the service keeps a notice for a browser that is off
	topicBytes = 24        // 32 characters

	// Every body is padded to webRecordBytes. Mozilla forwards it to Android in base64, and that must fit into
	// 4,096 bytes together with its own fields.
	webRecordBytes = 2960
	webBytesMax    = 2800 // of the notice in it
)

// Web brings notices to browsers (RFC 8030, 8291, 8292).
type Web struct {
	Keys   func() []VAPID // the first is that of new subscriptions
	Client *http.Client

	mu     sync.Mutex           // guards the rest
	tokens map[[3]string]string // by key, site and service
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
	topic := sha256.Sum256([]byte(string(n.User) + " " + string(n.Conv)))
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
	case err != nil: // the keys of the browser are wrong, which says nothing of the service
		return push.Outcome{Result: push.Rejected, Err: err}
	}
	o := finish(resp)
	switch {
	case o.says("VapidPkHashMismatch"), o.says("do not correspond"): // Apple, Google
		o.Result = push.Gone // the subscription was made for another key
	case o.status == http.StatusNotAcceptable, resp.Header.Get("X-Wns-Status") == "channelthrottled": // Microsoft's throttles
		after := retryAfter(resp.Header.Get("Retry-After"))
		return push.Outcome{Result: push.Later, OfTarget: true, After: after, Err: errors.New("the push service is rate limiting this subscription")}
	case o.status == http.StatusForbidden, o.status == http.StatusUnauthorized:
		return denied(o.Err, "check this node's clock, and that users reach the server under a public host name")
	}
	return o.Outcome
}

// Apple asks senders to renew their token no more than once an hour. The library signs one for each request,
// good for twelve hours.
const (
	webTokenLife = 2 * time.Hour
	webTokensMax = 1000
)

// signed is a client that reuses the first token for each service.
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
