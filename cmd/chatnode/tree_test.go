package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/server"
)

// outputOf returns the standard output of a command line that must succeed.
func outputOf(t *testing.T, line string) string {
	t.Helper()
	out, errs, code := runApp(t, nil, strings.Split(line, " ")...)
	if code != cli.ExitOK || out == "" {
		t.Errorf("chatnode %s exited with %d: %s%s", line, code, out, errs)
	}
	return out
}

func TestOverviewFitsOnOneScreen(t *testing.T) {
	out := outputOf(t, "--help")
	if strings.Count(out, "\n") > 45 || regexp.MustCompile(`.{81}`).MatchString(out) {
		t.Errorf("the help exceeds 45 lines of 80 columns; put a new command under a noun:\n%s", out)
	}
	for _, cmd := range shownCommands(rootCommand(new(cli.App))) {
		if !strings.Contains(out, " "+cmd.Name()+" ") {
			t.Errorf("the help lacks %s", cmd.Name())
		}
	}
}

func TestCommandsAreUnambiguous(t *testing.T) {
	for _, parent := range allCommands(rootCommand(new(cli.App))) {
		var taken []string
		for _, cmd := range parent.Commands() {
			if slices.Contains(taken, cmd.Name()) {
				t.Errorf("%s has two subcommands named %s", parent.CommandPath(), cmd.Name())
			}
			taken = append(taken, cmd.Name())
		}
		if parent.HasParent() && len(parent.Groups()) > 0 && !parent.AllChildCommandsHaveGroup() {
			t.Errorf("a subcommand of %s has no Heading", parent.CommandPath())
		}
	}
}

func TestEquivalentCommandLines(t *testing.T) {
	same := map[string]string{
		"--version":                 "version",
		"help":                      "--help",
		"help dev":                  "dev --help",
		"help start storage":        "start --help storage",
		"help backup list":          "backup --help",
		"help cluster certs enable": "cluster certs enable --help",
		"workspace emoji":           "workspace emoji --help",
	}
	for line, other := range same {
		if got, want := outputOf(t, line), outputOf(t, other); got != want {
			t.Errorf("chatnode %s prints\n%s\nbut chatnode %s prints\n%s", line, got, other, want)
		}
	}
}

func TestEveryServerFlagHasOneTopic(t *testing.T) {
	flagLine := regexp.MustCompile(`(?m)^ {6}--`)
	for _, name := range []string{"dev", "start", "join", "frontend", "config"} {
		cmd, help := cli.Subcommand(rootCommand(new(cli.App)), name), outputOf(t, name+" --help")
		if len(flagLine.FindAllString(help, -1)) > 13 || !strings.Contains(help, "chatnode help "+name+" TOPIC") {
			t.Errorf("the help must show about a dozen flags, and how to see the others:\n%s", help)
		}
		all := outputOf(t, "help "+name+" all")
		for _, topic := range server.Topics(cmd) {
			if part := outputOf(t, "help "+name+" "+topic); !flagLine.MatchString(part) || !strings.Contains(all, part) {
				t.Errorf("the topic %s of %s is empty or not part of all:\n%s", topic, name, part)
			}
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if n := strings.Count(all, "\n      --"+f.Name+" "); n != 1 && !f.Hidden {
				t.Errorf("%s --%s is in %d topics: list its section once in internal/server/topics.go", name, f.Name, n)
			}
		})
	}
}

func TestSuggestions(t *testing.T) {
	for line, want := range map[string]string{
		"serve":                   "dev or start",
		"stauts --help":           "status",
		"--addr x stauts":         "status",
		"conv create x":           "conversation",
		"restrct tea bob":         "conversation restrict",
		"whoami":                  "account whoami",
		"drain n1 --off":          "nodes drain",
		"join-channel tea":        "conversation join",
		"members":                 "nodes",
		"cluster-webhook list":    "cluster webhook",
		"delete-account":          "account delete",
		"browse":                  "conversation browse",
		"user ad bob --admin":     "user add",
		"user create bob":         "user add",
		"channel create x":        "conversation create",
		"channel join x":          "conversation join",
		"conversations":           "workspace conversations",
		"cluster status":          "status",
		"cluster certs enabel":    "cluster certs enable",
		"nodes list":              "nodes",
		"workspace emoji ls":      "workspace emoji list",
		"completion bahs":         "completion bash",
		"help stauts":             "status",
		"help account whoamy":     "account whoami",
		"dev --datadir x":         "--data-dir",
		"dev -data-dir=x":         "--data-dir",
		"dev --port 80":           "--listen-client",
		"start --storage.log=x":   "--storage-log",
		"start --cluster-peers x": "--peer",
		"send tea --encryptde":    "--encrypted",
		"-v":                      "--version",
		"manaul":                  "", // a hidden command
		"nonsense":                "",
		"send tea -1":             "",
		"help start nonsense":     "",
	} {
		out, errs, code := runApp(t, nil, strings.Fields(line)...)
		_, got, _ := strings.Cut(errs, "did you mean ")
		if got, _, _ = strings.Cut(got, "?"); got != want || code != cli.ExitUsage || out != "" {
			t.Errorf("chatnode %s exited with %d, and must suggest %q: %s%s", line, code, want, out, errs)
		}
	}
}

func TestCompletion(t *testing.T) {
	candidate := regexp.MustCompile(`(?m)^[a-z-]+`)
	for line, want := range map[string]string{
		"jo":                        "join",
		"conversation cr":           "create",
		"conversation create --pub": "--public",
		"cluster certs en":          "enable",
		"start --storage-scr":       "--storage-scrub-every",
		"help start st":             "storage",
		"help cluster ce":           "certs",
		"--ver":                     "--version",
	} {
		if got := strings.Join(candidate.FindAllString(outputOf(t, "__complete "+line), -1), " "); got != want {
			t.Errorf("chatnode %s completes to %q, want %q", line, got, want)
		}
	}
	outputOf(t, "completion bash")
}
