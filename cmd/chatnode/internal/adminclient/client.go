// Package adminclient sends the HTTP requests of the chatnode commands to a node: the admin API, and the account routes that the SDK does
// not cover. Its errors carry the server's error code and tell the user what to check.
package adminclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// Timeout limits every request except those of [Client.Open], [Client.Download] and [Client.Upload].
const Timeout = 20 * time.Second

// EmailTimeout replaces [Timeout] for a request that waits for its turn at the SMTP server, and then for the server.
const EmailTimeout = 3 * time.Minute

// UsersPath is the admin route for user accounts.
const UsersPath = "/v1/admin/users"

// HTTP follows a redirect only within a server, or to HTTPS on the same host. Go's default client would resend a request's password or
// refresh token to any host.
var HTTP = &http.Client{Transport: transport, CheckRedirect: func(next *http.Request, earlier []*http.Request) error {
	from, to := earlier[len(earlier)-1].URL, next.URL
	upgrades := from.Scheme == "http" && to.Scheme == "https" && to.Hostname() == from.Hostname()
	if len(earlier) < redirectsMax && (upgrades || to.Scheme == from.Scheme && to.Host == from.Host) {
		return nil
	}
	return http.ErrUseLastResponse
}}

const redirectsMax = 10

var transport = func() *http.Transport {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.HTTP2 = stall.Pings(Timeout)
	t.MaxIdleConnsPerHost = 16 // a backup downloads several attachments at once, and would otherwise keep reconnecting
	return t
}()

// Client sends requests to the client port of one node.
type Client struct {
	Base  string             // such as "http://127.0.0.1:7400"
	Token client.TokenSource // called for every request, so that a command can outlive its first token; nil sends no credentials
	Node  Endpoint           // provides the server's time; zero unless the server was probed

	timeout time.Duration // replaces Timeout
}

// WithTimeout returns a copy of the client with another timeout.
func (c *Client) WithTimeout(timeout time.Duration) *Client {
	other := *c
	other.timeout = timeout
	return &other
}

// Get sends a GET request and decodes the JSON response into result.
func (c *Client) Get(ctx context.Context, path string, result any) error {
	return c.Do(ctx, http.MethodGet, path, nil, result)
}

// Profiles returns the profiles of up to 100 users.
func (c *Client) Profiles(ctx context.Context, users ...chat.UserID) ([]client.Profile, error) {
	ids := make([]string, len(users))
	for i, u := range users {
		ids[i] = string(u)
	}
	var answer struct{ Users []client.Profile }
	err := c.Get(ctx, "/v1/users?ids="+url.QueryEscape(strings.Join(ids, ",")), &answer)
	return answer.Users, err
}

// Post sends body as JSON and decodes the JSON response into result.
func (c *Client) Post(ctx context.Context, path string, body, result any) error {
	return c.Do(ctx, http.MethodPost, path, body, result)
}

// Do sends a request, with body as JSON unless it is nil, and decodes the JSON response into result.
func (c *Client) Do(ctx context.Context, method, path string, body, result any) error {
	b, err := c.Fetch(ctx, method, path, body)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, result); err != nil {
		return fmt.Errorf("cannot parse the response from %s: %w", c.Base, err)
	}
	return nil
}

// Fetch is like [Client.Do], but returns the response body without decoding it.
func (c *Client) Fetch(ctx context.Context, method, path string, body any) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(c.timeout, Timeout))
	defer cancel()
	response, err := c.send(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	defer response.Close()
	b, err := io.ReadAll(io.LimitReader(response, jsonapi.ResponseBytesMax))
	if err != nil {
		return nil, c.interrupted(err)
	}
	return b, nil
}

// Open sends a GET request and returns the response body, which the caller must close. It has no deadline, but fails if the node sends
// nothing for idleTimeout.
func (c *Client) Open(ctx context.Context, path string, idleTimeout time.Duration) (io.ReadCloser, error) {
	return c.open(ctx, path, nil, idleTimeout)
}

func (c *Client) open(ctx context.Context, path string, request any, idleTimeout time.Duration) (io.ReadCloser, error) {
	method := http.MethodGet
	if request != nil {
		method = http.MethodPost
	}
	ctx, watchdog := stall.Watch(ctx, idleTimeout, fmt.Errorf("the node sent no data for %v", idleTimeout))
	body, err := c.send(ctx, method, path, request)
	if err != nil {
		watchdog.Stop()
		return nil, err
	}
	return watchedBody{watchdog.Reader(body), body, watchdog}, nil
}

type watchedBody struct {
	io.Reader
	body     io.Closer
	watchdog *stall.Watchdog
}

// Close implements [io.Closer].
func (b watchedBody) Close() error {
	defer b.watchdog.Stop()
	return b.body.Close()
}

// Download is like [Client.Open], but copies the response into w. Errors from w are returned unchanged. If request is not nil,
// Download posts it as JSON.
func (c *Client) Download(ctx context.Context, path string, request any, idleTimeout time.Duration, w io.Writer) error {
	body, err := c.open(ctx, path, request, idleTimeout)
	if err != nil {
		return err
	}
	defer body.Close()
	buf := downloadBuffers.Get().(*downloadBuffer)
	defer downloadBuffers.Put(buf)
	for {
		n, err := body.Read(buf[:])
		if _, err := w.Write(buf[:n]); err != nil {
			return err
		}
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return c.interrupted(err)
		}
	}
}

type downloadBuffer [256 << 10]byte

// downloadBuffers saves a backup from allocating a buffer for each attachment.
var downloadBuffers = sync.Pool{New: func() any { return new(downloadBuffer) }}

// Upload sends size bytes from r with a PUT request. It has no deadline, but fails if the request makes no progress for idleTimeout.
// Errors from r are wrapped.
func (c *Client) Upload(ctx context.Context, path string, size int64, idleTimeout time.Duration, r io.Reader) error {
	ctx, watchdog := stall.Watch(ctx, idleTimeout, fmt.Errorf("the node accepted no data for %v", idleTimeout))
	defer watchdog.Stop()
	req, err := c.newRequest(ctx, http.MethodPut, path, nil)
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/octet-stream")
	if size > 0 {
		req.Body, req.ContentLength, req.GetBody = io.NopCloser(io.TeeReader(r, progress{watchdog})), size, nil
		req.Header.Set("Expect", "100-continue") // so that the rejection of a large file is not lost when the node closes the connection
	}
	response, err := c.exchange(req)
	if err != nil {
		return err
	}
	defer response.Close()
	_, _ = io.Copy(io.Discard, response) // only to reuse the connection
	return nil
}

// progress is a writer that reports each write to a watchdog.
type progress struct{ *stall.Watchdog }

func (p progress) Write(b []byte) (int, error) {
	p.Progress()
	return len(b), nil
}

// Command posts an admin request and checks that the response echoes it. A node always echoes these requests, so any other response comes
// from a different kind of server, and nothing was done.
func Command[T comparable](ctx context.Context, c *Client, path string, request T) error {
	var echo T
	err := c.Post(ctx, path, request, &echo)
	if err == nil && echo != request {
		err = c.NotANode()
	}
	return err
}

// NotANode returns the error for a response that did not come from a chatnode node.
func (c *Client) NotANode() error {
	return fmt.Errorf("the server at %s is not a chatnode node: check that --addr is a node's client address", c.Base)
}

func (c *Client) interrupted(err error) error {
	return humanize.New("request", chat.Unavailable, "the response from "+c.Base+" was interrupted", err)
}

// send returns the body of a successful response, and converts any other response into an error.
func (c *Client) send(ctx context.Context, method, path string, body any) (io.ReadCloser, error) {
	req, err := c.newRequest(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	return c.exchange(req)
}

func (c *Client) newRequest(ctx context.Context, method, path string, body any) (_ *http.Request, err error) {
	var token string
	if c.Token != nil {
		if token, err = c.Token(ctx); err != nil {
			return nil, err
		}
	}
	req, err := jsonapi.NewRequest(ctx, method, c.Base+path, token, body)
	if err == nil && method != http.MethodGet {
		// A proxy may retry the request on another node. The name is in lower case so that net/http does not retry it too, because some
		// routes ignore keys.
		req.Header["idempotency-key"] = []string{client.NewID().String()}
	}
	return req, err
}

func (c *Client) exchange(req *http.Request) (io.ReadCloser, error) {
	resp, err := HTTP.Do(req)
	if err != nil {
		return nil, unreachable(c.Base, err)
	}
	if resp.StatusCode/100 != 2 {
		defer resp.Body.Close()
		return nil, c.problem(resp)
	}
	return resp.Body, nil
}

// problem converts an application/problem+json response into an error with the same code.
func (c *Client) problem(resp *http.Response) error {
	body, err := io.ReadAll(io.LimitReader(resp.Body, jsonapi.ResponseBytesMax))
	if err != nil {
		return c.interrupted(err)
	}
	if problem, ok := jsonapi.Problem(body); ok {
		return problem
	}
	if to, err := resp.Location(); err == nil {
		return fmt.Errorf("the server at %s redirects to %s://%s: if that is your chatnode server, pass it to --addr", c.Base, to.Scheme, to.Host)
	}
	return fmt.Errorf("unexpected response from %s (HTTP %d): %.200q", c.Base, resp.StatusCode, body)
}
