package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/admin"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/server"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/user"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// run executes one command line and returns the exit status.
func run(ctx context.Context, a *cli.App, args []string) int {
	a.EscapeOutput()
	defer func() { _ = cli.Flush(a.Stdout, a.Stderr) }() // there is nowhere to report a failure
	root := rootCommand(a)
	started := false
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) {
		started = true
		if runsNode(cmd) {
			return
		}
		if !a.Nohup {
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGHUP)
			context.AfterFunc(ctx, stop)
			cmd.SetContext(ctx)
		}
		a.InterruptOutput(cmd.Context())
	}
	ctx, done := context.WithCancel(ctx)
	defer done()
	root.SetArgs(args)
	root.SetIn(a.Stdin)
	root.SetOut(a.Stdout)
	root.SetErr(a.Stderr)
	addBuiltins(root)
	cmd, err := root.ExecuteContextC(ctx)
	var code cli.ExitError
	switch {
	case err == nil:
		return cli.ExitOK
	case errors.As(err, &code):
		return int(code)
	}
	if !started {
		err = withSuggestion(err, cmd, args)
	}
	a.PrintError(err)
	var wrongLine cli.UsageError
	if !started || errors.As(err, &wrongLine) { // the command line is invalid
		fmt.Fprintf(a.Stderr, "Run '%s --help' for usage.\n", cmd.CommandPath())
		return cli.ExitUsage
	}
	if _, again := errors.AsType[cli.TemporaryError](err); again {
		return cli.ExitTemporary
	}
	return cli.ExitFailure
}

const rootHelp = "chatnode is a self-hosted chat server that replicates messages with Raft."

const rootExample = `  chatnode dev                   # try it out on this machine
  chatnode start --peer A,B,C    # run on every machine of a new cluster
  chatnode init                  # then run once to create the cluster
  chatnode status                # check the cluster's health`

func rootCommand(a *cli.App) *cobra.Command {
	root := &cobra.Command{
		Use:           "chatnode",
		Short:         "A self-hosted chat server replicated with Raft",
		Long:          rootHelp,
		Example:       rootExample,
		Version:       versionText(cli.CurrentBuild()),
		SilenceUsage:  true,
		SilenceErrors: true,

		DisableSuggestions:         true, // run prints them on the same line as the error
		SuggestionsMinimumDistance: 2,
	}
	root.SetVersionTemplate("{{.Version}}\n")
	root.Flags().Bool("version", false, "print the version of this binary") // cobra's own flag would also take -v, which usually means verbose
	addCommands(root, slices.Concat(server.Commands(a), admin.Commands(a), user.Commands(a), []cli.Command{
		{New: func() *cobra.Command { return versionCommand(a) }},
		{New: manualCommand},
	}))
	for _, cmd := range allCommands(root) {
		units.ExtendFlags(cmd.Flags()) // durations and booleans have the same syntax as in the configuration file
		rejectUnknownSubcommands(cmd)
	}
	setHelp(root)
	return root
}

// runsNode reports whether cmd runs a server. A server reloads its certificates and secrets on SIGHUP; other commands
// exit.
func runsNode(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.Contains([]string{"dev", "start", "join", "frontend"}, cmd.Name())
}
