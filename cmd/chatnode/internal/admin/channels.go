package admin

import (
	"context"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) channelCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "channel",
		Short: "Manage channels and their members (administrators only)",
		Example: `  chatnode channel list
  chatnode channel default general`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use list, default, publish, archive, update, members, set-member or remove-member")
		},
	}
	cmd.AddCommand(a.channelListCommand(), a.channelDefaultCommand(), a.channelPublishCommand(), a.channelArchiveCommand(), a.channelUpdateCommand())
	cmd.AddCommand(a.channelMembersCommand(), a.channelSetMemberCommand(), a.channelRemoveMemberCommand())
	return cmd
}

func (a *app) channelListCommand() *cobra.Command {
	var defaults, archived, asJSON bool
	cmd := &cobra.Command{
		Use:   "list [WORDS…]",
		Short: "List or search the channel directory",
		Example: `  chatnode channel list
  chatnode channel list --default`,
		Args: cobra.ArbitraryArgs,
	}
	cmd.Flags().BoolVar(&defaults, "default", false, "list only the default channels")
	cmd.Flags().BoolVar(&archived, "archived", false, "list the archived channels instead of the active ones")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		query := url.Values{"q": {strings.Join(args, " ")}, "limit": {strconv.Itoa(chat.ChannelsPageMax)}}
		if defaults {
			query.Set("default", "true")
		}
		if archived {
			query.Set("archived", "true")
		}
		found, err := cli.AllChannels(func(cursor string) (page chat.ChannelPage, err error) {
			query.Set("page", cursor)
			err = c.Get(ctx, admin.ChannelsPath+"?"+query.Encode(), &page)
			return page, err
		})
		if err != nil {
			return err
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, found)
		}
		rows := [][]string{{"ID", "TITLE", "MEMBERS", "DEFAULT"}}
		for _, ch := range found {
			rows = append(rows, []string{string(ch.Conv), cli.OrDash(cli.OneLine(ch.Title)), strconv.Itoa(ch.MemberCount), cli.YesNo(ch.Default)})
		}
		return cli.Table(a.Stdout, rows...)
	})
}

func (a *app) channelDefaultCommand() *cobra.Command {
	var off bool
	cmd := &cobra.Command{
		Use:   "default CHANNEL",
		Short: "Add new accounts to a public channel automatically",
		Long: `Make a channel of the channel directory a default channel. Every new account is
added to it, except bots and imported placeholders. Users who have already
signed in are not added, and members can still leave.`,
		Example: `  chatnode channel default general
  chatnode channel default general --off`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "stop adding new accounts to the channel")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		return c.Post(ctx, admin.ChannelsPath+"/default", admin.ChannelRequest{Conv: chat.ConvID(args[0]), Default: new(!off)}, &admin.ChannelRequest{})
	})
}

func (a *app) channelPublishCommand() *cobra.Command {
	var off, yes bool
	cmd := &cobra.Command{
		Use:   "publish CHANNEL",
		Short: "Make a channel public and list it in the channel directory",
		Long: `Make a channel public and list it in the channel directory, without being a
member. Every user can then read its whole history and join it.`,
		Example: `  chatnode channel publish general --yes
  chatnode channel publish general --off`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "make the channel private and remove it from the directory")
	cmd.Flags().BoolVar(&yes, "yes", false, "confirm that every user may read the channel's history")
	cmd.MarkFlagsMutuallyExclusive("off", "yes")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		if !off && !yes {
			return cli.UsageError("every user would be able to read all messages of this channel, including earlier ones: add --yes to confirm")
		}
		return c.Post(ctx, admin.ChannelsPath+"/listed", admin.ChannelRequest{Conv: chat.ConvID(args[0]), Listed: new(!off)}, &admin.ChannelRequest{})
	})
}

func (a *app) channelArchiveCommand() *cobra.Command {
	var off bool
	cmd := &cobra.Command{
		Use:   "archive CHANNEL",
		Short: "Archive or restore any channel, without being a member",
		Example: `  chatnode channel archive launch
  chatnode channel archive launch --off`,
		Args: cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&off, "off", false, "restore the channel")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		application, err := asApplication(ctx, c)
		if err == nil {
			_, err = application.UpdateConversation(ctx, chat.ConvID(args[0]), client.Changes{Archived: new(!off)})
		}
		return err
	})
}

func (a *app) channelUpdateCommand() *cobra.Command {
	var limit int
	cmd := &cobra.Command{
		Use:   "update CHANNEL --members-max N",
		Short: "Change the member limit of any channel or group conversation",
		Long: `Change a member limit without being a member. Users who are waiting for room,
because of a default channel or a SCIM group, are then added automatically.`,
		Example: "  chatnode channel update general --members-max 100000",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().IntVar(&limit, "members-max", 0, "the member limit: at most 100000 for a channel, and 500 for a group")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		if limit < 1 || limit > chat.LargeChannelMembersMax {
			return cli.UsageError("--members-max must be a number from 1 to 100000")
		}
		application, err := asApplication(ctx, c)
		if err != nil {
			return err
		}
		_, err = application.UpdateConversation(ctx, chat.ConvID(args[0]), client.Changes{MembersMax: &limit})
		return err
	})
}
