package admin

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/adminclient"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/fs/atomicfile"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/changestream"
	"github.com/chatnode/chatnode/shard"
)

const (
	appTokenLife = 5 * time.Minute // a token from /v1/admin/app-token is valid for longer
	retryNotices = time.Minute     // least time between two notices about retries
	partialsMax  = 10              // incomplete pages after which a run without --follow gives up; an election causes fewer
)

const changesHelp = `Print the change stream as JSON Lines: every new entry of every conversation,
in order within each conversation. An operator must first enable the stream
with chatnode cluster changes enable.

With --cursor-file, the command continues where it stopped last time. If the
file does not exist, the command starts at the current position. The file is
replaced after each page has been printed, so a crash can repeat the last page
but never skips an entry. Without --follow, the command exits when it has caught
up.

The command needs the auth secret, the session of an administrator, or a token
with the role app.`

func (a *app) changesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "changes", Short: "Print every new entry of every conversation (the change stream)", Long: changesHelp, Args: cobra.NoArgs,
		Example: `  chatnode cluster changes --follow
  chatnode cluster changes --follow --types message,edit,redact --cursor-file changes.cursor`,
	}
	p := changePrinter{app: a}
	follow := cmd.Flags().BoolP("follow", "f", false, "keep running and print new entries as they arrive")
	types := cmd.Flags().StringSlice("types", nil, "print only these entry types: "+strings.Join(changestream.TypeNames(0), ", "))
	cmd.Flags().StringVar(&p.file, "cursor-file", "", "file in which to keep the position between runs")
	cmd.Flags().StringVar(&p.options.Slots, "slots", "", "read only this range of slots, such as 0-1023 (default: all slots)")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if !*follow && p.file == "" {
			return cli.UsageError("specify --follow, --cursor-file or both, because the stream starts at the current position")
		}
		set, err := changestream.ParseTypes(*types)
		if err != nil {
			return cli.UsageError("--types: " + humanize.Reason(err))
		}
		for t := chat.Created; t <= chat.Key && set != 0; t++ {
			if set.Has(t) {
				p.options.Types = append(p.options.Types, t)
			}
		}
		return p.load()
	}
	cmd.AddCommand(a.changesSwitch("enable", "Enable the change stream", `Enable the change stream for the whole cluster. The cluster then records every
new entry in an index, and keeps the index for the duration of changes.keep.`),
		a.changesDisableCommand(), a.changesStatusCommand())
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		token, err := a.appTokens(cmd, c)
		if err != nil {
			return err
		}
		stream, err := backend.New(backend.Config{Addresses: []string{c.Base}, Token: token, HTTP: adminclient.HTTP})
		if err != nil {
			return err
		}
		if *follow {
			a.QueueStderr(nil)
			return c.Node.RetryAfterClockJump(ctx, func() error { return p.follow(ctx, stream) })
		}
		return p.catchUp(ctx, stream)
	})
}

// appTokens returns a source of tokens with the application role. It uses the same credentials as [cli.App.Connect].
func (a *app) appTokens(cmd *cobra.Command, c *adminclient.Client) (client.TokenSource, error) {
	if a.ExplicitToken(cli.FlagText(cmd, "token"), cli.FlagText(cmd, "auth-secret-file")) != "" {
		return c.Token, nil
	}
	signer, err := a.Signer(cmd)
	if errors.Is(err, cli.ErrNoCredentials) {
		return exchangeSession(c), nil
	}
	if err != nil {
		return nil, err
	}
	return func(context.Context) (string, error) {
		return signer.Mint(auth.Principal{User: "operator", Roles: auth.RoleApp}, c.Node.Now(), appTokenLife)
	}, nil
}

// exchangeSession returns a source of tokens with the application role, which it obtains with an administrator's session.
func exchangeSession(c *adminclient.Client) client.TokenSource {
	var current struct{ Token string }
	var issued time.Time
	return func(ctx context.Context) (string, error) {
		if c.Node.Now().Sub(issued).Abs() > appTokenLife {
			if err := c.Post(ctx, "/v1/admin/app-token", nil, &current); err != nil {
				return "", err
			}
			issued = c.Node.Now().Round(0) // the wall clock also runs while the machine is suspended
		}
		return current.Token, nil
	}
}

// changePrinter prints the change stream and keeps its cursor in a file.
type changePrinter struct {
	*app
	file    string // "" if the cursor is not kept
	options backend.ChangesOptions
}

func (p *changePrinter) load() error {
	if p.file == "" {
		return nil
	}
	text, err := textfile.ReadFile(p.file)
	if err == nil {
		text, err = textfile.Plain(text) // an editor may have added a byte order mark
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--cursor-file: %w", err)
	}
	p.options.Cursor = strings.TrimSpace(string(text))
	if _, err := changestream.ParseCursor(p.options.Cursor); err != nil && p.options.Cursor != "" {
		return fmt.Errorf("--cursor-file: %s does not contain a complete cursor; restore the file, or delete it to start at the current position", p.file)
	}
	return nil
}

func (p *changePrinter) follow(ctx context.Context, stream *backend.Client) error {
	var noticed time.Time
	p.options.OnRetry = func(err error) {
		if time.Since(noticed) > retryNotices {
			noticed = time.Now()
			p.PrintError(fmt.Errorf("%s; retrying", humanize.Of(err)))
		}
	}
	for page, err := range stream.FollowChanges(ctx, p.options) {
		if err == nil {
			err = p.print(page)
		}
		if err != nil {
			return p.advise(err)
		}
	}
	return nil
}

func (p *changePrinter) catchUp(ctx context.Context, stream *backend.Client) error {
	for partials := 0; ; {
		page, err := stream.ReadChanges(ctx, p.options)
		if err == nil {
			err = p.print(page)
		}
		switch {
		case err != nil:
			return p.advise(err)
		case page.More:
		case page.Partial && partials < partialsMax:
			partials++
			mono.Sleep(ctx, changestream.RetryPause)
		case page.Partial:
			return errors.New("part of the cluster is unavailable, so some entries were not printed yet; run the command again")
		default:
			return nil
		}
	}
}

// print writes a page, and then saves the position after it.
func (p *changePrinter) print(page backend.ChangePage) error {
	var lines []byte
	for _, change := range page.Changes {
		for i := range change.Entries {
			lines = append(changestream.AppendEntry(lines, &change.Entries[i]), '\n')
		}
	}
	if _, err := p.Stdout.Write(lines); err != nil {
		return err
	}
	p.options.Cursor = page.Cursor
	if p.file == "" {
		return nil
	}
	if out, ok := cli.Raw(p.Stdout).(*os.File); ok && len(lines) > 0 {
		_ = out.Sync() // the lines must reach the disk before the cursor does; this fails for a pipe or terminal
	}
	if err := atomicfile.WriteFile(disk.Personal, p.file, []byte(page.Cursor+"\n"), 0o600); err != nil {
		return fmt.Errorf("cannot save the cursor: %w", err)
	}
	return nil
}

func (p *changePrinter) advise(err error) error {
	if code := chat.CodeOf(err); p.file != "" && (code == chat.Expired || code == chat.WrongClust) {
		return fmt.Errorf("%s\nto request a new cursor, delete %s", humanize.Of(err), p.file)
	}
	return err
}

func (a *app) changesSwitch(verb, short, long string) *cobra.Command {
	cmd := &cobra.Command{Use: verb, Short: short, Long: long, Example: "  chatnode cluster changes " + verb, Args: cobra.NoArgs}
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var state admin.ChangeStreamState
		if err := c.Post(ctx, admin.ChangesPath+"/"+verb, nil, &state); err != nil {
			return err
		}
		return a.printChangeStream(state)
	})
}

func (a *app) changesDisableCommand() *cobra.Command {
	cmd := a.changesSwitch("disable", "Disable the change stream", `Disable the change stream and delete its index. This expires the cursors of all
consumers and stops all cluster webhooks, even if you enable the stream again.`)
	cmd.Example += " --yes"
	yes := cmd.Flags().Bool("yes", false, "confirm that consumers lose the entries that they have not received")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if !*yes {
			return cli.UsageError("consumers and cluster webhooks would never get the entries that they have not received yet: add --yes to confirm")
		}
		return nil
	}
	return cmd
}

func (a *app) changesStatusCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "status", Short: "Show whether the change stream is enabled", Example: "  chatnode cluster changes status", Args: cobra.NoArgs}
	asJSON := cmd.Flags().Bool("json", false, "print the result as JSON")
	return a.WithClient(cmd, func(ctx context.Context, c *adminclient.Client, _ []string) error {
		var state admin.ChangeStreamState
		if err := c.Get(ctx, admin.ChangesPath, &state); err != nil {
			return err
		}
		if *asJSON {
			return cli.WriteJSON(a.Stdout, state)
		}
		return a.printChangeStream(state)
	})
}

func (a *app) printChangeStream(state admin.ChangeStreamState) error {
	switch {
	case state.Enabled:
		return a.Printf("the change stream is enabled\n")
	case state.EnabledSlots > 0:
		return a.Printf("the change stream is enabled for only %d of %d slots: run chatnode cluster changes enable or chatnode cluster changes disable\n",
			state.EnabledSlots, shard.Slots)
	}
	return a.Printf("the change stream is disabled\n")
}
