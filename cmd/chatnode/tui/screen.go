// Package tui implements the full-screen terminal chat client. It shows the user's conversation list with unread counts
// next to one open conversation. It also formats entries for the line-mode commands.
//
// The package is built on Bubble Tea. The event loop owns all state, and other goroutines send it messages. Text from
// other users is sanitized before it is drawn, so that it cannot inject terminal escape sequences.
package tui

import (
	"context"
	"errors"
	"io"

	tea "charm.land/bubbletea/v2"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
)

// Options configures [Run].
type Options struct {
	Client  *client.Client
	Opened  func(ctx context.Context, conv chat.ConvID)                // called when a conversation is opened
	Mention func(ctx context.Context, m client.Message) client.Message // adds the mentions found in the message's text

	Warnings <-chan string // what Mention and Command have to tell the user; read after each call
	// Command runs a slash command in a conversation and returns its output.
	Command func(ctx context.Context, conv chat.ConvID, line string) (string, error)
	// Notes returns the security notices to show when an encrypted conversation is opened. It may be nil.
	Notes func(ctx context.Context, conv chat.ConvID) string
	// Private makes new direct conversations end-to-end encrypted.
	Private bool
	// Progress returns the progress of a long-running command, or "" if none is running. It may be nil.
	Progress func() string
	// Rewinds delivers notifications about data lost in a server restore. It may be nil.
	Rewinds <-chan *client.RewoundError
	Input   io.Reader
	Output  io.Writer
	Environ []string
}

// Run runs the client until the user quits or ctx is canceled.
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
