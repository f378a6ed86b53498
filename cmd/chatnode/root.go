package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/humanize"
)

// Exit statuses. chatnode status uses 1 and 2 to mean degraded and down.
const (
	exitOK      = 0
	exitFailure = 1
	exitUsage   = 2
	exitAgain   = 75 // EX_TEMPFAIL: restarting the node may succeed
)

// exitError sets the exit status of a command that has already printed its result or error.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// usageError is an error in the command line. It results in exit status 2.
type usageError string

func (e usageError) Error() string { return string(e) }

// passing wraps a temporary node failure. It results in exit status 75, which tells a supervisor to restart the node.
type passing struct{ error }

func (p passing) Unwrap() error { return p.error }

// run executes one command line and returns the exit status.
func (a *app) run(ctx context.Context, args []string) int {
	root := a.root()
	started := false
	root.PersistentPreRun = func(cmd *cobra.Command, _ []string) {
		started = true
		if !a.nohup && !runsNode(cmd) {
			ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGHUP)
			context.AfterFunc(ctx, stop)
			cmd.SetContext(ctx)
		}
	}
	ctx, done := context.WithCancel(ctx)
	defer done()
	root.SetArgs(args)
	root.SetIn(a.stdin)
	root.SetOut(a.stdout)
	root.SetErr(a.stderr)
	cmd, err := root.ExecuteContextC(ctx)
	var code exitError
	switch {
	case err == nil:
		return exitOK
	case errors.As(err, &code):
		return int(code)
	}
	if cmd == root && len(args) > 0 && args[0] != "" {
		if similar := root.SuggestionsFor(args[0]); len(similar) > 0 {
			err = fmt.Errorf("%w: did you mean %s?", err, strings.Join(similar, " or "))
		}
	}
	a.complain(err)
	var wrongLine usageError
	if !started || errors.As(err, &wrongLine) { // the command line is invalid
		fmt.Fprintf(a.stderr, "Run '%s --help' for usage.\n", cmd.CommandPath())
		return exitUsage
	}
	if _, again := errors.AsType[passing](err); again {
		return exitAgain
	}
	return exitFailure
}

// complain prints err to standard error. It escapes control characters, because the text may come from a remote server.
func (a *app) complain(err error) {
	text := humanize.Printable(humanize.Of(tui.Advise(err)))
	fmt.Fprintln(a.stderr, "chatnode: "+strings.ReplaceAll(text, "\n", "\nchatnode: "))
}

const rootHelp = `chatnode is a self-hosted chat server that replicates messages with Raft. This
binary contains the server, the administration commands and a terminal client.`

const rootExample = `  chatnode dev                   # try it out on this machine
  chatnode start --peer A,B,C    # run on every machine of a new cluster
  chatnode init                  # then run once to create the cluster
  chatnode status                # check the cluster's health`

func (a *app) root() *cobra.Command {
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
	addGroup(root, "Server", a.devCommand(), a.startCommand(), a.joinCommand(), a.frontendCommand(), a.configCommand(), a.checkCommand())
	addGroup(root, "Cluster", a.initCommand(), a.statusCommand(), a.nodesCommand(), a.groupsCommand(), a.transferCommand(), a.drainCommand(),
		a.removeCommand(), a.upgradeCommand(), a.joinTokenCommand(), a.certsCommand(), a.auditCommand(), a.debugCommand())
	addGroup(root, "Backup", a.backupCommand(), a.restoreCommand(), a.recoverCommand(), a.exportCommand())
	addGroup(root, "Users", a.userCommand(), a.tokenCommand(), a.registerCommand(), a.loginCommand(), a.logoutCommand(), a.whoamiCommand(),
		a.passwordCommand(), a.sessionsCommand(), a.addressCommand(), a.deviceCommand(), a.unregisterCommand())
	addGroup(root, "Chat", a.chatCommand(), a.sendCommand(), a.tailCommand(), a.filesCommand(), a.searchCommand(), a.peopleCommand(),
		a.createCommand(), a.renameCommand(), a.alterCommand(), a.inviteCommand(), a.acceptCommand(), a.handoverCommand(), a.deleteCommand(),
		a.hookCommand(), a.pageCommand())
	root.AddCommand(a.versionCommand(), a.manualCommand())
	for _, cmd := range root.Commands() {
		cmd.Args = showUse(cmd.Args)
	}
	hideAliases(root)
	return root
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

// showUse wraps an argument validator so that its error shows the command's usage.
func showUse(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		err := check(cmd, args)
		use := strings.TrimSuffix(cmd.CommandPath(), cmd.Name()) + cmd.Use
		switch {
		case err == nil:
			return nil
		case len(args) == 0:
			return usageError(fmt.Sprintf("missing arguments; usage: %s", use))
		default:
			return usageError(fmt.Sprintf("wrong number of arguments (%[2]s); usage: %[1]s", use, strings.Join(args, " ")))
		}
	}
}

// printf writes a result to standard output.
func (a *app) printf(format string, args ...any) error {
	_, err := fmt.Fprintf(a.stdout, format, args...)
	return err
}
