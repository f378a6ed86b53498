package cli

import "github.com/spf13/cobra"

// Command declares a command and its place in the command tree. The help, the shell completion, the man pages and the reference follow from it.
type Command struct {
	// New builds the command with its flags and subcommands.
	New func() *cobra.Command
	// Under is the top-level command to which this one belongs, or "" if it is itself at the top level.
	Under string
	// Heading is the section of the parent's help that lists the command. Either all commands of a parent have one, or none.
	Heading string
}

// Noun returns the constructor of a command that only groups others.
func Noun(name, short, example string) func() *cobra.Command {
	return func() *cobra.Command { return &cobra.Command{Use: name, Short: short, Example: example} }
}

// Subcommand returns the subcommand of parent with the given name, or nil.
func Subcommand(parent *cobra.Command, name string) *cobra.Command {
	for _, sub := range parent.Commands() {
		if sub.Name() == name {
			return sub
		}
	}
	return nil
}
