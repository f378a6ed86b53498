package user

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

func (a *app) chatCommand() *cobra.Command {
	var (
		members []string
		count   int
		to      string
	)
	cmd := &cobra.Command{
		Use:   "chat [CONVERSATION]",
		Short: "Open the interactive terminal client",
		Long: `Without an argument, open a full-screen client that lists your conversations and
their unread counts. If standard input or output is not a terminal, print the
list as a table instead.

With CONVERSATION or --to USER, open one conversation in line mode. Line mode
prints messages as they arrive and sends each line that you type. The
conversation is created if it does not exist. Typing a line on a terminal marks
the printed messages as read, unless older ones are unread too; see --lines.

Both modes accept the following commands. By default, a command acts on the
latest message. To choose another message, put its number first, as in
"/react #17 👍".` + "\n\n" + allSlashHelp(),
		Example: `  chatnode chat
  chatnode chat tea --member bob
  chatnode chat --to bob`,
		Args: cobra.MaximumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var conv chat.ConvID
		var err error
		switch {
		case len(args) == 0 && to == "":
			return a.runFullScreen(cmd)
		case len(args) == 1 && to != "":
			return cli.UsageError("specify either a conversation or --to USER, not both")
		case to == "":
			if conv, err = namedConv(cmd, args[0]); err != nil {
				return err
			}
		}
		rewinds, tell := newRewinds()
		c, err := a.dialWatchingRestores(cmd, tell)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		if to != "" {
			conv = directWith(cmd, c, chat.UserID(to))
		}
		if err := a.unlocked(cmd, c, conv); err != nil {
			return err
		}
		fresh, left, err := open(cmd, c, conv, true, members)
		if err != nil {
			return err
		}
		newest, err := lookBack(cmd, c, conv, count)
		if err != nil {
			return explainNotFound(c, conv, adviceIDTaken, err)
		}
		s := &lineChat{
			cmd: cmd, conv: conv, rewinds: rewinds, slashCommands: slashCommands{app: a, c: c, mention: a.mentioner(cmd, c)},
			p: printer{w: cli.Raw(a.Stdout), colour: a.terminal(), days: cli.IsTerminal(a.Stdout)},
		}
		if cli.IsTerminal(a.Stdout) { // scripts that read the output expect user IDs, not display names
			s.p.names = tui.NewNames(c)
		}
		if fresh && chat.DirectPeer(conv, c.Welcome().User) == "" {
			s.say("created %s; use /add USER to add members", conv)
		}
		a.warnUnknown(cmd, c, conv, to, members)
		if left != nil {
			s.complain(left)
		}
		return s.run(cmd.Context(), newest.start)
	}
	cmd.Flags().StringVar(&to, "to", "", toUsage)
	cmd.Flags().StringSliceVar(&members, "member", nil, memberUsage)
	cmd.Flags().IntVarP(&count, "lines", "n", 20, "number of recent entries to show when the conversation opens")
	encryptedFlag(cmd)
	clientFlags(cmd)
	return cmd
}

// lineChat is the state of a line-mode chat session.
type lineChat struct {
	cmd     *cobra.Command
	conv    chat.ConvID
	rewinds <-chan *client.RewoundError
	slashCommands

	mu      sync.Mutex // guards the fields below, because entries arrive while the user types
	p       printer
	printed chat.Seq // the latest entry
}

// newRewinds returns a channel of notifications about data lost in a server restore, and the client callback that feeds
// it. The channel is buffered because the callback must not block. The client calls it once for each conversation that
// it has open or recently wrote to.
func newRewinds() (<-chan *client.RewoundError, func(*client.RewoundError)) {
	queue := make(chan *client.RewoundError, client.DefaultConfig().InFlightMax+1)
	return queue, func(r *client.RewoundError) {
		select {
		case queue <- r:
		default: // the reader has stopped
		}
	}
}

var errQuit = errors.New("quit")

// run prints entries and sends input lines until the user quits or the subscription ends.
func (s *lineChat) run(ctx context.Context, from chat.Seq) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	s.remember(ctx, s.conv)
	sub, err := s.c.Subscribe(s.conv, from)
	if err != nil {
		return err
	}
	s.say("connected as %s to node %s; type /help for commands", s.c.Welcome().User, s.c.Welcome().Node)
	for _, note := range s.app.privacyNotes(ctx, s.cmd, s.c, s.conv) {
		s.say("%s", note)
	}
	ended := make(chan error, 1)
	var showing sync.WaitGroup
	showing.Go(func() { ended <- s.show(ctx, sub) })
	defer func() { stop(); showing.Wait() }()
	lines := s.app.typed(ctx)
	for {
		select {
		case err := <-ended:
			return err
		case r := <-s.rewinds:
			for _, m := range r.Lost {
				s.say("! this message of yours was lost when the server was restored from a backup; send it again if needed:\n%s", humanize.Printable(m.Text))
			}
		case l, ok := <-lines:
			if !ok || l.err != nil {
				return l.err
			}
			s.markPrinted(from)
			if err := textfile.Check([]byte(l.text)); err != nil {
				s.complain(err)
			} else if err := s.line(strings.TrimRight(l.text, "\r")); errors.Is(err, errQuit) {
				return nil
			} else if err != nil {
				s.complain(err)
			}
		}
	}
}

func (s *lineChat) say(format string, args ...any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.app.Stdout, format+"\n", args...)
}

func (s *lineChat) complain(err error) {
	s.say("! %s", strings.ReplaceAll(humanize.Printable(tui.Advise(err).Error()), "\n", "\n! "))
}

func (s *lineChat) show(ctx context.Context, sub *client.Subscription) error {
	for e, err := range sub.All(ctx) {
		if ctx.Err() != nil {
			return nil
		}
		if r, ok := errors.AsType[*client.RewoundError](err); ok && r.Common > 0 {
			s.complain(err)
			if sub, err = s.c.Subscribe(s.conv, r.Common+1); err != nil {
				return err
			}
			return s.show(ctx, sub)
		}
		if chat.CodeOf(err) == chat.NotFound {
			return errors.New("you are no longer a member of this conversation")
		}
		if err != nil {
			return err
		}
		if names := s.p.names; names != nil {
			names.Describe(&e) // queues the display names that Read must fetch
			names.Read(ctx)
		}
		s.mu.Lock()
		err, s.printed = s.p.entry(&e), e.Seq
		s.mu.Unlock()
		if err != nil {
			return err
		}
	}
	return nil
}

// markPrinted marks the printed entries as read, because a person has just typed a line below them. It marks nothing for a script, or if
// unread entries precede the first printed one.
func (s *lineChat) markPrinted(first chat.Seq) {
	s.mu.Lock()
	printed := s.printed
	s.mu.Unlock()
	if !cli.IsTerminal(s.app.Stdin) || !cli.IsTerminal(s.app.Stdout) {
		return
	}
	ctx, cancel := context.WithTimeout(s.cmd.Context(), markWait)
	defer cancel()
	// After a failure, the messages stay unread until the next line.
	list, _ := s.c.Feed(ctx, client.FeedQuery{Filter: &wire.FeedFilter{Unread: true}})
	for _, row := range list.Rows {
		if row.Conv == s.conv && row.Read+1 >= first && row.Read < printed {
			_ = s.c.Mark(ctx, wire.Mark{Conv: s.conv, Read: printed})
		}
	}
}

// markWait is the longest delay that [lineChat.markPrinted] adds to a typed line.
const markWait = 2 * time.Second

// line handles one line of input, which is a message or a slash command.
func (s *lineChat) line(line string) error {
	ctx, cancel := requestContext(s.cmd)
	defer cancel()
	if movesFiles(line) {
		ctx = s.cmd.Context()
		defer s.app.ShowProgress(&s.meter)()
	}
	switch {
	case line == "":
		return nil
	case line == "/quit":
		return errQuit
	case strings.HasPrefix(line, "//"):
		line = line[1:]
	case strings.HasPrefix(line, "/"):
		said, err := s.do(ctx, s.conv, line)
		if said != "" {
			s.say("%s", said)
		}
		return err
	}
	return s.send(ctx, client.Message{Conv: s.conv, Text: line})
}
