package user

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
)

// named formats a user as "Name (id)", sanitized for the terminal.
func named(user chat.UserID, name string) string {
	if name = tui.UserName(name); name == "" {
		return string(user)
	}
	return tui.Name(name) + " (" + string(user) + ")"
}

func (a *app) peopleCommand() *cobra.Command {
	var (
		conv   string
		count  int
		asJSON bool
	)
	cmd := &cobra.Command{
		Use:   "people [WORDS…]",
		Short: "Search for users by name, ID or email address",
		Long: `List the users who match all the words, best match first. The search ignores
case and accents.

Which users you can find depends on the server setting auth.findable and on each
user's own privacy setting.`,
		Example: `  chatnode workspace people mull anna
  chatnode workspace people --conv tea ber`,
		Args: cobra.ArbitraryArgs,
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		q := client.PeopleQuery{Text: strings.Join(args, " "), Limit: count}
		if count < 1 || count > peopleMax {
			return cli.UsageError("--lines must be between 1 and 100")
		}
		if conv != "" {
			if q.Conv, err = convID(conv); err != nil {
				return err
			}
		}
		c, err := a.dial(cmd)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		ctx, cancel := requestContext(cmd)
		defer cancel()
		if asJSON {
			found, err := c.FindPeople(ctx, q)
			if err != nil {
				return err
			}
			return json.NewEncoder(a.Stdout).Encode(found)
		}
		lines, err := findPeople(ctx, c, q)
		if err == nil {
			_, err = fmt.Fprintln(a.Stdout, lines)
		}
		return err
	}
	fs := cmd.Flags()
	fs.StringVar(&conv, "conv", "", "search only the members of this conversation")
	fs.IntVarP(&count, "lines", "n", 20, "maximum number of users to print")
	fs.BoolVar(&asJSON, "json", false, "print the result as JSON")
	clientFlags(cmd)
	return cmd
}

const peopleMax = 100 // maximum number of results per search

// findPeople searches for users and returns one line per result, including the user ID.
func findPeople(ctx context.Context, c *client.Client, q client.PeopleQuery) (string, error) {
	found, err := c.FindPeople(ctx, q)
	if err != nil {
		return "", err
	}
	var lines []string
	for _, p := range found.People {
		line := named(p.User, p.Name)
		if p.Address != "" {
			line += ", " + tui.Name(p.Address)
		}
		if p.Bot {
			line += ", a bot"
		}
		lines = append(lines, line)
	}
	if found.Partial {
		lines = append(lines, "… the results may be incomplete: part of the cluster is unavailable, or the search reached a limit")
	}
	return cmp.Or(joinLines(lines), "no users found"), nil
}

// add runs the slash command /add. The output lists the users who have no account yet and were therefore only invited.
func (c *slashCommands) add(ctx context.Context, conv chat.ConvID, users []string) (string, error) {
	err := invite(ctx, c.c, conv, users)
	invited := slices.DeleteFunc(slices.Clone(users), func(user string) bool {
		_, invited, _ := findMember(ctx, c.c, conv, chat.UserID(user)) // an error here does not affect the users who were added
		return !invited
	})
	if len(invited) == 0 {
		return strings.Join(cli.UnknownUsers(ctx, c.c, users...), "\n"), err
	}
	return fmt.Sprintf("these users have no account yet and were only invited: %s; to let them join, send them a link from: chatnode conversation invite %s",
		strings.Join(invited, ", "), conv), err
}

// findMembers runs the slash command /members, which lists or searches the conversation's members.
func (c *slashCommands) findMembers(ctx context.Context, conv chat.ConvID, text string) (string, error) {
	found, err := c.c.FindMembers(ctx, client.MemberQuery{Conv: conv, Text: text})
	if err != nil {
		return "", err
	}
	lines := []string{fmt.Sprintf("%d of %d members", found.Matches, found.MemberCount)}
	for _, m := range found.Members {
		if m.Invited {
			m.Role = "invited as " + m.Role
		}
		lines = append(lines, named(m.User, m.Name)+", "+m.Role)
	}
	if found.Matches > len(found.Members) || found.Partial {
		lines = append(lines, "… to find the other members, search by name: /members WORDS")
	}
	return joinLines(lines), nil
}

// whois runs the slash command /whois, which shows information about a user.
func (c *slashCommands) whois(ctx context.Context, users []string) (string, error) {
	if len(users) != 1 {
		return "", errMissingUser
	}
	user := chat.UserID(strings.TrimPrefix(users[0], "@"))
	shared, err := c.c.InCommon(ctx, user)
	if err != nil {
		return "", err
	}
	profiles, err := c.c.Profiles(ctx, user)
	if err != nil {
		return "", err
	}
	var lines, titles []string
	for _, p := range profiles {
		lines = append(lines, strings.TrimSuffix(named(p.User, p.Name)+": "+p.About, ": "))
	}
	for _, one := range shared {
		titles = append(titles, cmp.Or(tui.Name(one.Title), string(one.Conv)))
	}
	return joinLines(append(lines, "groups in common: "+cmp.Or(strings.Join(titles, ", "), "none"))), nil
}
