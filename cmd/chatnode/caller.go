package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/humanize"
	"github.com/chatnode/chatnode/internal/textfile"
	"github.com/chatnode/chatnode/node"
)

// Limits and credentials for requests to a node's HTTP API.
const (
	callTimeout      = 20 * time.Second
	answerBytesMax   = 64 << 20
	operatorTokenTTL = 5 * time.Minute
	operatorUser     = "operator"
)

// caller sends HTTP API requests to the client port of one node.
type caller struct {
	base  string // "http://127.0.0.1:7400"
	token string
	mint  func() (string, error) // signs a fresh token; nil if the token was supplied
}

var calls = &http.Client{Timeout: callTimeout}

// callerFlags declares the flags that select a node and provide credentials.
func (a *app) callerFlags(fs *pflag.FlagSet) {
	fs.String("addr", "", "address of a node (default: the node running in --data-dir, then $CHATNODE_ADDR, then the last login, then http://127.0.0.1:7400)")
	fs.String("token", "", "bearer token (prefer $CHATNODE_TOKEN, which does not appear in the process list)")
	fs.String("auth-secret-file", "", "file containing the auth secret, used to sign a short-lived token (or set $CHATNODE_AUTH_SECRET)")
	fs.String("data-dir", "", "data directory of a node running on this machine; supplies the node's address and, for a dev node, the auth secret")
}

// caller returns a caller for the node that the flags select. It authenticates with the first of these that is
// available: an explicit token, a short-lived admin token signed with the secret, or the saved login session.
func (a *app) caller(cmd *cobra.Command) (*caller, error) {
	base, err := a.address(cmd)
	if err != nil {
		return nil, err
	}
	c := &caller{token: a.givenToken(flagText(cmd, "token"), flagText(cmd, "auth-secret-file"))}
	var scheme *auth.HS256
	if c.token == "" {
		scheme, err = a.scheme(cmd)
		if errors.Is(err, errNoToken) {
			c.token, err = a.sessionToken(cmd.Context(), base, "")
		}
		if err != nil {
			return nil, err
		}
	}
	at := reach(cmd.Context(), base)
	if at.err != nil {
		return nil, silent(at.base, at.err)
	}
	c.base = at.base
	if scheme != nil {
		ahead := time.Until(at.now()) // how far the server's clock is ahead of the local clock
		c.mint = func() (string, error) {
			return scheme.Mint(auth.Principal{User: operatorUser, Admin: true}, time.Now().Add(ahead), operatorTokenTTL)
		}
		c.token, err = c.mint()
	}
	return c, err
}

// calling adds the connection flags to cmd and makes it call run with a [caller]. Validate the command line in PreRunE,
// so that usage errors are reported before connecting.
func (a *app) calling(cmd *cobra.Command, run func(ctx context.Context, c *caller, args []string) error) *cobra.Command {
	a.callerFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := a.caller(cmd)
		if err != nil {
			return err
		}
		return run(cmd.Context(), c, args)
	}
	return cmd
}

// address returns the base URL of the node that the command's flags select.
func (a *app) address(cmd *cobra.Command) (string, error) {
	return a.baseURL(cmp.Or(flagText(cmd, "addr"), a.rememberedAddress(cmd)), flagText(cmd, "data-dir"))
}

// givenToken returns the token that the user supplied, or "" if there is none. The --auth-secret-file flag takes
// precedence over CHATNODE_TOKEN.
func (a *app) givenToken(token, secretFile string) string {
	if token != "" || secretFile != "" {
		return token
	}
	return a.env("CHATNODE_TOKEN")
}

// baseURL returns the node's base URL. Flags take precedence over the environment.
func (a *app) baseURL(addr, dataDir string) (string, error) {
	from := "--addr"
	switch {
	case addr != "":
	case dataDir != "":
		running, err := readRunFile(dataDir)
		if err != nil {
			return "", err
		}
		addr, from = running.URL, node.RunFile
	default:
		addr, from = cmp.Or(a.env("CHATNODE_ADDR"), "127.0.0.1:7400"), "CHATNODE_ADDR"
	}
	base, err := client.BaseURL(addr)
	if err != nil {
		return "", fmt.Errorf("%s: %w", from, err) // omit the address, which may contain a password
	}
	return base, nil
}

// errNoToken means that neither a token nor a secret was supplied. A saved session may still exist.
var errNoToken = errors.New("no credentials found: use --token, --auth-secret-file, or the --data-dir of a dev node")

// scheme returns a token signer that uses the secret from the flags or the environment.
func (a *app) scheme(cmd *cobra.Command) (*auth.HS256, error) {
	file, dataDir := flagText(cmd, "auth-secret-file"), flagText(cmd, "data-dir")
	secret := a.env("CHATNODE_AUTH_SECRET")
	if file == "" && secret == "" {
		file = a.env("CHATNODE_AUTH_SECRET_FILE")
	}
	if file == "" && secret == "" && dataDir != "" {
		file = filepath.Join(dataDir, node.DevSecretFile)
	}
	switch {
	case file != "":
		b, err := textfile.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("cannot read the auth secret: %w", err)
		}
		secret = string(b)
	case secret == "":
		return nil, errNoToken
	}
	return auth.NewHS256([]byte(secret), a.env("CHATNODE_AUTH_AUDIENCE"))
}

// get sends a GET request and decodes the JSON response into the last argument.
func (c *caller) get(ctx context.Context, path string, into any) error {
	return c.do(ctx, http.MethodGet, path, nil, into)
}

func (c *caller) post(ctx context.Context, path string, body, into any) error {
	return c.do(ctx, http.MethodPost, path, body, into)
}

func (c *caller) do(ctx context.Context, method, path string, body, into any) error {
	var in io.Reader
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			return err
		}
		in = bytes.NewReader(b)
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, in)
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+c.token)
	req.Header.Set("Content-Type", "application/json")
	resp, err := calls.Do(req)
	if err != nil {
		return silent(c.base, err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, answerBytesMax))
	if err != nil {
		return humanize.New("ask", chat.Unavailable, "the response from "+c.base+" was interrupted", err)
	}
	if resp.StatusCode/100 != 2 {
		return problem(c.base, resp.StatusCode, b)
	}
	if err := json.Unmarshal(b, into); err != nil {
		return fmt.Errorf("cannot parse the response from %s: %w", c.base, err)
	}
	return nil
}

// order posts an admin request and checks that the response echoes it. A node always echoes these requests, so any
// other response comes from a different kind of server, and nothing was done.
func order[T comparable](ctx context.Context, c *caller, path string, what T) error {
	var done T
	err := c.post(ctx, path, what, &done)
	if err == nil && done != what {
		err = c.stranger()
	}
	return err
}

// stranger returns the error for a response that did not come from a chatnode node.
func (c *caller) stranger() error {
	return fmt.Errorf("the server at %s is not a chatnode node: check that --addr is a node's client address", c.base)
}

// problem converts an application/problem+json response into an error with the same code.
func problem(base string, status int, body []byte) error {
	var p struct {
		Code   chat.Code `json:"code"`
		Detail string    `json:"detail"`
	}
	if json.Unmarshal(body, &p) != nil || p.Code == "" {
		return fmt.Errorf("unexpected response from %s (HTTP %d): %.200q", base, status, body)
	}
	return humanize.New("ask", p.Code, p.Detail, nil)
}
