package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/node"
)

// The identity and lifetime of the administrator tokens that commands sign for themselves.
const (
	operatorUser     = "operator"
	operatorTokenTTL = 5 * time.Minute
)

// ConnectionFlags declares the flags that select a node and provide credentials.
func ConnectionFlags(fs *pflag.FlagSet) {
	fs.String("addr", "", "URL of a node; HOST:PORT means https, except on loopback "+
		"(default: the node running in --data-dir, then $CHATNODE_ADDR, then the last login, then http://127.0.0.1:7400)")
	fs.String("token", "", "bearer token (prefer $CHATNODE_TOKEN, which does not appear in the process list)")
	fs.String("auth-secret-file", "", "file containing the auth secret, used to sign a short-lived token (or set $CHATNODE_AUTH_SECRET)")
	fs.String("data-dir", "", "data directory of a node running on this machine; supplies the node's address and, for a dev node, the auth secret")
}

// Connect returns a client for the node that the flags select. It authenticates with the first of these that is
// available: an explicit token, a short-lived admin token signed with the secret, or the saved login session.
func (a *App) Connect(cmd *cobra.Command) (*adminclient.Client, error) {
	base, err := a.Address(cmd)
	if err != nil {
		return nil, err
	}
	c := new(adminclient.Client)
	var signer *auth.HS256
	if token := a.ExplicitToken(FlagText(cmd, "token"), FlagText(cmd, "auth-secret-file")); token != "" {
		c.Token = client.StaticToken(token)
	} else if signer, err = a.Signer(cmd); errors.Is(err, ErrNoCredentials) {
		c.Token = func(ctx context.Context) (string, error) { return a.SessionToken(ctx, base, "") }
		_, err = c.Token(cmd.Context())
	}
	if err != nil {
		return nil, err
	}
	at, err := adminclient.Find(cmd.Context(), base)
	if err != nil {
		return nil, err
	}
	c.Base, c.Node = at.Base, at
	if signer != nil {
		c.Token = OperatorTokens(signer, at.Now)
	}
	return c, nil
}

// OperatorTokens returns a source of short-lived administrator tokens. The function now returns the server's time.
func OperatorTokens(signer *auth.HS256, now func() time.Time) client.TokenSource {
	return func(context.Context) (string, error) {
		return signer.Mint(auth.Principal{User: operatorUser, Admin: true}, now(), operatorTokenTTL)
	}
}

// WithClient adds the connection flags to cmd and makes it call run with a connected client. Validate the command line in PreRunE,
// so that usage errors are reported before connecting.
func (a *App) WithClient(cmd *cobra.Command, run func(ctx context.Context, c *adminclient.Client, args []string) error) *cobra.Command {
	ConnectionFlags(cmd.Flags())
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := a.Connect(cmd)
		if err != nil {
			return err
		}
		return run(cmd.Context(), c, args)
	}
	return cmd
}

// Address returns the base URL of the node that the command's flags select.
func (a *App) Address(cmd *cobra.Command) (string, error) {
	return a.BaseURL(cmp.Or(FlagText(cmd, "addr"), a.SavedAddress(cmd)), FlagText(cmd, "data-dir"))
}

// ExplicitToken returns the token that the user supplied, or "" if there is none. The --auth-secret-file flag takes
// precedence over CHATNODE_TOKEN.
func (a *App) ExplicitToken(token, secretFile string) string {
	if token != "" || secretFile != "" {
		return strings.TrimSpace(token)
	}
	return strings.TrimSpace(a.Env("CHATNODE_TOKEN"))
}

// BaseURL returns the node's base URL. Flags take precedence over the environment.
func (a *App) BaseURL(addr, dataDir string) (string, error) {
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
		addr, from = cmp.Or(a.Env("CHATNODE_ADDR"), "127.0.0.1:7400"), "CHATNODE_ADDR"
	}
	base, err := client.BaseURL(addr)
	if err != nil {
		return "", fmt.Errorf("%s: %w", from, err) // omit the address, which may contain a password
	}
	return base, nil
}

// ErrNoCredentials means that neither a token nor a secret was supplied. A saved session may still exist.
var ErrNoCredentials = errors.New("no credentials found: use --token, --auth-secret-file, or the --data-dir of a dev node")

// SecretFile returns the file that has the auth secret according to the flags and the environment, or "" if there is none.
func (a *App) SecretFile(cmd *cobra.Command) string {
	file, dataDir := FlagText(cmd, "auth-secret-file"), FlagText(cmd, "data-dir")
	if file == "" && dataDir != "" {
		if running, _ := readRunFile(dataDir); running.DevSecret { // a secret in the environment belongs to another cluster
			file = filepath.Join(dataDir, node.DevSecretFile)
		}
	}
	if file != "" || a.Env("CHATNODE_AUTH_SECRET") != "" {
		return file
	}
	if file = a.Env("CHATNODE_AUTH_SECRET_FILE"); file == "" && dataDir != "" {
		file = filepath.Join(dataDir, node.DevSecretFile)
	}
	return file
}

// Signer returns a token signer that uses the secret from the flags or the environment.
func (a *App) Signer(cmd *cobra.Command) (*auth.HS256, error) {
	file, secret := a.SecretFile(cmd), a.Env("CHATNODE_AUTH_SECRET")
	switch {
	case file != "":
		b, err := textfile.ReadFile(file)
		if errors.Is(err, os.ErrNotExist) && FlagText(cmd, "auth-secret-file") == "" && a.Env("CHATNODE_AUTH_SECRET_FILE") == "" {
			return nil, fmt.Errorf("pass --auth-secret-file, because only a dev node keeps the auth secret in its data directory: %w", err)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the auth secret: %w", err)
		}
		secret = string(b)
	case secret == "":
		return nil, ErrNoCredentials
	}
	return auth.NewHS256([]byte(secret), a.Env("CHATNODE_AUTH_AUDIENCE"))
}

// readRunFile returns the addresses of the node that is running in a data directory.
func readRunFile(dir string) (node.Running, error) {
	var r node.Running
	b, err := os.ReadFile(filepath.Join(dir, node.RunFile))
	if errors.Is(err, os.ErrNotExist) {
		return r, fmt.Errorf("no node is running in data directory %s (%s not found)", dir, node.RunFile)
	}
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("%s: %w", node.RunFile, err)
	}
	return r, nil
}
