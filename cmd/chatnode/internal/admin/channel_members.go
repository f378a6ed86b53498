package admin

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

// asApplication exchanges the administrator's credentials for a client that can manage conversations without being a member.
func asApplication(ctx context.Context, c *adminclient.Client) (*backend.Client, error) {
	var issued admin.AppTokenAnswer
	if err := c.Post(ctx, "/v1/admin/app-token", nil, &issued); err != nil {
		return nil, err
	}
	return backend.New(backend.Config{Addresses: []string{c.Base}, Token: client.StaticToken(issued.Token), HTTP: adminclient.HTTP})
}

func membersPath(conv string) string { return backend.Path("/v1/conversations", conv, "members") }

type channelMember struct {
	User     chat.UserID `json:"user"`
	Name     string      `json:"name,omitempty"`
	Role     string      `json:"role"`
	Disabled bool        `json:"disabled,omitempty"`
}

// allMembers asks for long pages, because the server reads all members for each page that it sorts by name.
func allMembers(ctx context.Context, c *backend.Client, conv string) ([]channelMember, error) {
	const olderLimit = "500" // the most that a node of 0.9.0 accepts
	all, query := []channelMember{}, url.Values{"limit": {strconv.Itoa(chat.ChannelMembersMax)}}
	for {
		var page struct {
			Members []channelMember
			Next    string
		}
		err := c.Do(ctx, backend.Request{Path: membersPath(conv), Query: query}, &page)
		if chat.CodeOf(err) == chat.Invalid && query.Get("limit") != olderLimit {
			query.Set("limit", olderLimit)
			continue
		}
		all = append(all, page.Members...)
		if err != nil || page.Next == "" {
			return all, err
		}
		query.Set("page", page.Next)
	}
}

func (a *app) channelMembersCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "members CHANNEL",
		Short:   "List the members of any channel or group conversation",
		Example: "  chatnode channel members general",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		application, err := asApplication(ctx, c)
		if err != nil {
			return err
		}
		all, err := allMembers(ctx, application, args[0])
		if err != nil {
			return err
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, all)
		}
		rows := [][]string{{"USER", "ROLE", "DISABLED", "NAME"}}
		for _, m := range all {
			rows = append(rows, []string{string(m.User), m.Role, cli.YesNo(m.Disabled), cli.OrDash(cli.OneLine(m.Name))})
		}
		return cli.Table(a.Stdout, rows...)
	})
}

func (a *app) channelSetMemberCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "set-member CHANNEL USER",
		Short: "Add a member to any channel, or change a member's role",
		Example: `  chatnode channel set-member general bob
  chatnode channel set-member general ann --role owner`,
	}
	return a.changeMember(cmd, cmd.Flags().String("role", "writer", "the member's role: reader, writer, admin or owner"))
}

func (a *app) channelRemoveMemberCommand() *cobra.Command {
	return a.changeMember(&cobra.Command{
		Use:     "remove-member CHANNEL USER",
		Short:   "Remove a member from any channel",
		Example: "  chatnode channel remove-member general bob",
	}, new("none"))
}

// changeMember sets up a command that gives a user a role in a conversation.
func (a *app) changeMember(cmd *cobra.Command, role *string) *cobra.Command {
	cmd.Args = cobra.ExactArgs(2)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		application, err := asApplication(ctx, c)
		if err != nil {
			return err
		}
		a.WarnUnknown(ctx, c, args[1])
		body := map[string]any{"changes": []map[string]string{{"user": args[1], "role": *role}}}
		err = application.Do(ctx, backend.Request{Method: http.MethodPost, Path: membersPath(args[0]), Body: body, Key: client.NewID().String()}, nil)
		if chat.CodeOf(err) == chat.AlreadyMember {
			fmt.Fprintf(a.Stderr, "%s already has this role\n", args[1])
			return nil
		}
		return err
	})
}
