package webhooks

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/safedial"
	"github.com/chatnode/chatnode/internal/webhooksig"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/wire"
)

const (
	requestTimeout   = 30 * time.Second
	responseBytesMax = 64 << 10
	retryAfterMax    = time.Hour
)

var errPlainHTTP = errors.New("http URLs are allowed only within the networks of the push.allow setting; use https")

// NewClient returns the HTTP client for webhooks. It follows no redirects, and uses plain HTTP only within the dialer's allowed networks.
func NewClient(dialer *safedial.Dialer) *http.Client {
	plain := *dialer
	plain.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		to, err := netip.ParseAddrPort(address)
		if err != nil || !slices.ContainsFunc(dialer.Allow, func(p netip.Prefix) bool { return p.Contains(to.Addr()) }) {
			return nil, errPlainHTTP
		}
		return dialer.Dial(ctx, network, address)
	}
	newTransport := func(d *safedial.Dialer) *http.Transport {
		return &http.Transport{
			DialContext: d.DialContext, ForceAttemptHTTP2: true, MaxResponseHeaderBytes: responseBytesMax, DisableCompression: true,
			MaxIdleConnsPerHost: webhook.LanesMax, IdleConnTimeout: time.Minute, TLSHandshakeTimeout: requestTimeout,
			HTTP2: &http.HTTP2Config{SendPingTimeout: requestTimeout / 2}, // otherwise retries would reuse a dead connection
		}
	}
	return &http.Client{
		Transport: byScheme{https: newTransport(dialer), http: newTransport(&plain)}, Timeout: requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// byScheme selects a transport by the scheme of the URL.
type byScheme struct{ https, http *http.Transport }

// RoundTrip implements [http.RoundTripper].
func (t byScheme) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme == "https" {
		return t.https.RoundTrip(r)
	}
	return t.http.RoundTrip(r)
}

// CloseIdleConnections is called by [http.Client.CloseIdleConnections].
func (t byScheme) CloseIdleConnections() {
	t.https.CloseIdleConnections()
	t.http.CloseIdleConnections()
}

// appendEvent appends an entry as a CloudEvent in JSON format. The source includes the cluster, because a restored cluster reuses
// sequence numbers.
func appendEvent(dst []byte, cluster string, e *chat.Entry) []byte {
	dst = strconv.AppendUint(append(dst, `{"specversion":"1.0","id":"`...), uint64(e.Seq), 10)
	dst = wire.AppendString(append(dst, `","source":`...), "chatnode://"+cluster+"/conversations/"+url.PathEscape(string(e.Conv)))
	dst = wire.AppendString(append(dst, `,"type":`...), "chatnode.entry."+wire.EntryTypeName(e.Type))
	dst = time.UnixMilli(e.TimeMS).UTC().AppendFormat(append(dst, `,"time":"`...), time.RFC3339Nano)
	dst = append(dst, `","datacontenttype":"application/json","data":`...)
	return append(changestream.AppendEntry(dst, e), '}')
}

// encode returns the body of a request and its media type. CloudEvents allows a batch only if the receiver has asked for it.
func encode(cluster string, w *webhook.Webhook, entries []chat.Entry) (body []byte, contentType string) {
	if w.Settings.MaxBatch == 0 {
		return appendEvent(nil, cluster, &entries[0]), "application/cloudevents+json; charset=utf-8"
	}
	for i := range entries {
		body = appendEvent(append(body, ','), cluster, &entries[i])
	}
	body[0] = '['
	return append(body, ']'), "application/cloudevents-batch+json; charset=utf-8"
}

// requestID returns the value of the webhook-id header. Receivers may drop a request whose ID they have seen, so two requests have the same
// ID exactly if they have the same events.
func requestID(cluster string, w *webhook.Webhook, entries []chat.Entry) string {
	b := fmt.Appendf(nil, "%s %s %d", cluster, w.Name, w.ID)
	for i := range entries {
		b = fmt.Appendf(b, " %s %d", entries[i].Conv, entries[i].Seq)
	}
	sum := sha256.Sum256(b)
	return "msg_" + hex.EncodeToString(sum[:16])
}

// statusError is a response other than 2xx. It omits the response's body, which may echo messages.
type statusError struct {
	status     int
	retryAfter time.Duration
}

func (e *statusError) Error() string {
	text := fmt.Sprintf("the endpoint returned %d %s", e.status, http.StatusText(e.status))
	if e.status/100 == 3 {
		text += ", but redirects are not followed"
	}
	return text
}

// post sends one request. Its errors do not contain the URL, which may have a secret.
func post(ctx context.Context, client *http.Client, cluster string, w *webhook.Webhook, entries []chat.Entry) error {
	now, secrets := clustertime.Now(), []string{w.Secret}
	if now.UnixMilli() < w.OldSecretEndMS {
		secrets = append(secrets, w.OldSecret)
	}
	signer, err := webhooksig.New(secrets...)
	if err != nil {
		return err
	}
	body, contentType := encode(cluster, w, entries)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.Settings.URL, bytes.NewReader(body))
	if err != nil {
		return withoutURL(err)
	}
	req.Header.Set("Content-Type", contentType)
	req.Header.Set("User-Agent", "chatnode")
	req.Header["Idempotency-Key"] = nil // not sent, but lets net/http retry if the endpoint has just closed an idle connection
	signer.Sign(req.Header, requestID(cluster, w, entries), now, body)
	resp, err := client.Do(req)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, responseBytesMax)) // only so that the connection can be reused
	if resp.StatusCode/100 == 2 {
		return nil
	}
	return &statusError{resp.StatusCode, backoff.RetryAfter(resp.Header.Get("Retry-After"), retryAfterMax)}
}

func withoutURL(err error) error {
	if request, ok := errors.AsType[*url.Error](err); ok {
		return request.Err
	}
	return err
}
