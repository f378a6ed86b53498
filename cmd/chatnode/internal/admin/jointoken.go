package admin

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/fsm/meta"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard"
)

func (a *app) joinTokenCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "join-token",
		Short: "Manage the tokens that let new nodes join the cluster",
		Example: `  chatnode cluster join-token create
  chatnode cluster join-token list`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use create, list, revoke or rotate")
		},
	}
	rotate := &cobra.Command{
		Use:   "rotate",
		Short: "Replace the cluster's shared join token",
		Long: `Generate a new shared join token and print it. The token is shown only once,
because the cluster stores only its hash.

The old token stops working immediately. Nodes that have already joined are not
affected, and they do not need a token to restart. If the cluster has no quorum,
the command keeps trying for a minute.`,
		Example: "  chatnode cluster join-token rotate > join.token",
		Args:    cobra.NoArgs,
	}
	a.WithClient(rotate, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		token := datadir.RandomHex(datadir.JoinTokenMin)
		err := setSharedToken(ctx, c, token)
		if code := chat.CodeOf(err); code == chat.Unavailable || code == chat.Timeout {
			return fmt.Errorf("%w; the old token may already be revoked, so run chatnode cluster join-token rotate again", err)
		}
		if err != nil {
			return err
		}
		if _, err = fmt.Fprintln(a.Stdout, token); err != nil {
			return fmt.Errorf("cannot print the new join token, so run chatnode cluster join-token rotate again: %w", err)
		}
		return nil
	})
	cmd.AddCommand(a.createTokenCommand(), a.listTokensCommand(), a.revokeTokenCommand(), rotate)
	return cmd
}

const (
	quorumWait  = time.Minute
	quorumPause = 500 * time.Millisecond
)

// setSharedToken waits for a node that responds but has no quorum, because setup scripts run it just after they have started the nodes.
func setSharedToken(ctx context.Context, c *adminclient.Client, token string) error {
	hash := meta.HashToken(token)
	request := admin.JoinTokenRequest{Hash: hex.EncodeToString(hash[:])}
	for deadline := time.Now().Add(quorumWait); ; {
		err := adminclient.Command(ctx, c, "/v1/admin/join-token", request)
		_, unreachable := errors.AsType[*url.Error](err)
		code := chat.CodeOf(err)
		temporary := code == chat.Unavailable || code == chat.Timeout
		if !temporary || unreachable || time.Now().After(deadline) {
			return err
		}
		if !mono.Sleep(ctx, quorumPause) {
			return err
		}
	}
}

const joinTokensPath = "/v1/admin/join-tokens"

func (a *app) createTokenCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "create",
		Short: "Create a single-use join token for one node",
		Long: `Generate a join token that one node can use, and print it. The token is shown
only once, because the cluster stores only its hash. The token's ID is printed
on standard error.

Pass the token to the new node with --join-token-file, in the same way as the
shared join token. "chatnode nodes add" also prints the new node's command line.`,
		Example: "  chatnode cluster join-token create --node-id n4 --ttl 30m > n4.token",
		Args:    cobra.NoArgs,
	}
	var ttl time.Duration
	tokenTTLFlag(cmd, &ttl)
	node := cmd.Flags().String("node-id", "", "restrict the token to the node with this ID (default: any node)")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if *node != "" && !shard.ValidNodeID(shard.NodeID(*node)) {
			return cli.UsageError(fmt.Sprintf("invalid --node-id %q: use 1 to %d letters, digits, hyphens, underscores or dots", *node, shard.NodeIDBytesMax))
		}
		return checkTokenTTL(ttl)
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		token, err := createToken(ctx, c, shard.NodeID(*node), ttl)
		if err != nil {
			return err
		}
		fmt.Fprintf(a.Stderr, "join token %s admits %s and expires in %v\n", meta.HashToken(token).ID(), cmp.Or(*node, "one node"), ttl)
		return a.Printf("%s\n", token)
	})
}

func tokenTTLFlag(cmd *cobra.Command, ttl *time.Duration) {
	cmd.Flags().DurationVar(ttl, "ttl", time.Hour, "how long the token stays valid, from 1m to 30d")
}

func checkTokenTTL(ttl time.Duration) error {
	if ms := ttl.Milliseconds(); ms < meta.TokenLifeMinMS || ms > meta.TokenLifeMaxMS {
		return cli.UsageError(fmt.Sprintf("invalid --ttl %v: it must be between 1m and 720h (30 days)", ttl))
	}
	return nil
}

// createToken registers and returns a new single-use join token, for any node if node is "".
func createToken(ctx context.Context, c *adminclient.Client, node shard.NodeID, ttl time.Duration) (string, error) {
	token := datadir.RandomHex(datadir.JoinTokenMin)
	hash := meta.HashToken(token)
	req := admin.CreateTokenRequest{Hash: hex.EncodeToString(hash[:]), TTLSeconds: int32(ttl.Seconds()), Node: node}
	return token, adminclient.Command(ctx, c, joinTokensPath+"/create", req)
}

func (a *app) listTokensCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List single-use join tokens",
		Example: "  chatnode cluster join-token list",
		Args:    cobra.NoArgs,
	}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var all admin.JoinTokens
		if err := c.Get(ctx, joinTokensPath, &all); err != nil {
			return err
		}
		slices.SortStableFunc(all.Tokens, func(a, b meta.Token) int { return cmp.Compare(a.ExpiresMS, b.ExpiresMS) })
		if *asJSON {
			return cli.WriteJSON(a.Stdout, all.Tokens)
		}
		rows := [][]string{{"ID", "FOR", "EXPIRES", "STATE"}}
		for _, t := range all.Tokens {
			expires, state := time.UnixMilli(t.ExpiresMS), "open"
			if t.UsedBy != "" {
				state = "used by " + string(t.UsedBy)
			} else if time.Now().After(expires) {
				state = "expired"
			}
			rows = append(rows, []string{t.ID, cmp.Or(string(t.For), "any node"), expires.UTC().Format(time.RFC3339), state})
		}
		return cli.Table(a.Stdout, rows...)
	})
}

func (a *app) revokeTokenCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "revoke ID",
		Short: "Revoke a single-use join token",
		Long: `Revoke a single-use join token. "chatnode cluster join-token list" shows the IDs. A node
that has already joined with the token stays in the cluster.`,
		Example: "  chatnode cluster join-token revoke 3f9a1c207be4",
		Args:    cli.ShowUsage(cobra.ExactArgs(1)),
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		if err := adminclient.Command(ctx, c, joinTokensPath+"/revoke", admin.RevokeTokenRequest{ID: args[0]}); err != nil {
			return err
		}
		return a.Printf("join token %s was revoked\n", args[0])
	})
}
