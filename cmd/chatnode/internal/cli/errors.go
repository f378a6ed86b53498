package cli

import (
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// Exit statuses. chatnode status uses 1 and 2 to mean degraded and down.
const (
	ExitOK        = 0
	ExitFailure   = 1
	ExitUsage     = 2
	ExitTemporary = 75 // EX_TEMPFAIL: restarting the node may succeed
)

// ExitError sets the exit status of a command that has already printed its result or error.
type ExitError int

func (e ExitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// UsageError is an error in the command line. It results in exit status 2.
type UsageError string

func (e UsageError) Error() string { return string(e) }

// TemporaryError wraps a temporary node failure. It results in exit status 75, which tells a supervisor to restart the node.
type TemporaryError struct{ Err error }

func (e TemporaryError) Error() string { return e.Err.Error() }

func (e TemporaryError) Unwrap() error { return e.Err }

// PrintError prints err to standard error. It escapes control characters, because the text may come from a remote server.
func (a *App) PrintError(err error) {
	text := humanize.Of(tui.Advise(err))
	if advice := permissionAdvice(err); advice != "" {
		text += "\n" + advice
	}
	text = humanize.Printable(text)
	fmt.Fprintln(a.Stderr, "chatnode: "+strings.ReplaceAll(text, "\n", "\nchatnode: "))
}
