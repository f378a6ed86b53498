package main

import (
	"os"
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
		if current(owner) != owner {
			continue // an earlier spelling shows the help of the current one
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
			} else if !strings.Contains(line, cmd.CommandPath()) || current(cmd) != cmd || !strings.HasPrefix(cmd.CommandPath(), owner.CommandPath()) {
				t.Errorf("example %q does not use the current name of %s or of a subcommand", line, owner.CommandPath())
			}
		}
	}
}

// TestReleasedNamesResolve protects scripts that were written for an earlier release.
func TestReleasedNamesResolve(t *testing.T) {
	var list []byte
	for _, r := range recordedReleases(t)[2:] { // the lists begin with 0.3.0
		commands, err := os.ReadFile("testdata/commands-" + r.version + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, commands...)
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

func TestHelpShowsOnlyCurrentNames(t *testing.T) {
	for _, tt := range []struct{ line, want, hidden string }{
		{"members", "chatnode nodes", "members"},
		{"handover", "chatnode conversation transfer-ownership", "handover"},
		{"transfer", "chatnode groups transfer-leadership", "Aliases"},
		{"device let-in", "chatnode account device approve", "let-in"},
		{"device code", "chatnode account device safety-number", "device code"},
		{"unregister", "chatnode account delete", "unregister"},
		{"export private", "chatnode export encrypted", "private"},
		{"send --private", "--encrypted", "--private"},
		{"invite --reader", "--read-only", "--reader"},
		{"alter --keep 1h", "--retention", "--keep"},
		{"invite --take-back x", "--revoke", "take-back"},
		{"login --company", "--sso", "--company"},
		{"hook --end --notices", "--notifications", "--notices"},
	} {
		out, errs, code := runApp(t, nil, strings.Fields(tt.line+" --help")...)
		if code != cli.ExitOK || !strings.Contains(out, tt.want) || strings.Contains(out, tt.hidden) {
			t.Errorf("chatnode %s --help exited with %d; want %q and not %q in:\n%s%s", tt.line, code, tt.want, tt.hidden, out, errs)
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
