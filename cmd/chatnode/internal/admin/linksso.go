package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/pairfile"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/account"
)

const linkBatchTimeout = 2 * time.Minute

// linkFlags are the flags of link-sso and unlink-sso.
type linkFlags struct {
	account.LinkOptions
	all, apply bool
	to, file   string
	from       string
}

func (a *app) userLinkSSOCommand() *cobra.Command {
	var f linkFlags
	cmd := a.linkCommand(&f, &cobra.Command{
		Use:   "link-sso [USER...]",
		Short: "Move accounts from passwords to single sign-on",
		Long: `Link accounts to their identities at an identity provider. An account keeps its
ID, history, role and second factors. Once the identity has signed in, the
password stops working, and all devices must sign in again. Without --apply, the
command only shows what it would do, and why approved accounts still wait.

Accounts are matched by verified email address. If the provider has not presented
that address yet, the account waits for up to 90 days.

To move accounts from one provider to another, name them, or use --all --from.
The former provider works until the person has signed in with the new one.`,
		Example: `  chatnode user link-sso --all
  chatnode user link-sso --all --apply
  chatnode user link-sso bob --to robert@example.org --apply
  chatnode user link-sso --all --from staff: --prefix corp:`,
	})
	cmd.Flags().StringVar(&f.to, "to", "", "the user's email address at the provider, or their SSO user ID such as staff:8f2c1b9e")
	cmd.Flags().StringVar(&f.file, "file", "", "CSV file that pairs each account with a value as for --to")
	cmd.Flags().StringVar(&f.from, "from", "", "move accounts from the provider with this prefix; --all then selects those accounts")
	cmd.Flags().BoolVar(&f.Replace, "replace", false, "link even if the person has written with a separate SSO account, which is then disabled")
	return cmd
}

func (a *app) userUnlinkSSOCommand() *cobra.Command {
	return a.linkCommand(new(linkFlags), &cobra.Command{
		Use:   "unlink-sso [USER...]",
		Short: "Move linked accounts back to their passwords",
		Long: `Undo "chatnode user link-sso", or a link that a user made. The former password
or provider works again. If the link had taken effect, the user's sessions, invite
links and scheduled messages are revoked.
Without --apply, the command only shows what it would do.`,
		Example: "  chatnode user unlink-sso bob --apply",
	})
}

func (a *app) linkCommand(f *linkFlags, cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&f.all, "all", false, "select all accounts except bots and those that SSO has created, unless they are moving")
	cmd.Flags().BoolVar(&f.apply, "apply", false, "make the changes")
	cmd.Flags().StringVar(&f.Prefix, "prefix", "", "the provider's prefix in auth.issuers, if there are several")
	cmd.PreRunE = func(_ *cobra.Command, names []string) error {
		switch {
		case f.file != "" && (f.all || len(names) > 0):
			return cli.UsageError("--file cannot be combined with names or --all")
		case f.file == "" && f.all == (len(names) > 0):
			return cli.UsageError("either name the accounts or use --all")
		case cmd.Flags().Changed("to") && strings.TrimSpace(f.to) == "":
			return cli.UsageError("--to is empty; give an email address or an SSO user ID")
		case f.to != "" && len(names) != 1:
			return cli.UsageError("--to requires exactly one account; use --file for several")
		}
		return nil
	}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, names []string) error {
		f.Move = cmd.Flags().Changed("from")
		targets, err := a.linkTargets(ctx, f, c, names)
		if err != nil {
			return err
		}
		f.DryRun = !f.apply
		var outcomes []account.LinkOutcome
		for batch := range slices.Chunk(targets, admin.LinksPerRequestMax) {
			var answer admin.LinkAnswer
			req := admin.LinkRequest{LinkOptions: f.LinkOptions, Users: batch}
			if err = c.WithTimeout(linkBatchTimeout).Post(ctx, adminclient.UsersPath+"/"+cmd.Name(), req, &answer); err != nil {
				break
			}
			outcomes = append(outcomes, answer.Users...)
		}
		if err != nil && f.apply && len(targets) > 1 {
			err = fmt.Errorf("some accounts may have changed, so repeat the command: %w", err)
		}
		if err != nil && len(outcomes) == 0 {
			return err
		}
		return errors.Join(err, a.printLinkOutcomes(f, outcomes))
	})
}

func (a *app) linkTargets(ctx context.Context, f *linkFlags, c *adminclient.Client, names []string) (targets []account.LinkTarget, err error) {
	if f.file != "" {
		file, err := os.ReadFile(f.file)
		var ignored []string
		if err == nil {
			targets, ignored, err = parseLinkTargets(file)
		}
		for _, what := range ignored {
			fmt.Fprintln(a.Stderr, "chatnode: --file: "+what)
		}
		if err != nil {
			return nil, fmt.Errorf("--file: %w", err)
		}
	}
	for _, name := range names {
		targets = append(targets, account.LinkTarget{User: accountNamed(name), To: strings.TrimSpace(f.to)})
	}
	var list admin.UsersAnswer
	if f.all {
		err = c.Get(ctx, adminclient.UsersPath, &list)
	}
	slices.SortFunc(list.Users, func(a, b admin.UserAnswer) int { return cmp.Compare(a.User, b.User) })
	for _, u := range list.Users {
		if f.selects(&u) {
			targets = append(targets, account.LinkTarget{User: u.User})
		}
	}
	if err == nil && len(targets) == 0 && f.Move {
		err = fmt.Errorf("no account signs in with the prefix %q: give --from the prefix of the former provider in auth.issuers", f.from)
	}
	return targets, err
}

// selects reports whether --all includes an account.
func (f *linkFlags) selects(u *admin.UserAnswer) bool {
	link := cmp.Or(u.SSOLink, new(account.LinkStatus))
	switch {
	case u.Kind == "bot", u.Deleted:
		return false
	case !f.Move:
		return user.ValidName(u.User) || link.Identity != "" || u.AwaitsSSO
	}
	isFrom := func(identity chat.UserID) bool {
		return identity != "" && strings.TrimSuffix(string(user.ProviderPrefix(identity)), ":") == strings.TrimSuffix(f.from, ":")
	}
	if link.Identity != "" {
		return isFrom(link.Identity) || isFrom(link.Former)
	}
	mayBeSecondAccount := u.Disabled && !u.AwaitsSSO
	return u.Kind == "token" && isFrom(u.User) && !mayBeSecondAccount
}

// accountNamed returns the account that an operator means. Only the IDs that a provider has given are case-sensitive.
func accountNamed(name string) chat.UserID {
	if lower := strings.ToLower(name); user.ValidName(lower) {
		return chat.UserID(lower)
	}
	return chat.UserID(name)
}

// linkHeading matches the usual headings of the second column. Any other first row is reported like an account.
var linkHeading = regexp.MustCompile(`(?i)^([\pL ]+[ _-])?(e?mail|address|identity|id|sso|subject|to)([ _-][\pL ]+)?$`)

// linkLayout describes the file of --file. An identity is preferred to an address, which can pass to another person.
func linkLayout() *pairfile.Layout {
	return &pairfile.Layout{
		Header: `"account" and "to"`,
		Headings: [2][]*regexp.Regexp{
			pairfile.Headings(`account|chatnode( user( name| id)?| account| id)?`, `user( name)?|login`),
			pairfile.Headings(`to`, `(sso|identity|subject)( user)?( id)?`, `(\pL+ )?e mail( address)?`),
		},
		Generic:  pairfile.Headings(`(user )?id|address`)[0],
		IsHeader: func(_, second string) bool { return linkHeading.MatchString(second) },
		IsPair: func(cells []string) bool {
			return len(cells) == 2 && user.ValidName(accountNamed(strings.TrimPrefix(cells[0], "@"))) && linkValue.MatchString(cells[1])
		},
	}
}

// linkValue matches an email address or an SSO user ID, but not the date or time in a title.
var linkValue = regexp.MustCompile(`^(\S+@|\pL\S*:)\S+$`)

// parseLinkTargets reads the file of --file, and returns a sentence about each part that it has ignored.
func parseLinkTargets(file []byte) (targets []account.LinkTarget, ignored []string, err error) {
	rows, ignored, err := linkLayout().Read(file)
	if err != nil {
		return nil, nil, err
	}
	lineOf := make(map[string]int)
	for _, row := range rows {
		number, cells := row.Line, row.Cells
		if len(cells) != 2 {
			return nil, ignored, fmt.Errorf("line %d must have 2 columns, but has %d: write only a username, and an email address or SSO user ID, "+
				"or add a header with the columns \"account\" and \"to\"", number, len(cells))
		}
		name := accountNamed(strings.TrimPrefix(cells[0], "@"))
		if isIdentity := user.ProviderPrefix(name) != "" && chat.ValidUserID(string(name)); !user.ValidName(name) && !isIdentity {
			return nil, ignored, fmt.Errorf("line %d: %.120q is not a username: use a name from chatnode user list", number, cells[0])
		}
		for _, value := range []string{string(name), strings.ToLower(cells[1])} {
			if earlier := lineOf[value]; earlier != 0 {
				return nil, ignored, fmt.Errorf("line %d: %.120q is also on line %d; list each person once", number, value, earlier)
			}
			lineOf[value] = number
		}
		targets = append(targets, account.LinkTarget{User: name, To: cells[1]})
	}
	if len(targets) == 0 {
		return nil, ignored, errors.New("the file lists no accounts: write one line for each, such as ann,ann@example.org")
	}
	return targets, ignored, nil
}

// printLinkOutcomes returns an error if an account that the operator has named was skipped.
func (a *app) printLinkOutcomes(f *linkFlags, outcomes []account.LinkOutcome) error {
	rows, skipped := [][]string{{"USER", "RESULT", "EMAIL", "IDENTITY", "NOTE"}}, 0
	for _, o := range outcomes {
		rows = append(rows, []string{string(o.User), o.State, cli.OrDash(cli.OneLine(o.Email)), cli.OrDash(string(o.Identity)), cli.OrDash(cli.OneLine(o.Note))})
		if o.State == account.LinkSkipped {
			skipped++
		}
	}
	if err := cli.Table(a.Stdout, rows...); err != nil {
		return err
	}
	if !f.apply {
		fmt.Fprintln(a.Stderr, "chatnode: this is a preview; add --apply to make the changes")
	}
	if skipped > 0 && !f.all {
		return fmt.Errorf("skipped %d of %d accounts; see the column NOTE", skipped, len(outcomes))
	}
	return nil
}
