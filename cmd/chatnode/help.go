package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/server"
	"github.com/chatnode/chatnode/internal/ops/units"
)

// setHelp adds the topics of flags to the help, and fits that of root on one screen.
func setHelp(root *cobra.Command) {
	help, usage := root.HelpFunc(), root.UsageFunc()
	root.SetHelpFunc(func(cmd *cobra.Command, args []string) {
		cmd.InitDefaultHelpFlag()
		units.ExtendFlags(cmd.Flags()) // so that cobra's own flag is listed like the others
		if flags := server.TopicHelp(cmd, cmd.Flags().Arg(0)); flags != "" {
			fmt.Fprint(cmd.OutOrStdout(), flags)
			return
		}
		help(cmd, args)
	})
	root.SetUsageFunc(func(cmd *cobra.Command) error {
		if cmd == root {
			printOverview(root)
			return nil
		}
		return usage(cmd)
	})
}

func printOverview(root *cobra.Command) {
	root.Println("Usage: chatnode COMMAND [flags]\nTo try it out on this machine, run \"chatnode dev\".")
	for _, group := range root.Groups() {
		root.Printf("\n%s\n", group.Title)
		for _, cmd := range shownCommands(root) {
			if cmd.GroupID == group.ID {
				root.Printf("  %-12s  %s\n", cmd.Name(), cmd.Short)
			}
		}
	}
	root.Println("\nOther Commands: completion, help, version (or --version)\nRun \"chatnode COMMAND --help\" for a command's flags and subcommands.")
}

// addBuiltins adds cobra's help and completion commands, and makes them reject unknown arguments. The output of root must already be set.
func addBuiltins(root *cobra.Command) {
	root.InitDefaultCompletionCmd()
	rejectUnknownSubcommands(cli.Subcommand(root, "completion"))
	root.InitDefaultHelpCmd()
	help := cli.Subcommand(root, "help")
	help.Use, help.RunE = "help [COMMAND] [TOPIC]", runHelp
	commands := help.ValidArgsFunction
	help.ValidArgsFunction = func(help *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
		found, directive := commands(help, args, prefix)
		if cmd, rest, err := root.Find(args); err == nil && len(rest) == 0 {
			found = append(found, slices.DeleteFunc(server.Topics(cmd), func(topic string) bool { return !strings.HasPrefix(topic, prefix) })...)
		}
		return found, directive
	}
}

func runHelp(help *cobra.Command, args []string) error {
	cmd, rest, _ := help.Root().Find(args) // an unknown command remains in rest
	topics := server.Topics(cmd)
	switch {
	case len(rest) > 0 && cmd.HasSubCommands():
		return unknownCommand(cmd, rest[0])
	case len(rest) == 0 || len(topics) == 0:
		return cmd.Help()
	case !slices.Contains(topics, rest[0]):
		return cli.UsageError(fmt.Sprintf("unknown topic %q for %q: use one of %s", rest[0], cmd.CommandPath(), strings.Join(topics, ", ")))
	}
	cmd.InitDefaultHelpFlag()
	_, err := fmt.Fprint(cmd.OutOrStdout(), server.TopicHelp(cmd, rest[0]))
	return err
}
