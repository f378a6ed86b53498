// Package tui is the chat on a whole terminal: the conversations of a user with
// what is unread in each, and one of them open.
//
// The state belongs to the goroutine of the program; all others tell it what they
// learned by a message. Whatever others wrote is made printable before it is drawn.
package tui

import (
	"context"
	"errors"
	"io"

	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Options are what the screen needs.
type Options struct {
	Client  *client.Client
	Opened  func(ctx context.Context, conv chat.ConvID)                // is told when a conversation was opened
	Mention func(ctx context.Context, m client.Message) client.Message // adds the mentions that its text has
	// Command does a line that begins with a slash, in a conversation, and gives the
	// answer for the user.
	Command func(ctx context.Context, conv chat.ConvID, line string) (string, error)
	// Notes says what the user has to know who opens a private conversation. It may be nil.
	Notes func(ctx context.Context, conv chat.ConvID) string
	// Private makes the direct conversations that the user begins private ones.
	Private bool
	// Progress says how far a command is that takes long, "" while none runs. It may be nil.
	Progress func() string
	// Rewinds tells what a restore of the service has lost. It may be nil.
	Rewinds <-chan *client.RewoundError
	Input   io.Reader
	Output  io.Writer
	Environ []string
}

// Run shows the chat until the user leaves.
func Run(ctx context.Context, o Options) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	m := newModel(ctx, o)
	p := tea.NewProgram(m, tea.WithContext(ctx), tea.WithInput(o.Input), tea.WithOutput(o.Output), tea.WithEnvironment(o.Environ))
	m.tell = p.Send
	go m.watch()
	go m.watchNames()
	go m.watchRewinds()
	_, err := p.Run()
	m.leave()
	if errors.Is(err, tea.ErrInterrupted) || ctx.Err() != nil {
		return nil
	}
	return err
}
