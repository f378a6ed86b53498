package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/api"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

const userGroupExample = "  chatnode workspace user-group "

func (a *app) userGroupCommand() *cobra.Command {
	cmd := cli.Noun("user-group", "Manage user groups, which people can mention", userGroupExample+"create support ann bob")()
	add := &cobra.Command{
		Use: "add HANDLE USER...", Short: "Add members to a user group", Example: userGroupExample + "add support cas", Args: cobra.MinimumNArgs(2),
	}
	remove := &cobra.Command{
		Use: "remove HANDLE USER...", Short: "Remove members from a user group", Example: userGroupExample + "remove support cas", Args: cobra.MinimumNArgs(2),
	}
	del := &cobra.Command{Use: "delete HANDLE", Short: "Delete a user group", Example: userGroupExample + "delete support", Args: cobra.ExactArgs(1)}
	cmd.AddCommand(
		a.listUserGroupsCommand(), a.userGroupMembersCommand(), a.createUserGroupCommand(), a.setUserGroupCommand(),
		a.WithClient(add, func(ctx context.Context, c *adminclient.Client, args []string) error {
			return a.saveUserGroup(ctx, c, http.MethodPatch, userGroupPath(args[0]), chat.UserGroupChange{Add: asUserIDs(args[1:])})
		}),
		a.WithClient(remove, func(ctx context.Context, c *adminclient.Client, args []string) error {
			return a.saveUserGroup(ctx, c, http.MethodPatch, userGroupPath(args[0]), chat.UserGroupChange{Remove: asUserIDs(args[1:])})
		}),
		a.WithClient(del, func(ctx context.Context, c *adminclient.Client, args []string) error {
			if err := c.Do(ctx, http.MethodDelete, userGroupPath(args[0]), nil, new(struct{})); err != nil {
				return err
			}
			return a.Printf("deleted @%s\n", chat.UserGroupHandle(args[0]))
		}),
	)
	return cmd
}

func userGroupPath(handle string) string { return admin.UserGroupsPath + "/" + url.PathEscape(handle) }

func asUserIDs(args []string) (users []chat.UserID) {
	for _, arg := range args {
		users = append(users, chat.UserID(arg))
	}
	return users
}

func (a *app) listUserGroupsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "List the user groups", Example: userGroupExample + "list", Args: cobra.NoArgs}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var list api.UserGroupList
		if err := c.Get(ctx, admin.UserGroupsPath, &list); err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, list)
		}
		rows := [][]string{{"HANDLE", "NAME", "MEMBERS", "ANYONE CAN MENTION", "SCIM GROUP"}}
		for _, g := range list.UserGroups {
			source := "-"
			if g.SCIMGroup != nil {
				source = cmp.Or(cli.OneLine(g.SCIMGroup.Name), "(deleted)")
			}
			rows = append(rows, []string{g.Handle, cli.OrDash(cli.OneLine(g.Name)), strconv.Itoa(g.MemberCount), strconv.FormatBool(g.AnyoneCanMention), source})
		}
		return cli.Table(a.Stdout, rows...)
	})
}

func (a *app) userGroupMembersCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "members HANDLE", Short: "List a user group's members", Example: userGroupExample + "members support", Args: cobra.ExactArgs(1)}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		var g chat.UserGroup
		err := c.Get(ctx, userGroupPath(args[0]), &g)
		for i := 0; i < len(g.Members) && err == nil; i++ {
			err = a.Printf("%s\n", g.Members[i])
		}
		return err
	})
}

func (a *app) createUserGroupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "create HANDLE [USER...]",
		Short: "Create a user group",
		Long: `Create a user group. A message with @HANDLE notifies its members who are in the
conversation. List the members, or take them from a SCIM group.`,
		Example: userGroupExample + "create support ann bob\n" + userGroupExample + "create eng --scim-group Engineering",
		Args:    cobra.MinimumNArgs(1),
	}
	flags := userGroupFlags(cmd)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		change := flags()
		change.Handle, change.Add = args[0], asUserIDs(args[1:])
		return a.saveUserGroup(ctx, c, http.MethodPost, admin.UserGroupsPath, change)
	})
}

func (a *app) setUserGroupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "set HANDLE", Short: "Rename a user group or change its settings", Example: userGroupExample + "set support --handle help", Args: cobra.ExactArgs(1),
	}
	handle, flags := cmd.Flags().String("handle", "", "new handle"), userGroupFlags(cmd)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		change := flags()
		change.Handle = *handle
		return a.saveUserGroup(ctx, c, http.MethodPatch, userGroupPath(args[0]), change)
	})
}

// userGroupFlags declares the settings of a user group. The returned function collects those that were given.
func userGroupFlags(cmd *cobra.Command) func() chat.UserGroupChange {
	f := cmd.Flags()
	name := f.String("name", "", "display name")
	source := f.String("scim-group", "", "name or ID of the SCIM group that supplies the members")
	anyone := f.Bool("anyone-can-mention", false, "let senders who cannot use @all notify more than 50 of its members")
	return func() (change chat.UserGroupChange) {
		if f.Changed("name") {
			change.Name = name
		}
		if f.Changed("scim-group") {
			change.SCIMGroup = source
		}
		if f.Changed("anyone-can-mention") {
			change.AnyoneCanMention = anyone
		}
		return change
	}
}

func (a *app) saveUserGroup(ctx context.Context, c *adminclient.Client, method, path string, change chat.UserGroupChange) error {
	var g chat.UserGroup
	if err := c.Do(ctx, method, path, change, &g); err != nil {
		return err
	}
	for _, u := range g.Unknown {
		fmt.Fprintf(a.Stderr, "warning: %s was added, but has no account: check the spelling\n", u)
	}
	switch {
	case g.MemberCount > chat.UserGroupMembersMax:
		fmt.Fprintf(a.Stderr, "warning: a user group with more than %d members cannot be mentioned\n", chat.UserGroupMembersMax)
	case g.MemberCount > chat.MentionsMax && !g.AnyoneCanMention:
		fmt.Fprintf(a.Stderr, "warning: notifying more than %d members requires the permission to use @all, or --anyone-can-mention\n", chat.MentionsMax)
	}
	return a.Printf("saved @%s (members: %d)\n", g.Handle, g.MemberCount)
}
