package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// FlagText returns the value of a flag, "" if the command has no such flag.
func FlagText(cmd *cobra.Command, name string) string {
	if f := cmd.Flags().Lookup(name); f != nil {
		return f.Value.String()
	}
	return ""
}

// ShowUsage wraps an argument validator so that its error shows the command's usage.
func ShowUsage(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		err := check(cmd, args)
		use := strings.TrimSuffix(cmd.CommandPath(), cmd.Name()) + cmd.Use
		switch {
		case err == nil:
			return nil
		case len(args) == 0:
			return UsageError(fmt.Sprintf("missing arguments; usage: %s", use))
		default:
			return UsageError(fmt.Sprintf("wrong number of arguments (%[2]s); usage: %[1]s", use, strings.Join(args, " ")))
		}
	}
}
