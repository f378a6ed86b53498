package main

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/config"
	"github.com/chatnode/chatnode/node"
)

var update = flag.Bool("update", false, "regenerate docs/reference/cli.md")

const referenceIntro = `# Command-line reference

<!-- Generated from cmd/chatnode. Do not edit. To regenerate: go test ./cmd/chatnode -run TestCLIReference -update -->

This page lists every command of the chatnode CLI. To see the same text in a terminal, run "chatnode COMMAND --help".
"chatnode --version" prints the version.

Commands exit with status 0 on success, 1 on failure and 2 for an invalid command line. A node or front-end exits with status 75 after a
temporary failure, when a restart may succeed. "chatnode status" has [its own exit statuses](#chatnode-status).

`

// TestCLIReference fails if docs/reference/cli.md differs from the help of the commands.
func TestCLIReference(t *testing.T) {
	const path = "../../docs/reference/cli.md"
	want := cliReference()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s is stale (read error: %v); run: go test ./cmd/chatnode -run TestCLIReference -update", path, err)
	}
}

// reference renders the CLI reference. Flags that many commands share are listed once.
type reference struct {
	strings.Builder
	connection, client *pflag.FlagSet // client includes connection
}

func cliReference() string {
	root := rootCommand(new(cli.App))
	connection, _, _ := root.Find([]string{"account", "whoami"}) // these two commands have only the shared flags
	client, _, _ := root.Find([]string{"conversation", "accept"})
	r := &reference{connection: connection.Flags(), client: client.Flags()}
	groups := append(slices.Clone(root.Groups()), &cobra.Group{Title: "Other Commands:"})
	commandsOf := func(g *cobra.Group) []*cobra.Command {
		return slices.DeleteFunc(shownCommands(root), func(cmd *cobra.Command) bool { return cmd.GroupID != g.ID })
	}
	nameOf := func(g *cobra.Group) string { return strings.TrimSuffix(g.Title, " Commands:") }

	r.WriteString(quotedCommand.ReplaceAllString(referenceIntro, "`$1`") + "| Group | Commands |\n|---|---|\n")
	for _, g := range groups {
		var links []string
		for _, cmd := range commandsOf(g) {
			links = append(links, fmt.Sprintf("[`%s`](#%s)", cmd.Name(), pageName(cmd)))
		}
		fmt.Fprintf(r, "| %s | %s |\n", nameOf(g), strings.Join(links, ", "))
	}
	r.WriteString("\n## Connection flags\n\nCommands that contact a running cluster accept these flags. " +
		"Without a token or an auth secret, they use the session that `chatnode login` saved.\n\n" +
		"An address without a scheme means HTTPS, unless its host is `localhost`, `127.x.x.x` or `[::1]`. " +
		"For a node without TLS on a private network, write `http://HOST:PORT`. The SDKs follow the same rule.\n")
	r.flags(r.connection, func(*pflag.Flag) bool { return false })
	r.WriteString("\n## Client flags\n\nCommands that act as a chat user also accept these flags.\n")
	r.flags(r.client, func(f *pflag.Flag) bool { return r.connection.Lookup(f.Name) != nil })
	for _, g := range groups {
		fmt.Fprintf(r, "\n## %s commands\n", nameOf(g))
		for _, top := range commandsOf(g) {
			for _, cmd := range allCommands(top) {
				r.command(cmd)
			}
		}
	}
	return r.String()
}

func (r *reference) command(cmd *cobra.Command) {
	fmt.Fprintf(r, "\n### %s\n\n%s.\n", cmd.CommandPath(), markdown(cmd.Short))
	if cmd.Use != cmd.Name() {
		fmt.Fprintf(r, "\nUsage: `%s %s`\n", cmd.Parent().CommandPath(), cmd.Use)
	}
	for paragraph := range strings.SplitSeq(cmd.Long, "\n\n") {
		if strings.Contains(paragraph, "  ") { // aligned columns
			fmt.Fprintf(r, "\n```text\n%s\n```\n", paragraph)
		} else if paragraph != "" && paragraph != cmd.Short+"." {
			fmt.Fprintf(r, "\n%s\n", markdown(strings.ReplaceAll(paragraph, "\n", " ")))
		}
	}
	fmt.Fprintf(r, "\n```sh%s\n```\n", strings.ReplaceAll("\n"+cmd.Example, "\n  ", "\n"))

	var shared []string
	note := ""
	switch fs := cmd.Flags(); {
	case fs.Lookup("listen-client") != nil:
		note = "Also accepts [configuration settings](configuration.md) as flags."
		for _, setting := range config.Values(node.Default()) {
			shared = append(shared, setting.Flag)
		}
	case includes(fs, r.client):
		note = "Accepts the [connection flags](#connection-flags) and the [client flags](#client-flags)."
		r.client.VisitAll(func(f *pflag.Flag) { shared = append(shared, f.Name) })
	case includes(fs, r.connection):
		note = "Accepts the [connection flags](#connection-flags)."
		r.connection.VisitAll(func(f *pflag.Flag) { shared = append(shared, f.Name) })
	}
	r.flags(cmd.Flags(), func(f *pflag.Flag) bool { return slices.Contains(shared, f.Name) })
	if note != "" {
		fmt.Fprintf(r, "\n%s\n", note)
	}
}

// includes reports whether fs has every flag of subset.
func includes(fs, subset *pflag.FlagSet) bool {
	all := true
	subset.VisitAll(func(f *pflag.Flag) { all = all && fs.Lookup(f.Name) != nil })
	return all
}

func (r *reference) flags(fs *pflag.FlagSet, skip func(*pflag.Flag) bool) {
	header := "\n| Flag | Description |\n|---|---|\n"
	fs.VisitAll(func(f *pflag.Flag) {
		if f.Hidden || skip(f) {
			return
		}
		value, usage := flagHelp(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		fmt.Fprintf(r, "%s| `%s` | %s |\n", header, name, markdown(strings.ToUpper(usage[:1])+usage[1:]))
		header = ""
	})
}

var (
	quotedCommand = regexp.MustCompile(`"((?:chatnode |backup |--|/)[^"]*)"`)
	codeSpan      = regexp.MustCompile("`[^`]*`|" + `--[a-z-]+|\$[A-Z_]+|\b[A-Z]+(?:_[A-Z]+)+\b|(?:s3://|d~~|~/|docs/)[^\s,]*[^\s,.]`)
)

// markdown puts the commands, flags, variables and paths of plain help text in code font.
func markdown(text string) string {
	return codeSpan.ReplaceAllStringFunc(quotedCommand.ReplaceAllString(text, "`$1`"), func(code string) string {
		return "`" + strings.Trim(code, "`") + "`"
	})
}
