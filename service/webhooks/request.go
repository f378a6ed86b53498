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
	"github.com/chatnode/chatnode/internal/net/endpoint"
	"github.com/chatnode/chatnode/internal/net/safedial"
	"github.com/chatnode/chatnode/internal/net/webhooksig"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/wire"
)

const (
	requestTimeout   = 30 * time.Second
	responseBytesMax = 64 << 10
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
func appendEvent(dst []byte, cluster string, e *chat.Entry, reference bool) []byte {
	typeName := wire.EntryTypeName(e.Type)
	if reference {
		typeName = "reference"
	}
	dst = strconv.AppendUint(append(dst, `{"specversion":"1.0","id":"`...), uint64(e.Seq), 10)
	dst = wire.AppendString(append(dst, `","source":`...), "chatnode://"+cluster+"/conversations/"+url.PathEscape(string(e.Conv)))
	dst = wire.AppendString(append(dst, `,"type":`...), "chatnode.entry."+typeName)
	dst = time.UnixMilli(e.TimeMS).UTC().AppendFormat(append(dst, `,"time":"`...), time.RFC3339Nano)
	dst = append(dst, `","datacontenttype":"application/json","data":`...)
	if reference {
		return append(endpoint.AppendReference(dst, e, wire.EntryTypeName(e.Type)), '}')
	}
	return append(changestream.AppendEntry(dst, e), '}')
}

// request is an encoded request that is not signed yet.
type request struct {
	id, contentType string
	body            []byte
	events          int
}

// newRequest encodes entries, or references to them. CloudEvents allows a batch only if the receiver has asked for it.
func newRequest(cluster string, w *webhook.Webhook, entries []chat.Entry, reference bool) request {
	r := request{id: requestID(cluster, w, entries), events: len(entries)}
	if reference {
		r.id += "_reference"
	}
	if w.Settings.MaxBatch == 0 {
		r.body, r.contentType = appendEvent(nil, cluster, &entries[0], reference), "application/cloudevents+json; charset=utf-8"
		return r
	}
	for i := range entries {
		r.body = appendEvent(append(r.body, ','), cluster, &entries[i], reference)
	}
	r.body[0] = '['
	r.body, r.contentType = append(r.body, ']'), "application/cloudevents-batch+json; charset=utf-8"
	return r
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

// post sends one request. Its errors do not contain the URL, which may have a secret.
func post(ctx context.Context, client *http.Client, w *webhook.Webhook, r request, now time.Time) error {
	secrets := []string{w.Secret}
	if now.UnixMilli() < w.OldSecretEndMS {
		secrets = append(secrets, w.OldSecret)
	}
	signer, err := webhooksig.New(secrets...)
	if err != nil {
		return err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, w.Settings.URL, bytes.NewReader(r.body))
	if err != nil {
		return endpoint.WithoutURL(err)
	}
	req.Header.Set("Content-Type", r.contentType)
	req.Header.Set("User-Agent", "chatnode")
	req.Header["Idempotency-Key"] = nil // not sent, but lets net/http retry if the endpoint has just closed an idle connection
	signer.Sign(req.Header, r.id, now, r.body)
	resp, err := client.Do(req)
	if err != nil {
		return endpoint.WithoutURL(err)
	}
	defer resp.Body.Close()
	_, _ = io.Copy(io.Discard, io.LimitReader(resp.Body, responseBytesMax)) // only so that the connection can be reused
	return endpoint.Check(resp)
}
