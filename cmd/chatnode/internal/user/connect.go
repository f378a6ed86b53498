package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// Flag help that several chat commands share.
const (
	toUsage     = "use your direct conversation with this user"
	memberUsage = "users to add to the conversation if they are not yet members (repeatable or comma-separated)"
)

// Advice for a conversation that was not found. See [explainNotFound].
const (
	adviceIDTaken           = "this ID is already taken, so ask a member to add you, or choose another ID if the conversation was deleted"
	adviceListConversations = "run chatnode chat to list your conversations"
)

// userTokenTTL is the lifetime of a token that a chat command signs itself. Each connection gets a new token.
const userTokenTTL = time.Hour

// clientFlags declares the flags of a command that uses [app.dial].
func clientFlags(cmd *cobra.Command) {
	userFlags(cmd)
	cmd.Flags().String("device", "", "device ID for this connection (default: random)")
}

// userFlags declares the connection flags and the flag that identifies the chat user.
func userFlags(cmd *cobra.Command) {
	cli.ConnectionFlags(cmd.Flags())
	cmd.Flags().String("user", "", "user to act as when the command signs its own token with the auth secret (default: $CHATNODE_USER, then $USER)")
	cmd.Flags().Duration("timeout", 30*time.Second, "timeout for connecting and for each request")
}

// dial returns a client that is connected as the user whom the flags select.
func (a *app) dial(cmd *cobra.Command) (*client.Client, error) {
	return a.dialWatchingRestores(cmd, nil)
}

// dialWatchingRestores is like dial, but calls rewound when a server restore has lost data. Long-running commands use it.
func (a *app) dialWatchingRestores(cmd *cobra.Command, rewound func(*client.RewoundError)) (*client.Client, error) {
	base, err := a.Address(cmd)
	if err != nil {
		return nil, err
	}
	var at adminclient.Endpoint
	tokens, err := a.tokens(cmd, base, &at)
	if err != nil {
		return nil, err
	}
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.OnRewound = "chatnode", rewound
	cfg.Device = chat.DeviceID(cli.FlagText(cmd, "device"))
	timeout, err := cmd.Flags().GetDuration("timeout")
	if err != nil {
		return nil, err
	}
	cfg.SendTimeout = timeout
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	var c *client.Client
	welcomed := a.asDevice(&cfg, base, a.signedIn(cmd, base))
	err = a.withSlowNotice(func() (err error) {
		if at, err = adminclient.Await(ctx, base); err == nil {
			c, err = client.Dial(ctx, []string{at.Base}, tokens, cfg)
		}
		return err
	}, fmt.Sprintf("cannot reach a node at %s yet; retrying for up to %v (--timeout)", base, timeout))
	if err != nil {
		return nil, err
	}
	if err := checkUser(cmd, c.Welcome().User); err != nil {
		_ = c.Close()
		return nil, err
	}
	welcomed(c.Welcome().User)
	return c, nil
}

// checkUser returns an error if --user names someone other than the authenticated user, which can happen with an explicit token.
func checkUser(cmd *cobra.Command, actual chat.UserID) error {
	if wanted := cli.FlagText(cmd, "user"); wanted != "" && wanted != string(actual) {
		return fmt.Errorf("the token belongs to %q, not %q: omit --user, or use another token or --auth-secret-file", actual, wanted)
	}
	return nil
}

// connectAsUser is like [cli.App.Connect], but acts as the user whom --user or CHATNODE_USER names instead of the operator.
func (a *app) connectAsUser(cmd *cobra.Command) (*adminclient.Client, error) {
	c, err := a.Connect(cmd)
	if err != nil || cli.FlagText(cmd, "user") == "" && a.Env("CHATNODE_USER") == "" {
		return c, err
	}
	base, err := a.Address(cmd)
	if err == nil {
		c.Token, err = a.tokens(cmd, base, &c.Node)
	}
	if err != nil || cli.FlagText(cmd, "user") == "" {
		return c, err
	}
	var me struct{ User chat.UserID }
	if err := c.Get(cmd.Context(), "/v1/me", &me); err != nil {
		return nil, err
	}
	return c, checkUser(cmd, me.User)
}

// tokens returns a token source that uses an explicit token, the auth secret or the saved session, in that order.
func (a *app) tokens(cmd *cobra.Command, base string, at *adminclient.Endpoint) (client.TokenSource, error) {
	if token := a.ExplicitToken(cli.FlagText(cmd, "token"), cli.FlagText(cmd, "auth-secret-file")); token != "" {
		return client.StaticToken(token), nil
	}
	scheme, err := a.Signer(cmd)
	if errors.Is(err, cli.ErrNoCredentials) {
		user := cmp.Or(cli.FlagText(cmd, "user"), a.Env("CHATNODE_USER"))
		if _, err := a.SessionToken(cmd.Context(), base, user); err != nil {
			return nil, err
		}
		return func(ctx context.Context) (string, error) { return a.SessionToken(ctx, base, user) }, nil
	}
	if err != nil {
		return nil, err
	}
	user := cmp.Or(cli.FlagText(cmd, "user"), a.Env("CHATNODE_USER"), a.Env("USER"))
	if user == "" {
		return nil, errors.New("no user specified: use --user or set CHATNODE_USER")
	}
	who := auth.Principal{User: chat.UserID(user)}
	if _, err := scheme.Mint(who, time.Now(), userTokenTTL); err != nil {
		return nil, err
	}
	return func(ctx context.Context) (string, error) {
		server, _ := adminclient.Probe(ctx, at.Base) // read the server's clock for each connection, because this machine may have been suspended
		return scheme.Mint(who, server.Now(), userTokenTTL)
	}, nil
}

// convID validates a conversation ID given as an argument.
func convID(arg string) (chat.ConvID, error) {
	if !chat.ValidConvID(arg) {
		return "", fmt.Errorf("invalid conversation ID %q: use 1 to %d characters from A-Z a-z 0-9 - _ . : @ ~ +, "+
			"or d~USER~USER with the two user IDs in sorted order for a direct conversation", arg, chat.IDBytesMax)
	}
	return chat.ConvID(arg), nil
}

// requestContext returns a context for one request, limited by --timeout.
func requestContext(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	return context.WithTimeout(cmd.Context(), requestTimeout(cmd))
}

func requestTimeout(cmd *cobra.Command) time.Duration {
	timeout, err := cmd.Flags().GetDuration("timeout")
	if err != nil {
		return adminclient.Timeout
	}
	return timeout
}

func errSilent(timeout time.Duration) error {
	return fmt.Errorf("the node has not responded for %v (use --addr to select another node)", timeout)
}

// terminal reports whether to use colors: standard output is a terminal and NO_COLOR is not set.
func (a *app) terminal() bool { return cli.IsTerminal(a.Stdout) && a.Env("NO_COLOR") == "" }

// explainNotFound replaces a not_found error with one that names the user and includes advice, because acting as the wrong user
// is the most common cause. It returns other errors unchanged.
func explainNotFound(c *client.Client, conv chat.ConvID, advice string, err error) error {
	if chat.CodeOf(err) != chat.NotFound || conv == "" || advice == "" {
		return err
	}
	msg := fmt.Sprintf("conversation %[2]s does not exist, or %[1]s is not a member of it: %[3]s", c.Welcome().User, conv, advice)
	return humanize.New("find", chat.NotFound, msg, nil)
}

// noteAfter is how long an operation may run before the user is told that it is still in progress.
const noteAfter = 2 * time.Second

// withSlowNotice calls the function `do`, and prints the text `note` to standard error if the call takes longer than
// noteAfter.
func (a *app) withSlowNotice(do func() error, note string) error {
	done := make(chan error, 1)
	go func() { done <- do() }()
	select {
	case err := <-done:
		return err
	case <-time.After(noteAfter):
		fmt.Fprintln(a.Stderr, "chatnode: "+humanize.Printable(note))
		return <-done
	}
}
