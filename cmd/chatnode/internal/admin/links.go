package admin

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer"
	"github.com/chatnode/chatnode/internal/backoff"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire/imports"
)

const (
	linkRequestsMax  = 16 // concurrent requests, unless they send email
	emailRequestsMax = 3
	emailAttemptsMax = 8 // one address receives at most 10 links per hour
)

// emailBackoff adds up to ten minutes, which is how long Amazon SES may throttle.
var emailBackoff = backoff.Policy{Min: 5 * time.Second, Max: 5 * time.Minute}

func (a *app) userLinksCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "links [USER...]",
		Short: "Renew or email the password links of imported accounts",
		Long: `Create a password link for each imported account that is enabled and has never
been used, or only for the named ones. SSO accounts get none. The new links
replace all earlier ones, including those that were emailed.

The command prints the links as CSV, unless --output or --email is set. Those
links are valid for one day, and emailed links for seven days. The exit status
is 1 if an account got no link or no email.`,
		Example: `  chatnode user links --output links.csv
  chatnode user links --email --locale de`,
	}
	var req imports.LinkRequest
	fs := cmd.Flags()
	cli.ConnectionFlags(fs)
	output := fs.StringP("output", "o", "", "write the links to this CSV file")
	from := fs.String("from", "", "skip the accounts that sort before this name, to continue an interrupted run")
	fs.BoolVar(&req.Email, "email", false, "send each person a link at the address from the export")
	fs.StringVar(&req.Locale, "locale", "", "language of the emails, such as de (default: English)")
	cmd.RunE = func(cmd *cobra.Command, names []string) (err error) {
		if req.Locale != "" && !req.Email {
			return cli.UsageError("--locale requires --email")
		}
		c, err := a.Connect(cmd)
		if err != nil {
			return err
		}
		links, err := unclaimedAccounts(cmd.Context(), c, names, chat.UserID(*from))
		if err != nil {
			return err
		}
		var file *os.File
		if *output != "" { // a wrong path must fail before any link is replaced
			if file, err = os.OpenFile(*output, os.O_WRONLY|os.O_CREATE, 0o600); err != nil {
				return fmt.Errorf("--output: %w", err)
			}
			defer func() { err = errors.Join(err, file.Close()) }()
		}
		links, err = a.renewLinks(cmd.Context(), c, links, req)
		if err != nil && len(links) == 0 {
			return err
		}
		if file != nil || !req.Email {
			err = errors.Join(err, a.saveLinks(c, file, links))
		}
		if req.Email {
			err = errors.Join(a.reportEmails(links), err)
		}
		return err
	}
	return cmd
}

// passwordLink is a row of the CSV file.
type passwordLink struct {
	user        chat.UserID
	name, email string
	imports.Link
	done bool
}

// unclaimedAccounts returns the accounts that can get a link, sorted by name.
func unclaimedAccounts(ctx context.Context, c *adminclient.Client, names []string, from chat.UserID) (links []passwordLink, err error) {
	all, err := importer.ListAccounts(ctx, c)
	if err != nil {
		return nil, err
	}
	for _, k := range all.Users {
		if k.Claimable && (len(names) == 0 || slices.Contains(names, string(k.User))) {
			links = append(links, passwordLink{user: k.User, name: k.Name, email: k.Email})
		}
	}
	for _, name := range names {
		if !slices.ContainsFunc(links, func(l passwordLink) bool { return string(l.user) == name }) {
			return nil, fmt.Errorf("%q is not an imported account that is enabled and unused: check the name, or run chatnode user reset NAME --link", name)
		}
	}
	slices.SortFunc(links, func(a, b passwordLink) int { return cmp.Compare(a.user, b.user) })
	return slices.DeleteFunc(links, func(l passwordLink) bool { return l.user < from }), nil
}

// renewLinks returns the links that it has renewed or failed to email, even after an error.
func (a *app) renewLinks(ctx context.Context, c *adminclient.Client, links []passwordLink, req imports.LinkRequest) ([]passwordLink, error) {
	all, stopped := errgroup.WithContext(ctx)
	all.SetLimit(linkRequestsMax)
	if req.Email {
		all.SetLimit(emailRequestsMax)
		c = c.WithTimeout(adminclient.EmailTimeout)
	}
	for i := range links {
		all.Go(func() error {
			if err := stopped.Err(); err != nil {
				return err
			}
			return a.renewPatiently(stopped, c, &links[i], req)
		})
	}
	err := all.Wait()
	if at := slices.IndexFunc(links, func(l passwordLink) bool { return !l.done }); at > 0 && req.Email {
		err = fmt.Errorf("not all accounts were emailed; continue with --from %s: %w", links[at].user, err)
	}
	return slices.DeleteFunc(links, func(l passwordLink) bool { return l.Link == imports.Link{} }), err
}

// renewPatiently repeats a request while the mail server throttles the cluster.
func (a *app) renewPatiently(ctx context.Context, c *adminclient.Client, l *passwordLink, req imports.LinkRequest) error {
	for attempt := 1; ; attempt++ {
		err := l.renew(context.WithoutCancel(ctx), c, req) // a request that has begun must be counted
		if !req.Email || !isBrieflyLimited(err) || attempt == emailAttemptsMax {
			return err
		}
		pause := emailBackoff.Delay(attempt)
		fmt.Fprintf(a.Stderr, "chatnode: trying %s again in %v: %s\n", l.user, pause, cli.OneLine(humanize.Of(err)))
		if !mono.Sleep(ctx, pause) {
			return err
		}
	}
}

// isBrieflyLimited distinguishes the mail server's throttling from the limit for one address, which usually lasts minutes.
func isBrieflyLimited(err error) bool {
	e, ok := errors.AsType[*chat.Error](err)
	return ok && e.Code == chat.RateLimited && e.RetryAfter <= emailBackoff.Min
}

func (l *passwordLink) renew(ctx context.Context, c *adminclient.Client, req imports.LinkRequest) error {
	req.User = l.user
	err := c.Post(ctx, imports.LinkPath, req, &l.Link)
	if chat.CodeOf(err) == chat.RateLimited && req.Email && !isBrieflyLimited(err) {
		l.NotEmailed, err = humanize.Of(err), nil
	}
	l.done = err == nil
	return err
}

func (a *app) reportEmails(links []passwordLink) error {
	failed := 0
	for _, l := range links {
		if l.NotEmailed != "" {
			failed++
			fmt.Fprintf(a.Stderr, "chatnode: %s got no email: %s\n", l.user, cli.OneLine(l.NotEmailed))
		}
	}
	if err := a.Printf("emailed %d password links\n", len(links)-failed); err != nil || failed == 0 {
		return err
	}
	return fmt.Errorf("%d of the accounts got no email: run chatnode user links with their names, with or without --email", failed)
}

// writeLinks writes a password link for each account of an import that has no password yet.
func (a *app) writeLinks(ctx context.Context, c *adminclient.Client, file *os.File, users []importer.UserReport) error {
	var links []passwordLink
	for _, u := range users {
		if u.Claimable {
			links = append(links, passwordLink{user: u.Account, name: u.Name, email: u.Email})
		}
	}
	links, err := a.renewLinks(ctx, c, links, imports.LinkRequest{})
	if err != nil {
		return fmt.Errorf("the history was imported, but the password links could not be created: %w", err)
	}
	return a.saveLinks(c, file, links)
}

// saveLinks writes CSV to a file, or to standard output if the file is nil.
func (a *app) saveLinks(c *adminclient.Client, file *os.File, links []passwordLink) error {
	rows := [][]string{{"user", "name", "email", "link"}}
	for _, l := range links {
		if l.Ticket != "" {
			rows = append(rows, []string{string(l.user), spreadsheetText(l.name), spreadsheetText(l.email), cli.Link(c.Base, cli.LinkReset, l.Ticket)})
		}
	}
	out, name := a.Stdout, "standard output"
	if file != nil {
		out, name = file, file.Name()
		if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
			if err := errors.Join(file.Chmod(0o600), file.Truncate(0)); err != nil {
				return err
			}
		}
	}
	if err := csv.NewWriter(out).WriteAll(rows); err != nil {
		return err
	}
	fmt.Fprintf(a.Stderr, "chatnode: wrote %d password links to %s; anyone who has a link can take over its account\n", len(rows)-1, name)
	if len(rows) > 1 && cli.IsLocal(c.Base) {
		fmt.Fprintf(a.Stderr, "chatnode: the links work only on this machine; before you share them, replace %s with the server's public address\n", c.Base)
	}
	return nil
}

// spreadsheetText keeps a spreadsheet from running a user's text as a formula.
func spreadsheetText(text string) string {
	if text = cli.OneLine(strings.TrimSpace(text)); strings.IndexAny(text, "=+-@") == 0 {
		return "'" + text
	}
	return text
}
