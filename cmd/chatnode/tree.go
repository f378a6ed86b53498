package main

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

// movedTo annotates the hidden command that serves an earlier spelling. Its value is the current spelling.
const movedTo = "moved-to"

// addCommands builds the declared commands, and their earlier spellings. A parent must be declared before its subcommands.
func addCommands(root *cobra.Command, declared []cli.Command) {
	for _, d := range declared {
		cmd, parent := d.New(), root
		if d.Under != "" {
			if parent = cli.Subcommand(root, d.Under); parent == nil {
				panic("the command " + cmd.Name() + " is under " + d.Under + ", which is not declared before it")
			}
		}
		addCommand(parent, cmd, d.Heading)
		if d.Was == "" {
			continue
		}
		cmd.Aliases = nil // they are earlier top-level names
		earlier := d.New()
		earlier.Use = d.Was + strings.TrimPrefix(cmd.Use, cmd.Name())
		earlier.Hidden = true
		earlier.Annotations = map[string]string{movedTo: commandName(cmd)}
		addCommand(root, earlier, "")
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

// current returns the command of which cmd is an earlier spelling, or cmd itself.
func current(cmd *cobra.Command) *cobra.Command {
	if noun, name, moved := strings.Cut(cmd.Annotations[movedTo], " "); moved {
		return cli.Subcommand(cli.Subcommand(cmd.Root(), noun), name)
	}
	if !cmd.HasParent() {
		return cmd
	}
	return cli.Subcommand(current(cmd.Parent()), cmd.Name())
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

// movedCommands returns the hidden commands that serve earlier spellings.
func movedCommands(root *cobra.Command) []*cobra.Command {
	return slices.DeleteFunc(slices.Clone(root.Commands()), func(sub *cobra.Command) bool { return sub.Annotations[movedTo] == "" })
}
