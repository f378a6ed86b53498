package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// addCommands builds the declared commands. A parent must be declared before its subcommands.
func addCommands(root *cobra.Command, declared []cli.Command) {
	for _, d := range declared {
		cmd, parent := d.New(), root
		if d.Under != "" {
			if parent = cli.Subcommand(root, d.Under); parent == nil {
				panic("the command " + cmd.Name() + " is under " + d.Under + ", which is not declared before it")
			}
		}
		addCommand(parent, cmd, d.Heading)
	}
}

func addCommand(parent, cmd *cobra.Command, heading string) {
	if heading != "" && !parent.ContainsGroup(heading) {
		parent.AddGroup(&cobra.Group{ID: heading, Title: heading + " Commands:"})
	}
	cmd.GroupID = heading
	if cmd.Args != nil {
		cmd.Args = cli.ShowUsage(cmd.Args)
	}
	parent.AddCommand(cmd)
}

// rejectUnknownSubcommands makes a command that only groups others check its arguments. Cobra would print the help and report success.
func rejectUnknownSubcommands(cmd *cobra.Command) {
	if cmd.HasParent() && !cmd.Runnable() {
		cmd.Args = cobra.NoArgs
		cmd.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	}
}

// commandName returns the words that follow "chatnode" to select cmd.
func commandName(cmd *cobra.Command) string {
	_, name, _ := strings.Cut(cmd.CommandPath(), " ")
	return name
}

// allCommands returns cmd and all its descendants, parents first.
func allCommands(cmd *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{cmd}
	for _, sub := range cmd.Commands() {
		all = append(all, allCommands(sub)...)
	}
	return all
}

func shownCommands(cmd *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(slices.Clone(cmd.Commands()), func(sub *cobra.Command) bool { return !sub.IsAvailableCommand() })
}
