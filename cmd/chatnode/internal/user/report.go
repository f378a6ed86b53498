package user

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func (a *app) reportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "report CONVERSATION NUMBER",
		Short: "Report a message to the administrators",
		Long: `Send the server's administrators a copy of a message, together with your user ID
and an optional reason. The author of the message is not notified. NUMBER is the
number that "chatnode tail" prints before the message.

For an end-to-end encrypted conversation, use "chatnode export report" instead.`,
		Example: `  chatnode conversation report tea 42 --reason spam`,
		Args:    cobra.ExactArgs(2),
	}
	reason := cmd.Flags().String("reason", "", "why you are reporting the message")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		seq, err := strconv.ParseUint(strings.TrimPrefix(args[0], "#"), 10, 53)
		if err != nil || seq == 0 {
			return cli.UsageError(fmt.Sprintf("%q is not the number of a message", args[0]))
		}
		return c.Report(ctx, conv, chat.Seq(seq), *reason)
	})
}

func (a *app) eraseAllCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "erase-all CONVERSATION USER",
		Short: "Delete all messages from one user in a conversation",
		Long: `Permanently delete all messages and reactions that USER has written in a
conversation so far. The server deletes them in the background. You must be an
admin of the conversation, or use a token with the application role.`,
		Example: "  chatnode conversation erase-all tea eve --yes",
		Args:    cobra.ExactArgs(2),
	}
	yes := cmd.Flags().Bool("yes", false, "confirm the deletion")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		a.WarnUnknown(ctx, c, args[0])
		if !*yes {
			return cli.UsageError(fmt.Sprintf("this would permanently delete all messages from %q in the conversation: add --yes to confirm", args[0]))
		}
		_, err := c.EraseAll(ctx, conv, chat.UserID(args[0]))
		return err
	})
}
