package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/admin"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/server"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/user"
	"github.com/chatnode/chatnode/internal/units"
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
	cmd, err := root.ExecuteContextC(ctx)
	var code cli.ExitError
	switch {
	case err == nil:
		return cli.ExitOK
	case errors.As(err, &code):
		return int(code)
	}
	if cmd == root && len(args) > 0 && args[0] != "" {
		if similar := root.SuggestionsFor(args[0]); len(similar) > 0 {
			err = fmt.Errorf("%w: did you mean %s?", err, strings.Join(similar, " or "))
		}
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

const rootHelp = `chatnode is a self-hosted chat server that replicates messages with Raft. This
binary contains the server, the administration commands and a terminal client.`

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
		SilenceUsage:  true,
		SilenceErrors: true,

		DisableSuggestions:         true, // run prints them on the same line as the error
		SuggestionsMinimumDistance: 2,
	}
	addGroup(root, "Server", server.Commands(a)...)
	addGroup(root, "Cluster", admin.ClusterCommands(a)...)
	addGroup(root, "Backup", append(admin.BackupCommands(a), user.ExportCommand(a))...)
	addGroup(root, "Users", append(admin.UserCommands(a), user.AccountCommands(a)...)...)
	addGroup(root, "Chat", user.ChatCommands(a)...)
	root.AddCommand(versionCommand(a), manualCommand())
	for _, cmd := range root.Commands() {
		cmd.Args = cli.ShowUsage(cmd.Args)
	}
	hideAliases(root)
	extendFlags(root)
	return root
}

// extendFlags gives the flags of cmd and its subcommands the same syntax for durations and booleans as the configuration file.
func extendFlags(cmd *cobra.Command) {
	units.ExtendFlags(cmd.Flags())
	for _, sub := range cmd.Commands() {
		extendFlags(sub)
	}
}

// addGroup adds commands to root and lists them under one heading in the help.
func addGroup(root *cobra.Command, name string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: name, Title: name + " Commands:"})
	for _, cmd := range commands {
		cmd.GroupID = name
	}
	root.AddCommand(commands...)
}

// hideAliases omits command aliases from the help. Aliases exist only so that names from earlier releases keep working.
func hideAliases(root *cobra.Command) {
	usage := root.UsageFunc()
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		aliases := cmd.Aliases
		cmd.Aliases = nil
		defer func() { cmd.Aliases = aliases }()
		return usage(cmd)
	})
}

// runsNode reports whether cmd runs a server. A server reloads its certificates and secrets on SIGHUP; other commands
// exit.
func runsNode(cmd *cobra.Command) bool {
	return cmd.Parent() == cmd.Root() && slices.Contains([]string{"dev", "start", "join", "frontend"}, cmd.Name())
}
