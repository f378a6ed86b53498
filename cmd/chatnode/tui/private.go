package tui

import (
	"errors"
	"fmt"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

const (
	lock       = "🔒 "
	unreadable = "this message cannot be decrypted on this device"
)

// Advice is an error whose text is a complete message for the user. If other errors wrap an Advice, [Advise] returns
// only the Advice.
type Advice string

func (a Advice) Error() string { return string(a) }

// ErrLocked is returned when this device is not linked. Its text tells the user how to link it.
var ErrLocked = errors.New("this device must be linked before it can read your encrypted conversations: " +
	"run chatnode account device join or chatnode account device recover")

// Advise replaces an end-to-end encryption error with a message that names the command to run. It returns other errors
// unchanged.
func Advise(err error) error {
	if advice, ok := errors.AsType[Advice](err); ok {
		return advice
	}
	switch {
	case errors.Is(err, client.ErrLocked):
		return ErrLocked
	case errors.Is(err, client.ErrUnconfirmed):
		return errors.New("both of you have reset your keys: confirm the other user's identity, for example by phone, " +
			"then type /approve USER in chatnode chat")
	case errors.Is(err, client.ErrOutside):
		return errors.New("another member must first approve you in this conversation with /approve")
	case errors.Is(err, client.ErrRolledBack):
		return errors.New("the server is missing member or device changes that this device has already seen. " +
			"If a server administrator confirms that it was restored from a backup, run chatnode account device accept-restore")
	case chat.CodeOf(err) == chat.StaleLogin:
		return errors.New("this action requires a recent sign-in: run chatnode login, then try again within 10 minutes")
	}
	if e, ok := errors.AsType[*chat.Error](err); ok && (e.Op == "key" || e.Op == "keys") { // these operation names mean nothing to users
		return errors.New(humanize.Of(err))
	}
	return err
}

// IsSilent reports whether an entry is internal and should not be displayed.
func IsSilent(e *chat.Entry) bool { return e.Type == chat.Key }

// IsUnreadable reports whether an entry of an encrypted conversation could not be decrypted or validated on this device.
func IsUnreadable(e *chat.Entry) bool { return e.Opened != nil && e.Opened.Err != nil }

func describeUnreadable(e *chat.Entry) string {
	if e.Type == chat.Message {
		return fmt.Sprintf("* %s: %s", e.Sender, unreadable)
	}
	return fmt.Sprintf("* %s: a change to #%d that cannot be decrypted on this device", e.Sender, e.Target)
}

// marked prefixes the title of an encrypted conversation with a lock icon. It strips lock icons from other titles, so that
// an unencrypted conversation cannot look encrypted.
func marked(conv chat.ConvID, title string) string {
	title = strings.TrimLeft(title, lock+"🔐🔏\ufe0e\ufe0f\u200d") // an invisible modifier of one icon must not protect the next icon
	if chat.IsPrivate(conv) {
		return lock + title
	}
	return title
}

// direct returns the ID of the direct conversation with a user, which is encrypted if Options.Private is set.
func (m *model) direct(to chat.UserID) chat.ConvID {
	if m.o.Private {
		return chat.PrivateDirectID(m.me, to)
	}
	return chat.DirectID(m.me, to)
}
