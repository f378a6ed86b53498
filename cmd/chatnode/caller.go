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

// Limits of a caller of the control routes.
const (
	callTimeout      = 20 * time.Second
	answerBytesMax   = 64 << 20
	operatorTokenTTL = 5 * time.Minute
	operatorUser     = "operator"
)

// caller speaks to one node over its client port.
type caller struct {
	base  string // "http://127.0.0.1:7400"
	token string
	mint  func() (string, error) // another token; nil when the caller was given one
}

var calls = &http.Client{Timeout: callTimeout}

// callerFlags declares how a command finds a node and proves who it is.
func (a *app) callerFlags(fs *pflag.FlagSet) {
	fs.String("addr", "", "address of a node (default: the node running in --data-dir, then $CHATNODE_ADDR, then the last login, then http://127.0.0.1:7400)")
	fs.String("token", "", "bearer token (prefer $CHATNODE_TOKEN, which does not appear in the process list)")
	fs.String("auth-secret-file", "", "file containing the token secret, used to sign a short-lived token (or set $CHATNODE_AUTH_SECRET)")
	fs.String("data-dir", "", "data directory of a local running node, to read its address and, for a dev node, its token secret")
}

// caller gives the node that the flags name, and a token for it: the given
// one, or an operator's of a few minutes.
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
		ahead := time.Until(at.now()) // of this machine's clock
		c.mint = func() (string, error) {
			return scheme.Mint(auth.Principal{User: operatorUser, Admin: true}, time.Now().Add(ahead), operatorTokenTTL)
		}
		c.token, err = c.mint()
	}
	return c, err
}

// calling completes a command that calls routes of a node. Checks of the command line go into its PreRunE.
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

// address is the base URL of the node that the flags of a command name.
func (a *app) address(cmd *cobra.Command) (string, error) {
	return a.baseURL(cmp.Or(flagText(cmd, "addr"), a.rememberedAddress(cmd)), flagText(cmd, "data-dir"))
}

// givenToken is the token that the caller has, "" when one is to be made: a secret
// named by a flag goes before a token of the environment.
func (a *app) givenToken(token, secretFile string) string {
	if token != "" || secretFile != "" {
		return token
	}
	return a.env("CHATNODE_TOKEN")
}

// baseURL finds the node's address; a flag goes before the environment.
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
		return "", fmt.Errorf("%s: %w", from, err) // without the address, which may hold a password
	}
	return base, nil
}

// errNoToken says that nothing tells who the caller is, but perhaps a session.
var errNoToken = errors.New("no credentials found (who are you?): use --token, --auth-secret-file, or the --data-dir of a dev node")

// scheme makes tokens with the secret that the caller names.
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
			return nil, fmt.Errorf("cannot read the token secret: %w", err)
		}
		secret = string(b)
	case secret == "":
		return nil, errNoToken
	}
	return auth.NewHS256([]byte(secret), a.env("CHATNODE_AUTH_AUDIENCE"))
}

// get fetches path into the answer.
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

// order has something done. A node answers with what it was asked for; whoever
// does not is no node, and has done nothing.
func order[T comparable](ctx context.Context, c *caller, path string, what T) error {
	var done T
	err := c.post(ctx, path, what, &done)
	if err == nil && done != what {
		err = c.stranger()
	}
	return err
}

// stranger says that something else than a node answered.
func (c *caller) stranger() error {
	return fmt.Errorf("the server at %s is not a chatnode node: check that --addr is a node's client address", c.base)
}

// problem turns a problem+json answer back into the error that it was.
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
