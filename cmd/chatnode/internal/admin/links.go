package admin

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer"
	"github.com/chatnode/chatnode/node/admin"
)

// writeLinks writes a password link for each imported account that has no password yet.
func (a *app) writeLinks(ctx context.Context, c *adminclient.Client, file *os.File, users []importer.UserReport) error {
	users = slices.DeleteFunc(slices.Clone(users), func(u importer.UserReport) bool { return !u.Claimable })
	rows, answers := make([][]string, len(users)), make([]admin.UserAnswer, len(users))
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(8)
	for i, u := range users {
		all.Go(func() error {
			got := &answers[i]
			err := c.Post(ctx, adminclient.UsersPath+"/reset", admin.UserRequest{User: u.Account, Ticket: true}, got)
			rows[i] = []string{string(u.Account), spreadsheetText(u.Name), spreadsheetText(u.Email), cli.Link(c.Base, cli.LinkReset, got.Ticket)}
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return fmt.Errorf("the history was imported, but the password links could not be created: %w", err)
	}
	for i := range answers {
		a.warnTicketsKept(&answers[i])
	}
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
		if err := errors.Join(file.Chmod(0o600), file.Truncate(0)); err != nil {
			return fmt.Errorf("--links: %w", err)
		}
	}
	if err := csv.NewWriter(file).WriteAll(slices.Insert(rows, 0, []string{"user", "name", "email", "link"})); err != nil {
		return fmt.Errorf("--links: %w", err)
	}
	fmt.Fprintf(a.Stderr, "chatnode: wrote %d password links to %s; anyone who has a link can take over its account\n", len(rows), file.Name())
	if len(rows) > 0 && cli.IsLocal(c.Base) {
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
