package user

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/fs/textfile"
)

// sender holds the state of one chatnode send command.
type sender struct {
	app     *app
	c       *client.Client
	m       client.Message // template for each message, without the text
	mention *mentioner
	create  bool
	members []string
	files   fileSender
	stream  bool // send standard input as one streamed message

	// State for sending the lines of standard input.
	first int       // number of the line whose ID is m.ID; later IDs are derived from it
	since time.Time // when m.ID was generated; zero if it came from --id
	out   sync.WaitGroup

	mu        sync.Mutex    // guards the fields below and standard output
	failed    error         // error of the first line that failed
	unsure    bool          // at least one line may or may not have been stored
	unprinted []*lineResult // in the order of the input
}

// lineResult is the outcome of sending one line.
type lineResult struct {
	answered bool
	seq      chat.Seq // 0 if the line could not be sent
}

func (s *sender) run(cmd *cobra.Command, args []string) (err error) {
	if s.c, err = s.app.dial(cmd); err != nil {
		return err
	}
	defer func() { _ = s.c.Close() }()
	s.mention = s.app.mentioner(cmd, s.c)
	if s.m.To != "" && len(s.members) == 0 {
		if conv := directWith(cmd, s.c, s.m.To); chat.IsPrivate(conv) {
			s.m.Conv, s.m.To = conv, ""
		}
	}
	if err := s.app.unlocked(cmd, s.c, s.m.Conv); err != nil {
		return err
	}
	if err := s.app.refuseMistaken(cmd, s.c, s.m.Conv); err != nil {
		return err
	}
	if s.create || len(s.members) > 0 {
		if err := s.checkMessage(args); err != nil {
			return err
		}
	}
	if err := s.open(cmd); err != nil {
		return err
	}
	defer func() {
		if err == nil {
			s.app.warnUnknown(cmd, s.c, s.m.Conv, string(s.m.To), s.members)
		}
	}()
	if len(s.files.paths) > 0 {
		return s.withFiles(cmd.Context(), args)
	}
	if len(args) == 1 {
		return s.text(cmd, args[0])
	}
	if s.stream {
		return s.streamInput(cmd.Context())
	}
	return s.lines(cmd.Context())
}

// checkMessage finds the mistakes for which the message would be rejected after the conversation has been created or changed.
func (s *sender) checkMessage(args []string) error {
	switch text := strings.Join(args, ""); {
	case len(args) > 0 && text == "" && len(s.files.paths) == 0:
		return errors.New("the message is empty")
	case !utf8.ValidString(text) || utf8.RuneCountInString(text) > chat.TextRunesMax:
		return fmt.Errorf("a message must be valid UTF-8 of at most %d characters", chat.TextRunesMax)
	case len(s.m.ContentType) > chat.ContentTypeMax:
		return fmt.Errorf("--content-type must be at most %d bytes long", chat.ContentTypeMax)
	}
	s.files.c = s.c
	_, err := s.files.fingerprint(&s.m)
	return err
}

// warnUnknown warns about the recipient `to`, if any, and about the members whose names may be mistyped.
func (a *app) warnUnknown(cmd *cobra.Command, c *client.Client, conv chat.ConvID, to string, members []string) {
	ctx, cancel := requestContext(cmd)
	defer cancel()
	if to == "" {
		a.sayAll(unknownMembers(ctx, c, conv, members))
	} else if a.WarnUnknown(ctx, c, to) {
		fmt.Fprintln(a.Stderr, "chatnode: a user who registers that name later will not see earlier messages")
	}
}

// open creates the conversation and adds members as requested. If a member cannot be added, it fails before anything is
// sent, so that the command can safely be run again.
func (s *sender) open(cmd *cobra.Command) (err error) {
	var left error
	switch {
	case s.m.To == "":
		_, left, err = open(cmd, s.c, s.m.Conv, s.create, s.members)
	case len(s.members) > 0:
		left = fmt.Errorf("%s not added: a direct conversation always has exactly two members", strings.Join(s.members, ", "))
	}
	if left != nil {
		return fmt.Errorf("%w; nothing was sent", left)
	}
	return err
}

func (s *sender) text(cmd *cobra.Command, text string) error {
	ctx, cancel := requestContext(cmd)
	defer cancel()
	if s.m.ID.IsZero() {
		s.m.ID = client.NewID()
	}
	s.m.Text = text
	var ack chat.Ack
	err := s.app.withSlowNotice(func() (err error) {
		ack, err = s.c.Send(ctx, s.mention.fill(ctx, s.m))
		return err
	}, "no response yet; still trying")
	if uncertain(err) {
		return fmt.Errorf("%w\nto retry without creating a duplicate, add --id %s", err, s.m.ID)
	}
	if err != nil {
		return s.explain(err)
	}
	return s.app.Printf("%v\n", ack.Seq)
}

// uncertain reports whether the operation that returned err may have succeeded anyway.
func uncertain(err error) bool {
	_, ours := errors.AsType[*chat.Error](err) // excludes local errors, such as a failed write to standard output
	return ours && chat.MayBeDone(err)
}

// explain adds advice to an error for a conversation that was not found.
func (s *sender) explain(err error) error {
	if errors.Is(err, client.ErrNoKeys) {
		return err
	}
	if s.create {
		return explainNotFound(s.c, s.m.Conv, adviceIDTaken, err)
	}
	return explainNotFound(s.c, s.m.Conv, "use --create to create it", err)
}

// stopSends is how long an interrupted command waits for outstanding acknowledgments.
const stopSends = 2 * time.Second

// lines sends each line of standard input without waiting for earlier acknowledgments. It stops at the first failure.
func (s *sender) lines(parent context.Context) error {
	ctx, cancel := context.WithCancel(parent)
	defer cancel()
	s.first = 1
	if s.m.ID.IsZero() {
		s.m.ID, s.since = client.NewID(), time.Now()
	}
	lines := s.app.typed(ctx)
	for open := true; open; {
		select {
		case <-ctx.Done():
			open = false
		case l, ok := <-lines:
			if open = ok && l.err == nil; open && strings.TrimSpace(l.text) != "" {
				s.line(ctx, l, cancel)
			}
			s.fail(l.err)
		}
	}
	s.awaitAnswers(parent)
	err := s.failed
	if err == nil && parent.Err() != nil {
		err = errors.New("sending stopped before the end of standard input")
	}
	if s.unsure {
		return fmt.Errorf("%w\nto retry without creating duplicates, send the same input%s with --id %s", err, s.from(), s.m.ID)
	}
	return err
}

// line sends one line asynchronously, and calls the function `stop` if sending fails.
func (s *sender) line(ctx context.Context, l typed, stop func()) {
	if err := textfile.Check([]byte(l.text)); err != nil {
		s.fail(fmt.Errorf("line %d: %w", l.number, err))
		stop()
		return
	}
	m := s.m
	m.Text, m.ID = l.text, s.id(l.number)
	s.out.Add(1)
	result := s.expect()
	done := func(ack chat.Ack, err error) {
		defer s.out.Done()
		s.mu.Lock()
		err = cmp.Or(err, s.report(result, ack.Seq))
		s.unsure = s.unsure || uncertain(err)
		s.mu.Unlock()
		if err != nil {
			s.fail(fmt.Errorf("line %d: %w", l.number, s.explain(err)))
			stop()
		}
	}
	if err := s.c.SendAsync(ctx, s.mention.fill(ctx, m), done); err != nil {
		done(chat.Ack{}, err)
	}
}

// expect reserves the next position in the output for a line's result.
func (s *sender) expect() *lineResult {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := new(lineResult)
	s.unprinted = append(s.unprinted, r)
	return r
}

// report records a line's result and prints the completed results in input order. Scripts match sequence numbers to
// lines by position, but acknowledgments can arrive out of order after a leader change. The caller must hold s.mu.
func (s *sender) report(r *lineResult, seq chat.Seq) (err error) {
	r.answered, r.seq = true, seq
	for ; len(s.unprinted) > 0 && s.unprinted[0].answered; s.unprinted = s.unprinted[1:] {
		if due := s.unprinted[0].seq; due != 0 && err == nil {
			_, err = fmt.Fprintln(s.app.Stdout, due)
		}
	}
	return err
}

func (s *sender) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed == nil {
		s.failed = err
	}
}

// awaitAnswers waits for all outstanding acknowledgments. After ctx is canceled, it waits no longer than the timeout
// stopSends.
func (s *sender) awaitAnswers(ctx context.Context) {
	answered := make(chan struct{})
	go func() {
		s.out.Wait()
		close(answered)
	}()
	select {
	case <-answered:
		return
	case <-ctx.Done():
	}
	select {
	case <-answered:
	case <-time.After(stopSends):
		_ = s.c.Close() // fails the outstanding sends
		<-answered
	}
}

// idsMax is how long the message IDs of input lines are derived from one base ID before a new base ID is generated. The
// server rejects IDs that are seven days old.
const idsMax = 24 * time.Hour

// id returns the message ID for a line. The same base ID and line number always produce the same ID, which makes
// retries idempotent.
func (s *sender) id(line int) chat.ClientID {
	if !s.since.IsZero() && time.Since(s.since) > idsMax {
		s.out.Wait() // ensures that all unacknowledged lines share one base ID
		s.m.ID, s.first, s.since = client.NewID(), line, time.Now()
	}
	id := s.m.ID
	const random = 1<<62 - 1 // the UUID bits after the variant field
	low := binary.BigEndian.Uint64(id[8:])
	binary.BigEndian.PutUint64(id[8:], low&^random|(low+uint64(line-s.first))&random)
	return id
}

func (s *sender) from() string {
	if s.first == 1 {
		return ""
	}
	return fmt.Sprintf(" starting at line %d", s.first)
}
