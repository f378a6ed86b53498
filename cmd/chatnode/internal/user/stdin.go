package user

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// typed is one line of standard input, or the error that ended the input.
type typed struct {
	number int
	text   string
	err    error
}

// typed returns a channel of the lines of standard input, which is closed at the end of input. A blocked read cannot be
// interrupted, so the channel may stay open after ctx is canceled, and the receiver must also watch ctx.
func (a *app) typed(ctx context.Context) <-chan typed {
	out := make(chan typed)
	go func() {
		defer close(out)
		lines := newLines(textfile.NewReader(a.Stdin))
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

// newLines returns a scanner that accepts lines up to the maximum message size. Carriage returns end lines only in an input without
// line feeds, because progress bars use them within a line.
func newLines(r io.Reader) *bufio.Scanner {
	s := bufio.NewScanner(r)
	s.Buffer(make([]byte, 0, 64<<10), chat.TextBytesMax+2)
	hasLineFeeds := false
	s.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		hasLineFeeds = hasLineFeeds || bytes.IndexByte(data, '\n') >= 0
		if end := bytes.IndexByte(data, '\r'); atEOF && !hasLineFeeds && end >= 0 {
			return end + 1, data[:end], nil
		}
		return bufio.ScanLines(data, atEOF)
	})
	return s
}
