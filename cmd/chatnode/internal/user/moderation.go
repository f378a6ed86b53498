package user

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

const reasonHelp = "reason, which admins and the user can see"

func (a *app) banCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "ban CONVERSATION USER",
		Short: "Ban a user from a conversation",
		Long: `Remove a user from a group conversation or channel, and prevent the user from
reading or joining it until you run "chatnode conversation unban". The user does not have to
be a member. You must be an admin of the conversation.`,
		Example: `  chatnode conversation ban tea eve --reason spam
  chatnode conversation ban tea eve --delete-messages --revoke-link`,
		Args: cobra.ExactArgs(2),
	}
	reason := cmd.Flags().String("reason", "", reasonHelp)
	erase := cmd.Flags().Bool("delete-messages", false, "also delete all of the user's messages in the conversation; this cannot be undone")
	revoke := cmd.Flags().Bool("revoke-link", false, "also revoke the invite link with which the user joined")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		user := chat.UserID(args[0])
		a.WarnUnknown(ctx, c, args[0])
		err := c.Ban(ctx, conv, user, *reason)
		if err == nil && *revoke {
			err = a.revokeLinkOf(ctx, c, conv, user)
		}
		if err == nil && *erase {
			_, err = c.EraseAll(ctx, conv, user)
		}
		return err
	})
}

func (a *app) revokeLinkOf(ctx context.Context, c *client.Client, conv chat.ConvID, user chat.UserID) error {
	link, ok, err := c.InviteLinkOf(ctx, conv, user)
	if ok {
		return c.RevokeInviteLink(ctx, conv, link.ID)
	}
	if err == nil {
		fmt.Fprintf(a.Stderr, "chatnode: no link was revoked, because no invite link is recorded for %s\n", user)
	}
	return err
}

func (a *app) unbanCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use:     "unban CONVERSATION USER",
		Short:   "Lift a ban, so that the user can join the conversation again",
		Example: "  chatnode conversation unban tea eve",
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		a.WarnUnknown(ctx, c, args[0])
		return c.Unban(ctx, conv, chat.UserID(args[0]))
	})
}

func (a *app) restrictCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restrict CONVERSATION USER",
		Short: "Prevent a user from posting in a conversation for a time",
		Long: `Prevent a user from sending, editing and reacting in a group conversation or
channel. The user can still read, and leaving and rejoining does not end the
restriction. You must be an admin of the conversation.`,
		Example: `  chatnode conversation restrict tea bob --for 8h --reason "cool down"`,
		Args:    cobra.ExactArgs(2),
	}
	duration := cmd.Flags().Duration("for", time.Hour, "how long the restriction lasts, from 1s to 366d")
	reason := cmd.Flags().String("reason", "", reasonHelp)
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		if *duration < chat.MinRestrictionDuration || *duration > chat.MaxRestrictionDuration {
			return cli.UsageError("--for must be between 1s and 366d")
		}
		a.WarnUnknown(ctx, c, args[0])
		return c.Restrict(ctx, conv, chat.UserID(args[0]), *duration, *reason)
	})
}

func (a *app) unrestrictCommand() *cobra.Command {
	return a.conversationCommand(&cobra.Command{
		Use:     "unrestrict CONVERSATION USER",
		Short:   "Lift a restriction before it expires",
		Example: "  chatnode conversation unrestrict tea bob",
		Args:    cobra.ExactArgs(2),
	}, func(ctx context.Context, c *client.Client, conv chat.ConvID, args []string) error {
		a.WarnUnknown(ctx, c, args[0])
		return c.Unrestrict(ctx, conv, chat.UserID(args[0]))
	})
}

func (a *app) restrictionsCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "restrictions CONVERSATION",
		Short:   "List the banned and restricted users of a conversation",
		Example: "  chatnode conversation restrictions tea",
		Args:    cobra.ExactArgs(1),
	}
	asJSON := cmd.Flags().Bool("json", false, "print the list as JSON")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		all, err := c.Restrictions(ctx, conv)
		if err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, append([]chat.Restriction{}, all...))
		}
		table := [][]string{{"USER", "STATUS", "UNTIL", "BY", "REASON"}}
		for _, r := range all {
			status, until := "banned", "-"
			if !r.Banned {
				status, until = "restricted", time.UnixMilli(r.UntilMS).Format(time.DateTime)
			}
			table = append(table, []string{string(r.User), status, until, string(r.By), cli.OneLine(cli.OrDash(r.Reason))})
		}
		return cli.Table(a.Stdout, table...)
	})
}

// linkIDDigits is the length of the abbreviated IDs in the table of invite links.
const linkIDDigits = 12

func (a *app) invitesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list-invites CONVERSATION",
		Short: "List or revoke the active invite links of a conversation",
		Long: `List the invite links that can still be used. The server stores only a hash of
each link, so the list shows an ID instead of the link.`,
		Example: `  chatnode conversation list-invites tea
  chatnode conversation list-invites tea --revoke 3f9a1c07be52`,
		Args: cobra.ExactArgs(1),
	}
	revoke := cmd.Flags().String("revoke", "", "revoke the link with this ID from the list")
	asJSON := cmd.Flags().Bool("json", false, "print the list as JSON")
	return a.conversationCommand(cmd, func(ctx context.Context, c *client.Client, conv chat.ConvID, _ []string) error {
		links, err := c.InviteLinks(ctx, conv)
		switch {
		case err != nil:
			return err
		case cmd.Flags().Changed("revoke"):
			at := slices.IndexFunc(links, func(link chat.InviteLink) bool { return strings.HasPrefix(link.ID, *revoke) })
			if at < 0 || len(*revoke) < linkIDDigits {
				return cli.UsageError("no active invite link has this ID: run the command without --revoke to list the IDs")
			}
			return c.RevokeInviteLink(ctx, conv, links[at].ID)
		case *asJSON:
			return cli.WriteJSON(a.Stdout, links)
		}
		table := [][]string{{"ID", "CREATOR", "ROLE", "USES LEFT", "EXPIRES"}}
		for _, link := range links {
			expires := time.UnixMilli(link.ExpiresMS).Format(time.DateTime)
			table = append(table, []string{fmt.Sprintf("%.*s", linkIDDigits, link.ID), string(link.By), link.Role, fmt.Sprint(link.Uses), expires})
		}
		return cli.Table(a.Stdout, table...)
	})
}
