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

func (a *app) channelsCommand() *cobra.Command {
	var archived, asJSON bool
	cmd := &cobra.Command{
		Use:   "browse [WORDS…]",
		Short: "List or search the public channels",
		Long: `List the channels of the channel directory whose title or topic contains all the
words. Preview a channel with "chatnode tail", and join it with "chatnode
conversation join".`,
		Example: `  chatnode conversation browse
  chatnode conversation browse release planning`,
		Args: cobra.ArbitraryArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		c, err := a.dial(cmd)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		found, err := cli.AllChannels(func(page string) (chat.ChannelPage, error) {
			ctx, cancel := requestContext(cmd)
			defer cancel()
			return c.Channels(ctx, client.ChannelQuery{Text: strings.Join(args, " "), Page: page, Limit: chat.ChannelsPageMax, Archived: archived})
		})
		if err != nil {
			return err
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, found)
		}
		if len(found) == 0 && len(args) > 0 {
			a.hintAtSubcommand(cmd.Root(), args)
		}
		rows := [][]string{{"ID", "TITLE", "MEMBERS", "JOINED", "TOPIC"}}
		for _, ch := range found {
			rows = append(rows, []string{string(ch.Conv), cli.OrDash(cli.OneLine(ch.Title)), strconv.Itoa(ch.MemberCount), cli.YesNo(ch.Joined), cli.OneLine(ch.Topic)})
		}
		return cli.Table(a.Stdout, rows...)
	}
	cmd.Flags().BoolVar(&archived, "archived", false, "list the archived channels instead of the active ones")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	clientFlags(cmd)
	return cmd
}

// hintAtSubcommand explains a fruitless search such as "chatnode conversation browse create tea". It is not an error, because scripts may search for any word.
func (a *app) hintAtSubcommand(root *cobra.Command, words []string) {
	for _, noun := range []string{"conversation", "channel"} {
		if meant := cli.Subcommand(cli.Subcommand(root, noun), words[0]); meant != nil {
			fmt.Fprintf(a.Stderr, "chatnode: no channel matches %q: did you mean %s %s?\n", strings.Join(words, " "), noun, meant.Name())
			return
		}
	}
}

func (a *app) joinChannelCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "join CHANNEL",
		Short:   "Join a public channel",
		Example: "  chatnode conversation join general",
		Args:    cobra.ExactArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		const advice = "run chatnode conversation browse to list the channels that you can join"
		return a.inConversation(cmd, args[0], advice, func(c *client.Client, conv chat.ConvID) error {
			ctx, cancel := requestContext(cmd)
			defer cancel()
			if _, err := c.Join(ctx, conv); chat.CodeOf(err) != chat.AlreadyMember {
				return err
			}
			return nil
		})
	}
	clientFlags(cmd)
	return cmd
}

func (a *app) leaveCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use:     "leave CONVERSATION",
		Short:   "Leave a group conversation or channel",
		Long:    "Leave a conversation. Only members can read its messages, including the earlier\nones, unless it is a public channel.",
		Example: "  chatnode conversation leave general",
		Args:    cobra.ExactArgs(1),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		_, err := c.Leave(ctx, conv)
		return err
	})
}

func (a *app) archiveCommand() *cobra.Command {
	var off bool
	cmd := &cobra.Command{
		Use:   "archive [CHANNEL]",
		Short: "Archive or restore a channel, or list your archived channels",
		Long: `Archive a channel for everyone. It becomes read-only, and is hidden from
conversation lists and the channel directory. You must be one of its admins.
Without a channel, list the archived channels of which you are a member.`,
		Example: `  chatnode conversation archive launch
  chatnode conversation archive
  chatnode conversation archive launch --off`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "restore the channel")
	change := a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		_, err := c.Alter(ctx, conv, client.Changes{Archived: new(!off)})
		return err
	}).RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) > 0:
			return change(cmd, args)
		case off:
			return cli.UsageError("missing CHANNEL: name the channel to restore")
		}
		c, err := a.dial(cmd)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		return a.listConversations(cmd, c, true)
	}
	return cmd
}
