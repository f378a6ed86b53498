package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/spelling"
)

const (
	suggestionsMax   = 4
	prefixLettersMin = 3
	// Shorter words are within two edits of unrelated ones, as "serve" is of "leave".
	twoEditsLettersMin = 6
)

// synonyms maps the commands and flags of other programs to those of chatnode.
var synonyms = map[string][]string{
	"serve": {"dev", "start"}, "server": {"dev", "start", "addr"}, "run": {"dev", "start"}, "up": {"dev", "start"},
	"health": {"status"}, "info": {"status"}, "signin": {"login"}, "signup": {"register"}, "signout": {"logout"}, "post": {"send"},
	"ls": {"list", "browse"}, "list": {"browse"}, "add": {"create", "set"}, "create": {"add", "set"}, "new": {"add", "create"},
	"rm": {"remove", "delete", "revoke"}, "remove": {"delete", "revoke"}, "delete": {"remove", "revoke"},
	"2fa": {"two-factor", "reset-two-factor"}, "mfa": {"two-factor", "reset-two-factor"},
	"members": {"nodes"}, "history": {"tail"}, "invites": {"list-invites"},
	"transfer": {"transfer-leadership", "transfer-ownership"}, "handover": {"transfer-ownership"}, "alter": {"update"}, "hook": {"webhook"},

	"port": {"listen-client", "addr"}, "host": {"listen-client", "addr"}, "addr": {"listen-client"}, "bind": {"listen-client"}, "url": {"addr"},
	"verbose": {"log-level"}, "v": {"log-level", "version"}, "V": {"version"}, "force": {"yes"},
}

// confusedWith maps a command to the one whose subcommands people look for in it.
var confusedWith = map[string]string{
	"channel": "conversation", "conversations": "conversation", "conversation": "channel", "user": "account", "account": "user", "cluster": "nodes",
}

// withSuggestion adds the probable intention to the error with which cobra rejected the command line args at cmd.
func withSuggestion(err error, cmd *cobra.Command, args []string) error {
	if !cmd.Flags().Parsed() { // the first word is not a command, and only the error tells that word from the value of a flag
		for _, word := range args {
			if strings.HasPrefix(err.Error(), fmt.Sprintf("unknown command %q", word)) {
				return unknownCommand(cmd, word)
			}
		}
	}
	// A mistyped subcommand comes first, because it also makes that subcommand's flags unknown.
	if words := cmd.Flags().Args(); len(words) > 0 && (cmd.HasSubCommands() || confusedWith[commandName(cmd)] != "") && cmd.ValidateArgs(words) != nil {
		return unknownCommand(cmd, words[0])
	}
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		return fmt.Errorf("%w%s", err, didYouMean(similarFlags(cmd, unknown)))
	}
	return err
}

func unknownCommand(parent *cobra.Command, word string) error {
	return cli.UsageError(fmt.Sprintf("unknown command %q for %q%s", word, parent.CommandPath(), didYouMean(similarCommands(parent, word))))
}

func didYouMean(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return ": did you mean " + strings.Join(names[:min(len(names), suggestionsMax)], " or ") + "?"
}

// similarCommands returns the commands that word may stand for after parent.
func similarCommands(parent *cobra.Command, word string) []string {
	root := parent.Root()
	near := slices.DeleteFunc(slices.Clone(parent.Commands()), func(sub *cobra.Command) bool { return sub.Hidden })
	if word == "list" && strings.HasPrefix(parent.Short, "List") { // parent lists without a subcommand
		return []string{commandName(parent)}
	}
	var related, top []*cobra.Command
	if parent == root {
		for _, noun := range shownCommands(root) {
			related = append(related, noun.Commands()...)
		}
	} else if noun := confusedWith[commandName(parent)]; noun != "" {
		related, top = cli.Subcommand(root, noun).Commands(), shownCommands(root)
	}
	if name := hyphenated(related, word); name != "" {
		return []string{name}
	}
	equal := func(name string) bool { return name == word }
	isSynonym := func(name string) bool { return slices.Contains(synonyms[word], name) }
	resembles := func(name string) bool { return spelling.Resembles(word, name) }
	twoEdits := parent.SuggestionsFor(word)
	for _, rule := range []struct {
		among   []*cobra.Command
		matches func(name string) bool
	}{
		{near, isSynonym},
		{related, equal},
		{near, resembles},
		{top, equal},
		{related, isSynonym},
		{near, func(name string) bool { return len(word) >= prefixLettersMin && strings.HasPrefix(name, word) }},
		{related, resembles},
		{near, func(name string) bool { return len(word) >= twoEditsLettersMin && slices.Contains(twoEdits, name) }},
	} {
		var found []string
		for _, cmd := range rule.among {
			if rule.matches(cmd.Name()) {
				found = append(found, commandName(cmd))
			}
		}
		if len(found) > 0 {
			return found
		}
	}
	return nil
}

// hyphenated returns the command among subcommands that word names together with its noun, as in cluster-webhook or join-channel.
func hyphenated(subcommands []*cobra.Command, word string) string {
	for _, cmd := range subcommands {
		if noun := cmd.Parent().Name(); word == noun+"-"+cmd.Name() || word == cmd.Name()+"-"+noun || word == cmd.Name()+"-"+confusedWith[noun] {
			return commandName(cmd)
		}
	}
	return ""
}

// similarFlags returns the flags of cmd that an unknown flag may stand for.
func similarFlags(cmd *cobra.Command, unknown *pflag.NotExistError) []string {
	word := strings.ReplaceAll(unknown.GetSpecifiedName(), ".", "-") // the key of a setting
	if letters := unknown.GetSpecifiedShortnames(); letters != "" {  // possibly a long flag with one hyphen
		word, _, _ = strings.Cut(letters, "=")
	}
	for _, matches := range []func(name string) bool{
		func(name string) bool { return spelling.Resembles(word, name) },
		func(name string) bool { return slices.Contains(synonyms[word], name) },
		func(name string) bool { return len(word) >= prefixLettersMin && strings.HasPrefix(name, word) },
		func(name string) bool { return strings.Contains("-"+name+"-", "-"+word+"-") },
		func(name string) bool { return strings.Contains("-"+word, "-"+name) },
	} {
		var found []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && matches(f.Name) {
				found = append(found, "--"+f.Name)
			}
		})
		if len(found) > 0 {
			return found
		}
	}
	return nil
}
