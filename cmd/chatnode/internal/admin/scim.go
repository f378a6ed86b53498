package admin

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
)

func (a *app) scimCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "scim",
		Short: "Map SCIM groups to channels (administrators only)",
		Example: `  chatnode workspace scim groups
  chatnode workspace scim map Engineering eng`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return cli.UsageError("missing subcommand: use groups, map or unmap")
		},
	}
	cmd.AddCommand(
		a.scimGroupsCommand(),
		a.changeMapping(&cobra.Command{
			Use:   "map GROUP CHANNEL",
			Short: "Keep the members of a SCIM group in a channel",
			Long: `Add the members of a SCIM group to a channel, and follow later changes to the
group. GROUP is the name or the ID of the group. Members whom someone added
manually stay in the channel. Run the command again to synchronize immediately,
for example after lifting a ban.`,
			Example: "  chatnode workspace scim map Engineering eng",
		}, "/map"),
		a.changeMapping(&cobra.Command{
			Use:   "unmap GROUP CHANNEL",
			Short: "Remove a mapping, and the members that it added",
			Long: `Remove the mapping of a SCIM group to a channel. Users whom the mapping added
are removed from the channel, unless they are in another mapped group.`,
			Example: "  chatnode workspace scim unmap Engineering eng",
		}, "/unmap"),
	)
	return cmd
}

// changeMapping sets up a command that posts its two arguments to an endpoint that changes a mapping.
func (a *app) changeMapping(cmd *cobra.Command, route string) *cobra.Command {
	cmd.Args = cobra.ExactArgs(2)
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		return c.Post(ctx, admin.SCIMPath+route, admin.SCIMMappingRequest{Group: args[0], Conv: chat.ConvID(args[1])}, &admin.SCIMMappingRequest{})
	})
}

func (a *app) scimGroupsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "groups [TEXT]",
		Short: "List or search the SCIM groups and their channels",
		Example: `  chatnode workspace scim groups
  chatnode workspace scim groups engineering`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, args []string) error {
		all := admin.SCIMGroupsAnswer{Groups: []admin.SCIMGroup{}}
		query := url.Values{"q": args, "limit": {strconv.Itoa(admin.SCIMGroupsMax)}}
		for more := true; more; {
			var page admin.SCIMGroupsAnswer
			if err := c.Get(ctx, admin.SCIMPath+"/groups?"+query.Encode(), &page); err != nil {
				return err
			}
			all.Groups, more = append(all.Groups, page.Groups...), page.Next != ""
			query.Set("page", page.Next)
		}
		if asJSON {
			return cli.WriteJSON(a.Stdout, all)
		}
		rows := [][]string{{"ID", "NAME", "MEMBERS", "CHANNELS"}}
		advised := map[chat.ConvID]bool{}
		for _, g := range all.Groups {
			channels := make([]string, len(g.Mappings))
			for i, m := range g.Mappings {
				channels[i] = describeMapping(m)
				if m.OverLimit > 0 && !m.Pending && !advised[m.Conv] {
					advised[m.Conv] = true
					fmt.Fprintf(a.Stderr, "chatnode: %s\n", humanize.MemberLimit(m.Conv, m.MembersMax))
				}
			}
			rows = append(rows, []string{g.ID, cli.OneLine(g.Name), strconv.Itoa(g.Members), cli.OrDash(strings.Join(channels, ", "))})
		}
		return cli.Table(a.Stdout, rows...)
	})
}

// describeMapping returns the channel's ID, followed by the reasons why its members differ from the group's.
func describeMapping(m admin.SCIMMapping) string {
	var notes []string
	if m.Pending {
		notes = append(notes, "pending")
	}
	if m.Banned > 0 {
		notes = append(notes, fmt.Sprintf("%d banned", m.Banned))
	}
	if m.OverLimit > 0 {
		notes = append(notes, fmt.Sprintf("%d over the member limit", m.OverLimit))
	}
	if m.LastOwner {
		notes = append(notes, "needs a new owner")
	}
	if len(notes) == 0 {
		return string(m.Conv)
	}
	return fmt.Sprintf("%s (%s)", m.Conv, strings.Join(notes, "; "))
}
