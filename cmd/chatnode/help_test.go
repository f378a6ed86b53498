package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
)

func TestEveryCommandHasHelp(t *testing.T) {
	for _, cmd := range allCommands(rootCommand(new(cli.App))) {
		if cmd.Short == "" || cmd.Example == "" {
			t.Errorf("%s needs a Short description and an Example", cmd.CommandPath())
		}
		if cmd.Parent() == cmd.Root() && cmd.GroupID == "" && !cmd.Hidden && cmd.Name() != "version" {
			t.Errorf("%s is not in a help group", cmd.CommandPath())
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Usage == "" {
				t.Errorf("%s does not explain --%s", cmd.CommandPath(), f.Name)
			}
		})
	}
}

var shellWord = regexp.MustCompile(`"[^"]*"|'[^']*'|\S+`)

// exampleArgs returns the arguments that a shell would pass to chatnode for one line of an example.
func exampleArgs(t *testing.T, line string) []string {
	t.Helper()
	words := shellWord.FindAllString(line, -1)
	start := slices.Index(words, "chatnode")
	if start < 0 {
		t.Fatalf("example %q does not run chatnode", line)
	}
	var args []string
	for _, word := range words[start+1:] {
		if slices.Contains([]string{"#", "|", "<", ">"}, word) {
			break
		}
		args = append(args, strings.Trim(word, `"'`))
	}
	return args
}

func TestExamplesParse(t *testing.T) {
	for _, owner := range allCommands(rootCommand(new(cli.App))) {
		if commandName(owner) != "" && slices.Contains([]string{"join-token", "certs", "test-email"}, strings.Fields(commandName(owner))[0]) {
			continue // their examples name the same commands under "cluster"
		}
		for line := range strings.Lines(owner.Example) {
			if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
				continue
			}
			cmd, rest, err := rootCommand(new(cli.App)).Find(exampleArgs(t, line))
			if err == nil {
				err = cmd.ParseFlags(rest)
			}
			if err == nil {
				err = cmd.ValidateArgs(cmd.Flags().Args())
			}
			if err != nil {
				t.Errorf("example %q: %v", line, err)
			} else if !strings.Contains(line, cmd.CommandPath()) || !strings.HasPrefix(cmd.CommandPath(), owner.CommandPath()) {
				t.Errorf("example %q does not use the name of %s or of a subcommand", line, owner.CommandPath())
			}
		}
	}
}

// TestReleasedNamesResolve protects scripts that were written for the latest release.
func TestReleasedNamesResolve(t *testing.T) {
	releases := recordedReleases(t)
	list, err := os.ReadFile("testdata/commands-" + releases[len(releases)-1].version + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	root := rootCommand(new(cli.App))
	for line := range strings.Lines(string(list)) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		path, _, _ := strings.Cut(line, " -")
		names := strings.Fields(path)
		cmd, rest, err := root.Find(names)
		if err != nil || len(rest) > 0 {
			t.Errorf("chatnode %s no longer resolves: %v", path, err)
			continue
		}
		for _, name := range strings.Fields(line)[len(names):] {
			long, isLong := strings.CutPrefix(name, "--")
			if isLong && cmd.Flags().Lookup(long) == nil || !isLong && cmd.Flags().ShorthandLookup(name[1:]) == nil {
				t.Errorf("chatnode %s no longer accepts %s", path, name)
			}
		}
	}
}

// Messages and deployment files tell people what to run. Those in fsm are replicated, so their commands must stay.
func TestAdvisedCommandsExist(t *testing.T) {
	root := rootCommand(new(cli.App))
	advice := regexp.MustCompile("(?:(?:`|[Rr]un:? |[Ss]ee |[Uu]se |with |<code[^>]*>)chatnode |\\{Command\\}>)([a-z][a-z-]+)")
	for _, dir := range []string{"cmd/chatnode", "deploy", "fsm", "internal", "node", "service", "shard", "web/static/js/console"} {
		err := filepath.WalkDir(filepath.Join(repository, dir), func(path string, entry fs.DirEntry, err error) error {
			if err != nil || !entry.Type().IsRegular() || strings.HasSuffix(path, "_test.go") {
				return err
			}
			content, err := os.ReadFile(path)
			for _, match := range advice.FindAllSubmatch(content, -1) {
				if name := string(match[1]); name != "help" && cli.Subcommand(root, name) == nil {
					t.Errorf("%s names the command %q, which does not exist", path, name)
				}
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// TestFlagsShareOneSyntax checks every duration, size and boolean flag of every command.
func TestFlagsShareOneSyntax(t *testing.T) {
	valid := map[string]string{"duration": "1w2d", "size": "1.5GiB", "bool": "yes"}
	for _, cmd := range allCommands(rootCommand(new(cli.App))) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			kind := f.Value.Type()
			if strings.HasSuffix(f.Name, "-bytes") {
				kind = "size"
			}
			if text, ok := valid[kind]; ok {
				if err := f.Value.Set(text); err != nil {
					t.Errorf("%s --%s=%s: %v", cmd.CommandPath(), f.Name, text, err)
				}
			}
		})
	}
}
