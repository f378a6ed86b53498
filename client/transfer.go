package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/net/stall"
)

// Limits for file transfers.
const (
	uploadsMax       = 4 // concurrent uploads; the server's limit per user
	idleConnsMax     = 16
	idleConnTime     = 30 * time.Second
	answerBytesMax   = 64 << 10
	transferBufBytes = 256 << 10
)

// fileRoutes is the state that a client's transfers share. Files use HTTP instead of the WebSocket, so that they
// do not delay messages.
type fileRoutes struct {
	transport *http.Transport
	bases     []string
	uploads   chan struct{} // semaphore that limits concurrent uploads
	node      atomic.Int64  // index, in the field `bases`, of the last node that responded successfully
	bodyBytes atomic.Int64  // request body size limit; lowered when a proxy rejects a body
	token     atomic.Pointer[string]
}

// routes returns the shared transfer state. It is created on first use, because most clients in a load test
// never transfer a file.
func (c *Client) routes() *fileRoutes {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.files != nil {
		return c.files
	}
	way := c.route()
	c.files = &fileRoutes{uploads: make(chan struct{}, uploadsMax), transport: &http.Transport{
		DialContext: way.open, Proxy: way.find, TLSClientConfig: c.cfg.TLS, TLSHandshakeTimeout: c.cfg.DialTimeout,
		MaxIdleConnsPerHost: idleConnsMax, IdleConnTimeout: idleConnTime, DisableCompression: true, WriteBufferSize: transferBufBytes,
	}}
	for _, socket := range c.addresses {
		socket, _, _ = strings.Cut(socket, "?")
		base, _ := BaseURL(socket) // Dial has already validated the address
		c.files.bases = append(c.files.bases, base)
	}
	if !c.cfg.InOrder {
		c.files.node.Store(rand.Int64N(int64(len(c.addresses))))
	}
	c.files.bodyBytes.Store(bodyBytesFirst)
	return c.files
}

// closeRoutes closes the idle HTTP connections.
func (c *Client) closeRoutes() {
	c.mu.Lock()
	files := c.files
	c.mu.Unlock()
	if files != nil {
		files.transport.CloseIdleConnections()
	}
}

// KeepsFiles reports whether the server accepts file uploads.
func (c *Client) KeepsFiles() bool { return slices.Contains(c.Welcome().Features, "files") }

func filePath(conv chat.ConvID, file string) string {
	path := "/v1/files/" + url.PathEscape(string(conv))
	if file != "" {
		path += "/" + url.PathEscape(file)
	}
	return path
}

// transfer is one operation that may take many HTTP requests, possibly to several nodes.
type transfer struct {
	*fileRoutes
	c        *Client
	op       string
	key      chat.ClientID // the idempotency key of every PUT and DELETE request that has none of its own
	at       int64         // index of the current node in the list of base URLs
	moved    int64         // time of the last progress, from mono.Now
	failures int           // failures since the last progress
	renewed  bool          // the token was renewed since the last progress
}

// transfer calls the function `do` with a context that is also canceled when the client is closed.
func (c *Client) transfer(ctx context.Context, op string, do func(context.Context, *transfer) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	defer watch.Wait()
	defer cancel()
	watch.Go(func() {
		select {
		case <-c.done:
			cancel()
		case <-ctx.Done():
		}
	})
	routes := c.routes()
	return do(ctx, &transfer{fileRoutes: routes, c: c, op: op, key: NewID(), at: routes.node.Load(), moved: mono.Now()})
}

func (t *transfer) progressed() { t.moved, t.failures, t.renewed = mono.Now(), 0, false }

// retry handles the error err by switching to the next node and waiting for a backoff delay. It returns an error if
// the transfer should not be retried.
func (t *transfer) retry(ctx context.Context, err error) error {
	code := chat.CodeOf(err)
	_, typed := errors.AsType[*chat.Error](err)
	switch {
	case ctx.Err() != nil:
		return contextError(ctx, t.op)
	case code == chat.Unauthenticated && !t.renewed: // the token may expire during a long transfer
		t.renewed = true
		t.token.Store(nil)
		return nil
	case !typed || !retryable(code) || mono.Since(t.moved) > t.c.cfg.SendTimeout:
		return err
	}
	t.c.log.Info("retrying an HTTP request after an error", "op", t.op, "err", err)
	t.at = (t.at + 1) % int64(len(t.bases))
	return t.pause(ctx, retryAfter(err))
}

func (t *transfer) pause(ctx context.Context, least time.Duration) error {
	t.failures++
	if !mono.Sleep(ctx, max(least, jitter(t.c.cfg.BackoffMin, t.c.cfg.BackoffMax, t.failures-1))) {
		return contextError(ctx, t.op)
	}
	return nil
}

// persist calls the function `attempt` until that function succeeds or fails permanently.
func (t *transfer) persist(ctx context.Context, attempt func() error) error {
	for {
		err := attempt()
		if err == nil {
			return nil
		}
		if err := t.retry(ctx, err); err != nil {
			return err
		}
	}
}

// request is one HTTP request of a transfer.
type request struct {
	method, path string
	header       http.Header
	token        *string           // nil for the token source's
	body         *io.SectionReader // nil for none
	sent         func(bytes int64) // called with the number of body bytes sent so far; may be nil
}

var (
	errStalled  = errors.New("the transfer stalled and timed out: no data was sent or received over HTTP")
	errProxy413 = errors.New("a proxy in front of the server rejects requests of this size; raise its request body limit")
)

// exchange sends one request and passes a successful response to the function `read`. Reads from the body fail if the
// node stops sending data.
func (t *transfer) exchange(ctx context.Context, r request, read func(*http.Response, io.Reader) error) error {
	token, err := t.bearer(ctx, r)
	if err != nil {
		return err
	}
	ctx, watchdog := stall.Watch(ctx, t.c.cfg.AnswerTimeout, errStalled)
	defer watchdog.Stop()
	base := t.bases[t.at]
	broken := func(err error) error {
		return fault(t.op, chat.Unavailable, "the connection to "+base+" failed", cmp.Or(context.Cause(ctx), err))
	}
	req, err := http.NewRequestWithContext(ctx, r.method, base+r.path, nil)
	if err != nil {
		return err
	}
	if r.header != nil {
		req.Header = r.header.Clone()
	}
	if (r.method == http.MethodPut || r.method == http.MethodDelete) && req.Header.Get("Idempotency-Key") == "" {
		req.Header.Set("Idempotency-Key", t.key.String())
	}
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("User-Agent", t.c.cfg.Agent)
	body := &requestBody{request: r, alive: watchdog.Progress}
	if r.body != nil && r.body.Size() > 0 {
		req.Body, req.ContentLength = io.NopCloser(body), r.body.Size()
	}
	resp, err := t.transport.RoundTrip(req)
	if err == nil {
		defer resp.Body.Close()
	}
	if unreadable := body.finish(); unreadable != nil {
		return unreadableFile(unreadable)
	}
	if err != nil {
		return broken(err)
	}
	answer := &responseBody{body: watchdog.Reader(resp.Body), broken: broken}
	if resp.StatusCode/100 != 2 {
		return t.refusal(base, resp, answer)
	}
	t.node.Store(t.at)
	return read(resp, answer)
}

// callHTTP sends a request to any available node, and retries it after temporary errors. It decodes a JSON response of up to bytesMax
// bytes into `out`, unless that is nil.
func (c *Client) callHTTP(ctx context.Context, op string, r request, bytesMax int64, out any) error {
	return c.transfer(ctx, op, func(ctx context.Context, t *transfer) error {
		return t.persist(ctx, func() error {
			if r.body != nil {
				r.body = io.NewSectionReader(r.body.Outer()) // rewind, because an earlier attempt may have read the body
			}
			return t.call(ctx, r, bytesMax, out)
		})
	})
}

// call is one attempt of [Client.callHTTP].
func (t *transfer) call(ctx context.Context, r request, bytesMax int64, out any) error {
	return t.exchange(ctx, r, func(_ *http.Response, body io.Reader) error {
		b, err := io.ReadAll(io.LimitReader(body, bytesMax))
		if err == nil && out != nil && json.Unmarshal(b, out) != nil {
			return fault(t.op, chat.Invalid, "unexpected response from "+t.bases[t.at]+"; check that this is a chatnode server", nil)
		}
		return err
	})
}

func bodyOf(b []byte) *io.SectionReader {
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

func (t *transfer) bearer(ctx context.Context, r request) (string, error) {
	if token := cmp.Or(r.token, t.token.Load()); token != nil {
		return *token, nil
	}
	token, err := t.c.tokens(ctx)
	if code := chat.CodeOf(err); code == chat.Unauthenticated || code == chat.Forbidden {
		return "", fault(t.op, code, "cannot get a token from the token source", err)
	} else if err != nil {
		return "", fault(t.op, chat.Unavailable, "cannot get a token from the token source", err)
	}
	if err := t.checkToken(ctx, token); err != nil {
		return "", err
	}
	t.token.Store(&token)
	return token, nil
}

// problem returns the error in a node's response body, or nil if the body is not from a node.
func problem(op string, body []byte) error {
	p, ok := jsonapi.Problem(body)
	if !ok {
		return nil
	}
	e := fault(op, p.Code, p.Msg, nil).WithReason(p.Reason).WithArgs(p.Args)
	e.RetryAfter = min(p.RetryAfter, retryAfterMaxMS*time.Millisecond)
	return e
}

// refusal converts an HTTP error response from a node or proxy to an error.
func (t *transfer) refusal(base string, resp *http.Response, body io.Reader) error {
	b, _ := io.ReadAll(io.LimitReader(body, answerBytesMax)) // without a complete body, the status decides
	if err := problem(t.op, b); err != nil {
		return err
	}
	said := fmt.Sprintf("%s returned HTTP status %d", base, resp.StatusCode)
	switch status := resp.StatusCode; {
	case status == http.StatusRequestEntityTooLarge:
		return fault(t.op, chat.TooLarge, said, errProxy413)
	case status >= 500, status == http.StatusRequestTimeout, status == http.StatusTooManyRequests:
		return fault(t.op, chat.Unavailable, said, nil)
	default:
		return fault(t.op, chat.Invalid, said+": check that the proxy in front of the server forwards all paths under /v1/, including /v1/files", nil)
	}
}

// requestBody guards access to the caller's data, because the transport may keep reading after it has returned
// the response.
type requestBody struct {
	request
	alive func()

	mu       sync.Mutex // guards the fields below, and is held while the caller's code runs
	taken    int64
	finished bool
	failed   error
}

// Read implements [io.Reader].
func (b *requestBody) Read(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.finished {
		return 0, io.ErrClosedPipe
	}
	n, err := b.body.Read(p)
	if b.taken += int64(n); err != nil && b.taken < b.body.Size() {
		b.failed = err
	}
	if b.sent != nil && n > 0 {
		b.sent(b.taken)
	}
	b.alive()
	return n, err
}

// finish blocks further reads, and returns any error from reading the caller's data.
func (b *requestBody) finish() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.finished = true
	return b.failed
}

// responseBody converts the read errors of a response body with the function `broken`.
type responseBody struct {
	body   io.Reader
	broken func(error) error
}

// Read implements [io.Reader].
func (b *responseBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		err = b.broken(err)
	}
	return n, err
}
