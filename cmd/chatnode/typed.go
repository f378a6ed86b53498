package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/textfile"
)

// typed is one line of standard input, or why there are no more.
type typed struct {
	number int
	text   string
	err    error
}

// typed gives the lines of standard input until it or ctx ends. A read cannot be
// interrupted: its goroutine ends with the line that it waits for, or with the
// process, and whoever takes lines has to look at ctx, too.
func (a *app) typed(ctx context.Context) <-chan typed {
	out := make(chan typed)
	go func() {
		defer close(out)
		lines := newLines(textfile.NewReader(a.stdin))
		for n := 1; ; n++ {
			one := typed{number: n}
			if lines.Scan() {
				one.text = lines.Text()
			} else if one.err = lineError(n, lines.Err()); one.err == nil {
				return
			}
			select {
			case out <- one:
			case <-ctx.Done():
				return
			}
			if one.err != nil {
				return
			}
		}
	}()
	return out
}

func lineError(n int, err error) error {
	if errors.Is(err, bufio.ErrTooLong) {
		return fmt.Errorf("line %d is too long: a message can have at most %d bytes", n, chat.TextBytesMax)
	}
	return err
}

// newLines reads lines up to the longest text that is allowed.
func newLines(r io.Reader) *bufio.Scanner {
	s := bufio.NewScanner(r)
	s.Buffer(make([]byte, 0, 64<<10), chat.TextBytesMax+2)
	return s
}
