package chat

import (
	"fmt"
	"slices"
	"strings"
)

// Command is something that a bot offers in its profile. Users run it with a message such as "@deploybot /deploy staging", which mentions
// the bot.
type Command struct {
	Name  string `json:"name"`            // without the slash
	Usage string `json:"usage,omitempty"` // describes the arguments, such as "[environment]"
	About string `json:"about,omitempty"` // what the command does
}

// Limits on the commands of a bot.
const (
	CommandsMax         = 25
	CommandTextRunesMax = 100 // of Usage and of About
)

const commandNameBytesMax = 32

func isCommandName(s string) bool {
	const letters = "abcdefghijklmnopqrstuvwxyz"
	return s != "" && len(s) <= commandNameBytesMax && strings.Contains(letters, s[:1]) && strings.Trim(s, letters+"0123456789_-") == ""
}

// CheckCommands returns an error with the code [Invalid] unless a profile may list these commands.
func CheckCommands(commands []Command) error {
	invalid := func(format string, args ...any) error {
		return Plain("commands", Invalid, fmt.Sprintf(format, args...), nil)
	}
	if len(commands) > CommandsMax {
		return invalid("a bot can have at most %d commands", CommandsMax)
	}
	for i, c := range commands {
		switch {
		case !isCommandName(c.Name):
			return invalid("the command name %.64q must have 1 to 32 lowercase letters, digits, hyphens or underscores, and begin with a letter", c.Name)
		case c.Usage != "" && !isLine(c.Usage, CommandTextRunesMax), c.About != "" && !isLine(c.About, CommandTextRunesMax):
			return invalid("usage and about of the command %s must each be one line of at most %d characters", c.Name, CommandTextRunesMax)
		case slices.ContainsFunc(commands[:i], func(other Command) bool { return other.Name == c.Name }):
			return invalid("the command %s is listed twice", c.Name)
		}
	}
	return nil
}

// CommandCall is a message that runs a [Command].
type CommandCall struct {
	Bot  UserID `json:"bot"`
	Name string `json:"name"`
	Text string `json:"text"` // what follows the name
}

// Command returns the command that the message e ran when it was sent, or nil. An edit or a forward runs nothing, and neither does
// a message whose content is [Entry.Replaced].
func (e *Entry) Command() *CommandCall {
	mention, rest, _ := strings.Cut(e.Body.Text, " ")
	bot, isMention := strings.CutPrefix(mention, "@")
	name, hasSlash := strings.CutPrefix(strings.TrimLeft(rest, " "), "/")
	text := ""
	if end := strings.IndexAny(name, " \t\n\f\r"); end >= 0 {
		text = strings.TrimSpace(name[end:])
		name = name[:end]
	}
	if e.Type != Message || !isMention || !hasSlash || !isCommandName(name) || !slices.Contains(e.Structure().Mentions, UserID(bot)) {
		return nil
	}
	if e.Replaced() != nil {
		return nil
	}
	return &CommandCall{Bot: UserID(bot), Name: name, Text: text}
}
