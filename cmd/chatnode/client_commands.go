package main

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
	"github.com/chatnode/chatnode/internal/humanize"
)

// clientCommands chat: they use the service as any other client does.
func (a *app) clientCommands() []*cobra.Command {
	return []*cobra.Command{a.chatCommand(), a.sendCommand(), a.tailCommand(), a.filesCommand(), a.searchCommand(), a.peopleCommand(),
		a.renameCommand(), a.alterCommand(), a.inviteCommand(), a.acceptCommand(), a.handoverCommand(), a.deleteCommand(),
		a.createCommand(), a.deviceCommand(), a.pageCommand()}
}

// personTokenTTL is how long a token holds that a client command made itself; a
// new one is made at every connect.
const personTokenTTL = time.Hour

// personFlags declares how a client command finds nodes and says who speaks.
func (a *app) personFlags(cmd *cobra.Command) {
	a.callerFlags(cmd.Flags())
	cmd.Flags().String("user", "", "who speaks, when the token is made from the secret (default: CHATNODE_USER, else USER)")
	cmd.Flags().String("device", "", "device of the user (default: one drawn at random)")
	cmd.Flags().Duration("timeout", 30*time.Second, "longest wait for a connection and for an answer")
}

// person connects as the user that the flags name.
func (a *app) person(cmd *cobra.Command) (*client.Client, error) { return a.personTold(cmd, nil) }

// personTold is person for a command that stays, and wants to hear what a restore of the service has lost.
func (a *app) personTold(cmd *cobra.Command, rewound func(*client.RewoundError)) (*client.Client, error) {
	base, err := a.address(cmd)
	if err != nil {
		return nil, err
	}
	var at sight
	tokens, err := a.tokens(cmd, base, &at)
	if err != nil {
		return nil, err
	}
	cfg := client.DefaultConfig()
	cfg.Agent, cfg.OnRewound = "chatnode", rewound
	cfg.Device = chat.DeviceID(flagText(cmd, "device"))
	timeout, err := cmd.Flags().GetDuration("timeout")
	if err != nil {
		return nil, err
	}
	cfg.SendTimeout = timeout
	ctx, cancel := context.WithTimeout(cmd.Context(), timeout)
	defer cancel()
	var c *client.Client
	welcomed := a.asDevice(&cfg, base, a.signedIn(cmd, base))
	err = a.patiently(func() (err error) {
		if at, err = await(ctx, base); err == nil {
			c, err = client.Dial(ctx, []string{at.base}, tokens, cfg)
		}
		return err
	}, fmt.Sprintf("no node answers at %s yet; trying for %v (--timeout)", base, timeout))
	if err == nil {
		welcomed(c.Welcome().User)
	}
	return c, err
}

// tokens gives the token that was handed in, or makes one from the secret for the node
// at hand.
func (a *app) tokens(cmd *cobra.Command, base string, at *sight) (client.TokenSource, error) {
	if token := a.givenToken(flagText(cmd, "token"), flagText(cmd, "auth-secret-file")); token != "" {
		return client.StaticToken(token), nil
	}
	scheme, err := a.scheme(cmd)
	if errors.Is(err, errNoToken) {
		user := cmp.Or(flagText(cmd, "user"), a.env("CHATNODE_USER"))
		if _, err := a.sessionToken(cmd.Context(), base, user); err != nil {
			return nil, err
		}
		return func(ctx context.Context) (string, error) { return a.sessionToken(ctx, base, user) }, nil
	}
	if err != nil {
		return nil, err
	}
	user := cmp.Or(flagText(cmd, "user"), a.env("CHATNODE_USER"), a.env("USER"))
	if user == "" {
		return nil, errors.New("who are you? give --user")
	}
	who := auth.Principal{User: chat.UserID(user)}
	if _, err := scheme.Mint(who, time.Now(), personTokenTTL); err != nil {
		return nil, err
	}
	return func(ctx context.Context) (string, error) {
		now := look(ctx, at.base) // anew for each connection: this machine may have slept since
		return scheme.Mint(who, now.now(), personTokenTTL)
	}, nil
}

// convID takes an argument that names a conversation.
func convID(arg string) (chat.ConvID, error) {
	if !chat.ValidConvID(arg) {
		return "", fmt.Errorf("%q is no id of a conversation, which is 1 to %d of A-Z a-z 0-9 - _ . : @ ~ +, "+
			"or d~USER~USER with the users of a direct one in order", arg, chat.IDBytesMax)
	}
	return chat.ConvID(arg), nil
}

// answer bounds the wait for one answer.
func answer(cmd *cobra.Command) (context.Context, context.CancelFunc) {
	timeout, err := cmd.Flags().GetDuration("timeout")
	if err != nil {
		timeout = callTimeout
	}
	return context.WithTimeout(cmd.Context(), timeout)
}

// terminal reports whether standard output is one, so that colours make sense.
func (a *app) terminal() bool { return isTerminal(a.stdout) && a.env("NO_COLOR") == "" }

// strange says of a conversation that is not found who looked for it, since that is what
// is wrong most often; and what to do.
func strange(c *client.Client, conv chat.ConvID, advice string, err error) error {
	if chat.CodeOf(err) != chat.NotFound || conv == "" || advice == "" {
		return err
	}
	msg := fmt.Sprintf("%s is a member of no conversation %s: %s", c.Welcome().User, conv, advice)
	return humanize.New("find", chat.NotFound, msg, nil)
}
