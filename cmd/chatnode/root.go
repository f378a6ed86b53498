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
	"github.com/chatnode/chatnode/node/admin"
)

// Exit codes. status and check answer with degraded and down as well.
const (
	exitOK      = 0
	exitFailure = 1
	exitUsage   = 2
	exitAgain   = 75 // EX_TEMPFAIL: a node that is worth starting again
)

// exitError carries the exit code of a command that has said all it had to
// say.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// usageError says that the command line itself is wrong.
type usageError string

func (e usageError) Error() string { return string(e) }

// passing is why a node ended that may start all the same the next time.
type passing struct{ error }

func (p passing) Unwrap() error { return p.error }

// run executes one command line and gives the exit code.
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
	a.complain(err)
	var wrongLine usageError
	if !started || errors.As(err, &wrongLine) { // the command line itself was refused
		fmt.Fprintf(a.stderr, "Run %s --help.\n", cmd.CommandPath())
		return exitUsage
	}
	if _, again := errors.AsType[passing](err); again {
		return exitAgain
	}
	return exitFailure
}

// complain says what went wrong. What others answered may be part of it.
func (a *app) complain(err error) {
	text := humanize.Printable(humanize.Of(tui.Advise(err)))
	if wrong, similar, ok := strings.Cut(text, "\n\nDid you mean this?"); ok {
		text = wrong + ": did you mean " + strings.Join(strings.Fields(similar), " or ") + "?"
	}
	fmt.Fprintln(a.stderr, "chatnode: "+strings.ReplaceAll(text, "\n", "\nchatnode: "))
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "chatnode",
		Short: "A strictly ordered, durable chat log on Raft",
		Long: `chatnode keeps conversations in replicated logs and serves them over WebSocket and HTTP.

Try it:     chatnode dev
A cluster:  chatnode start --peer A,B,C on every machine, then chatnode init once
Look at it: chatnode status, members, groups`,
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.AddCommand(a.nodeCommands()...)
	root.AddCommand(a.operatorCommands()...)
	root.AddCommand(a.clientCommands()...)
	root.AddCommand(a.accountCommands()...)
	root.AddCommand(a.manualCommand())
	for _, cmd := range root.Commands() {
		cmd.Args = showUse(cmd.Args)
	}
	return root
}

// showUse answers a wrong number of arguments with those that there are.
func showUse(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		err := check(cmd, args)
		use := strings.TrimSuffix(cmd.CommandPath(), cmd.Name()) + cmd.Use
		switch {
		case err == nil:
			return nil
		case len(args) == 0:
			return usageError(fmt.Sprintf("want %s, and got 0 arguments", use))
		default:
			return usageError(fmt.Sprintf("want %s, and got %s", use, strings.Join(args, " ")))
		}
	}
}

// nodeCommands run a node or look at its data.
func (a *app) nodeCommands() []*cobra.Command {
	return []*cobra.Command{
		a.devCommand(), a.startCommand(), a.joinCommand(), a.frontendCommand(), a.configCommand(),
		a.checkCommand(), a.restoreCommand(), a.recoverCommand(),
	}
}

// operatorCommands ask and steer a running cluster.
func (a *app) operatorCommands() []*cobra.Command {
	return []*cobra.Command{
		a.listCommand("members", "List the nodes", writeMembers, func(r admin.ClusterReport) any { return r.Nodes }),
		a.groupsCommand(), a.initCommand(), a.statusCommand(), a.transferCommand(), a.removeCommand(), a.drainCommand(),
		a.joinTokenCommand(), a.certsCommand(), a.auditCommand(), a.upgradeCommand(), a.backupCommand(),
		a.userCommand(), a.exportCommand(), a.tokenCommand(), a.debugCommand(), a.versionCommand(),
	}
}

// printf writes a result to standard output.
func (a *app) printf(format string, args ...any) error {
	_, err := fmt.Fprintf(a.stdout, format, args...)
	return err
}
