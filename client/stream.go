package client

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/wake"
)

const opStream = "stream"

// The pace of a stream. Every update repeats the whole text, so longer messages are updated less often.
const (
	streamFirstDelay     = 250 * time.Millisecond // collects a few words for the push notification, which only the first send triggers
	streamInterval       = time.Second
	streamBytesPerSecond = 8 << 10
	streamKeepAlive      = chat.StreamTimeout / 2 // the longest time between two updates
)

// Stream is a message that readers see while it is being written, such as the reply of a language model. Write the text in pieces of
// any size, and then call [Stream.Finish]. The stream sends the first piece as a message and the rest as edits, at most once per second.
//
// A stream that is aborted or fails leaves its message unfinished, and clients display that message as interrupted. Its methods are
// safe for concurrent use. See docs/guides/streamed-messages.md.
type Stream struct {
	c       *Client
	message Message
	abort   context.CancelFunc
	written wake.Signal   // tells run that the text has grown
	finish  chan struct{} // closed by Finish
	done    chan struct{} // closed when run has set ack and err
	ack     chat.Ack
	err     error

	mu       sync.Mutex // guards the fields below
	text     strings.Builder
	runes    int
	partial  []byte // the first bytes of a character that the next Write completes
	finished bool
}

// Stream starts a streamed message. Its text begins with m.Text, which may be empty. Nothing is sent until the stream has text. The
// stream fails when ctx is done.
func (c *Client) Stream(ctx context.Context, m Message) (*Stream, error) {
	return c.startStream(ctx, m, 0)
}

// ResumeStream continues one of the caller's unfinished messages, for example after a restart. The message's new text begins with
// `text`. Pass the current text to append to it, or "" to start over.
func (c *Client) ResumeStream(ctx context.Context, conv chat.ConvID, message chat.Seq, text string) (*Stream, error) {
	if message == 0 {
		return nil, fault(opStream, chat.Invalid, "specify the sequence number of the message to continue", nil)
	}
	return c.startStream(ctx, Message{Conv: conv, Text: text}, message)
}

func (c *Client) startStream(ctx context.Context, m Message, seq chat.Seq) (*Stream, error) {
	if err := checkMessageData(opStream, m.Conv, m.Data); err != nil {
		return nil, err
	}
	s := &Stream{c: c, message: m, ack: chat.Ack{Seq: seq}, written: wake.New(), finish: make(chan struct{}), done: make(chan struct{})}
	if _, err := s.WriteString(m.Text); err != nil {
		return nil, err
	}
	ctx, s.abort = context.WithCancel(ctx)
	err := c.background(func(open context.Context) {
		defer close(s.done)
		defer s.abort()
		defer context.AfterFunc(open, s.abort)()
		s.err = s.run(ctx)
	})
	if err != nil {
		s.abort()
		return nil, err
	}
	return s, nil
}

// Write appends to the message, and never waits for the server. A character may be split across calls, and invalid UTF-8 is replaced
// with U+FFFD. Write returns an error once the stream has failed, for example because a moderator deleted the message.
//
// If the message would become too long, Write appends nothing and returns an error with the code [chat.TooLarge]. The stream can still
// be finished.
func (s *Stream) Write(p []byte) (int, error) {
	select {
	case <-s.done:
		if s.err != nil {
			return 0, s.err
		}
	default:
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.finished {
		return 0, fault(opStream, chat.Invalid, "the stream is finished", nil)
	}
	whole, partial := cutPartialRune(slices.Concat(s.partial, p))
	text := strings.ToValidUTF8(string(whole), "\uFFFD")
	runes := s.runes + utf8.RuneCountInString(text)
	if runes > chat.TextRunesMax {
		return 0, messageTooLong(opStream, fmt.Sprintf("the message is too long (limit: %d characters); finish it and continue in a new message", chat.TextRunesMax))
	}
	s.text.WriteString(text)
	s.runes, s.partial = runes, partial
	if text != "" {
		s.written.Notify()
	}
	return len(p), nil
}

// WriteString is like [Stream.Write] for a string.
func (s *Stream) WriteString(text string) (int, error) { return s.Write([]byte(text)) }

// cutPartialRune splits b before an incomplete UTF-8 sequence at its end.
func cutPartialRune(b []byte) (whole, partial []byte) {
	for i := max(len(b)-utf8.UTFMax+1, 0); i < len(b); i++ {
		if !utf8.FullRune(b[i:]) {
			return b[:i], b[i:]
		}
	}
	return b, nil
}

// Finish sends the final text, waits until the server has stored it, and returns the acknowledgment of the message. For a resumed
// stream, only the acknowledgment's Seq is set.
func (s *Stream) Finish() (chat.Ack, error) {
	s.mu.Lock()
	if !s.finished {
		s.finished = true
		close(s.finish)
	}
	s.mu.Unlock()
	<-s.done
	return s.ack, s.err
}

// Abort stops the stream and leaves its message unfinished. It has no effect after [Stream.Finish] has returned, so it can be deferred.
func (s *Stream) Abort() {
	s.abort()
	<-s.done
}

func (s *Stream) current() (text string, finished bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String(), s.finished
}

// run sends the updates. Only one is in flight at a time, so they cannot be reordered.
func (s *Stream) run(ctx context.Context) error {
	s.await(ctx, s.written, nil)
	for next := time.After(streamFirstDelay); ; {
		s.await(ctx, nil, next)
		if ctx.Err() != nil {
			return contextError(ctx, opStream)
		}
		select {
		case <-s.written: // this update includes that text
		default:
		}
		text, finished := s.current()
		next = time.After(min(max(streamInterval, time.Duration(len(text))*time.Second/streamBytesPerSecond), streamKeepAlive))
		if err := s.update(ctx, text, !finished); err != nil || finished {
			return err
		}
		s.await(ctx, s.written, time.After(streamKeepAlive))
	}
}

// await waits for one of the given channels, which may be nil, or until the stream is finished or aborted.
func (s *Stream) await(ctx context.Context, written wake.Signal, timer <-chan time.Time) {
	select {
	case <-written:
	case <-timer:
	case <-s.finish:
	case <-ctx.Done():
	}
}

func (s *Stream) update(ctx context.Context, text string, more bool) (err error) {
	m := s.message
	m.Text, m.More = text, more
	if more {
		m.Preview = "" // the link may be incomplete until the end
	}
	if s.ack.Seq == 0 {
		s.ack, err = s.c.Send(ctx, m)
		return err
	}
	conv, r := m.conversation(s.c.Welcome().User), Revision{Text: text, More: more, Preview: m.Preview}
	_, err = s.c.EditMessage(ctx, conv, s.ack.Seq, r)
	return err
}
