package user

import (
	"context"
	"fmt"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// streamInput sends standard input as one message, which readers see while it grows.
func (s *sender) streamInput(ctx context.Context) error {
	stream, err := s.c.Stream(ctx, s.m)
	if err != nil {
		return err
	}
	defer stream.Abort()
	copied := make(chan error, 1)
	go func() { // a blocked read cannot be interrupted, so this goroutine may outlive the command
		_, err := io.Copy(stream, textfile.Checked(textfile.NewReader(s.app.Stdin)))
		copied <- err
	}()
	select {
	case err = <-copied:
	case <-ctx.Done():
		return fmt.Errorf("the message was left unfinished: %w", context.Cause(ctx))
	}
	tooLong := chat.CodeOf(err) == chat.TooLarge
	if err != nil && !tooLong {
		return s.explain(err)
	}
	ack, err := stream.Finish()
	if err != nil {
		return s.explain(err)
	}
	if err := s.app.Printf("%v\n", ack.Seq); err != nil || !tooLong {
		return err
	}
	return fmt.Errorf("the input is too long, so only its beginning was sent: a message can have at most %d characters", chat.TextRunesMax)
}
