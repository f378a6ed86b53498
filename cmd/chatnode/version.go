package main

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func versionCommand(a *cli.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "version",
		Short:   "Print the version of this binary",
		Example: "  chatnode version",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			b := cli.CurrentBuild()
			if asJSON {
				return json.NewEncoder(a.Stdout).Encode(b)
			}
			return a.Printf("%s\n", versionText(b))
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return cmd
}

func versionText(b cli.Build) string {
	return fmt.Sprintf("chatnode %s (commit %.12s, %s, %s) %s", b.Version, b.Commit, b.Go, b.Platform, b.Configuration)
}
