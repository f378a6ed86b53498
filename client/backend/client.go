// Package backend is the server-side client for chatnode. An application's server uses it to issue tokens for its users, manage users and
// conversations, and verify webhooks. It calls the HTTP API and needs no closing. To chat as one user, use package client instead.
//
// Errors carry a machine-readable code; read it with [chat.CodeOf]. docs/guides/server-side-client.md is a tutorial.
package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/net/jsonapi"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

const (
	attemptTimeout = 20 * time.Second
	retryFor       = 30 * time.Second // longer than an election

	unparsable = "cannot parse the response; check that the address belongs to a chatnode server"
)

var retryDelays = backoff.Policy{Min: 100 * time.Millisecond, Max: 4 * time.Second, Jitter: true}

// Config is the configuration of a [Client]. Set exactly one of Secret and Token.
type Config struct {
	// Addresses lists the nodes or a reverse proxy, in the format of [client.Dial]. Additional addresses are used for failover.
	Addresses []string

	// Secret is the cluster's auth secret. With it, the client can issue tokens and call every route.
	Secret   []byte
	Audience string      // the value of the setting auth.audience, if the cluster has one
	User     chat.UserID // the sender of the application's messages, and its name in the audit log; the default is "app"

	// Token supplies the credentials of a program that does not have the secret. The token's scope determines which methods work.
	Token client.TokenSource

	HTTP *http.Client // nil means http.DefaultClient, with room for more idle connections unless the program has replaced its transport
}

// Client calls the HTTP API on behalf of an application. It is safe for concurrent use.
type Client struct {
	nodes     []string
	user      chat.UserID
	signer    *auth.HS256 // nil without the secret
	token     client.TokenSource
	http      *http.Client // nil for the default
	preferred atomic.Int64 // the index of the node to try first
}

// New returns a Client. It does not contact the server.
func New(cfg Config) (*Client, error) {
	c := &Client{user: cmp.Or(cfg.User, "app"), token: cfg.Token, http: cfg.HTTP}
	for _, address := range cfg.Addresses {
		base, err := client.BaseURL(address)
		if err != nil {
			return nil, humanize.New("backend", chat.Invalid, fmt.Sprintf("invalid server address %q (expected HOST:PORT or https://HOST:PORT)", address), err)
		}
		c.nodes = append(c.nodes, base)
	}
	switch {
	case len(c.nodes) == 0:
		return nil, invalid("specify the address of at least one node")
	case (len(cfg.Secret) == 0) == (cfg.Token == nil):
		return nil, invalid("set exactly one of Config.Secret (the cluster's auth secret) and Config.Token")
	case cfg.Token != nil:
		return c, nil
	}
	var err error
	if c.signer, err = auth.NewHS256(cfg.Secret, cfg.Audience); err != nil {
		return nil, err
	}
	return c, nil
}

// Request is a call to a route of the HTTP API; see docs/reference/http-api.md.
type Request struct {
	Method string     // the default is GET
	Path   string     // such as "/v1/admin/users"; build it with [Path] if it contains an ID
	Query  url.Values // may be nil
	Body   any        // sent as JSON unless it is nil

	Key        string        // the Idempotency-Key header, which makes it safe to retry a request that changes state
	Idempotent bool          // allows retries without a Key, because repeating the request has no further effect; Do generates a Key
	Timeout    time.Duration // the time limit for one attempt; the default is 20 seconds

	User  chat.UserID // sends the request with a token for this user instead of the application's; requires [Config.Secret]
	AsApp bool        // uses the application role even for an admin route, so that the request cannot affect an administrator
}

// Path appends segments to a URL path, and escapes each of them.
func Path(prefix string, segments ...any) string {
	var path strings.Builder
	path.WriteString(prefix)
	for _, segment := range segments {
		path.WriteString("/" + url.PathEscape(fmt.Sprint(segment)))
	}
	return path.String()
}

// Do sends a request and decodes the JSON response into result. A nil result discards the response, and a *[]byte receives it undecoded.
//
// If the request is a GET, has a Key or is Idempotent, Do retries it on the other nodes for up to 30 seconds after a temporary error.
func (c *Client) Do(ctx context.Context, r Request, result any) error {
	r.Method = cmp.Or(r.Method, http.MethodGet)
	if r.Idempotent && r.Key == "" {
		r.Key = client.NewID().String() // so that an attempt that is still on its way cannot undo a later change
	}
	repeatable := r.Method == http.MethodGet || r.Key != ""
	until := time.Now().Add(retryFor)
	for failures := 1; ; failures++ {
		token, err := c.credentials(ctx, &r)
		if err != nil {
			return err
		}
		node := c.preferred.Load()
		body, err := c.attempt(ctx, c.nodes[node], token, &r)
		if err == nil {
			return decode(body, result)
		}
		code, _, pause := wire.Explain(err)
		if !wire.FaultOf(code).Retry || ctx.Err() != nil {
			return err
		}
		c.preferred.Store((node + 1) % int64(len(c.nodes)))
		untried := failures < len(c.nodes)
		if !untried {
			pause = max(pause, retryDelays.Delay(failures))
		}
		if !repeatable || !untried && time.Now().Add(pause).After(until) {
			return err
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return humanize.New("request", chat.Canceled, "canceled while waiting to retry: "+humanize.Of(err), context.Cause(ctx))
		}
	}
}

// attempt sends a request to one node and returns the body of a successful response.
func (c *Client) attempt(ctx context.Context, node, token string, r *Request) ([]byte, error) {
	limited, cancel := context.WithTimeout(ctx, cmp.Or(r.Timeout, attemptTimeout))
	defer cancel()
	req, err := jsonapi.NewRequest(limited, r.Method, node+r.Path, token, r.Body)
	if err != nil {
		return nil, humanize.New("request", chat.Invalid, "cannot encode the request", err)
	}
	if len(r.Query) > 0 {
		req.URL.RawQuery = r.Query.Encode()
	}
	if r.Key != "" {
		req.Header.Set("Idempotency-Key", r.Key)
	}
	var body []byte
	resp, err := c.httpClient().Do(req)
	if err == nil {
		defer resp.Body.Close()
		body, err = io.ReadAll(io.LimitReader(resp.Body, jsonapi.ResponseBytesMax))
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, humanize.New("request", chat.Canceled, "canceled before the server responded; the request may still have taken effect", context.Cause(ctx))
	case jsonapi.LacksTLS(err):
		return nil, jsonapi.NoTLSError("request", chat.Invalid, node, err)
	case err != nil:
		return nil, humanize.New("request", chat.Unavailable, "no response from "+node, err)
	case resp.Request != nil && resp.Request.Method != r.Method: // the response to that GET would pass for a success
		return nil, invalid(node + " redirected the request, which turned it into a GET; use the final address, such as the one with https")
	case resp.StatusCode/100 == 2:
		return body, nil
	}
	if problem, ok := jsonapi.Problem(body); ok {
		return nil, problem
	}
	code := chat.Invalid
	if resp.StatusCode >= http.StatusInternalServerError || resp.StatusCode == http.StatusTooManyRequests {
		code = chat.Unavailable
	}
	return nil, humanize.New("request", code, fmt.Sprintf("unexpected response from %s (HTTP %d): %.200q", node, resp.StatusCode, body), nil)
}

func decode(body []byte, result any) error {
	if raw, ok := result.(*[]byte); ok {
		*raw = body
		return nil
	}
	if result == nil {
		return nil
	}
	if err := json.Unmarshal(body, result); err != nil {
		return humanize.New("request", chat.Invalid, unparsable, err)
	}
	return nil
}

func invalid(msg string) error { return humanize.New("backend", chat.Invalid, msg, nil) }
