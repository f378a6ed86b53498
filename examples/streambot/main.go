// Command streambot is an example bot that answers every message in one conversation with a streamed reply. It can be killed at any moment:
// after a restart, it finishes the interrupted reply, answers the messages that it missed, and answers no message twice.
//
// See README.md for how to run it.
package main

import (
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/wire"
)

func main() {
	nodes := flag.String("nodes", "127.0.0.1:7400", "comma-separated addresses of the nodes")
	conv := flag.String("conv", "help", "the conversation to serve")
	cursor := flag.String("cursor", "streambot.cursor", "the file that records the last answered message")
	flag.Parse()
	if err := run(strings.Split(*nodes, ","), chat.ConvID(*conv), *cursor); err != nil {
		log.Print(err)
		os.Exit(1)
	}
}

func run(nodes []string, conv chat.ConvID, cursorFile string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	cursor, err := readCursor(cursorFile)
	if err != nil {
		return err
	}
	c, err := client.Dial(ctx, nodes, client.StaticToken(os.Getenv("CHATNODE_TOKEN")), client.DefaultConfig())
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	sub, err := c.Subscribe(conv, cursor+1)
	if err != nil {
		return err
	}
	for {
		e, err := sub.Next(ctx)
		if err != nil {
			return err
		}
		if e.Type != chat.Message || e.Erased() || e.Device == chat.ImportDevice || e.Sender == c.Welcome().User {
			continue
		}
		switch err := reply(ctx, c, conv, &e); chat.CodeOf(err) {
		case chat.OK:
		case chat.Invalid, chat.Forbidden, chat.Expired: // for example, a moderator has deleted the reply
			log.Printf("skipping message %d: %v", e.Seq, err)
		default:
			return err
		}
		if err := writeCursor(cursorFile, e.Seq); err != nil {
			return err
		}
	}
}

// reply answers one message. It is safe to repeat, because the bot may have been killed before it saved its cursor.
func reply(ctx context.Context, c *client.Client, conv chat.ConvID, question *chat.Entry) error {
	// Every attempt sends the same placeholder with the same ID, so the server stores it once and returns its sequence number each time.
	ack, err := c.Send(ctx, client.Message{Conv: conv, ID: replyID(question), Target: question.Seq, Text: "Thinking…", More: true})
	if err != nil {
		return err
	}
	if ack.Dup {
		if done, err := isFinished(ctx, c, conv, ack.Seq); err != nil || done {
			return err
		}
	}
	stream, err := c.ResumeStream(ctx, conv, ack.Seq, "")
	if err != nil {
		return err
	}
	defer stream.Abort()
	if err := generate(ctx, stream, question.Body.Text); err != nil {
		return err
	}
	_, err = stream.Finish()
	return err
}

// replyID derives the ID of a reply from its question. The ID is a version 7 UUID with the question's time and sequence number.
func replyID(question *chat.Entry) (id chat.ClientID) {
	binary.BigEndian.PutUint64(id[:8], uint64(question.TimeMS)<<16|0x7000)
	binary.BigEndian.PutUint64(id[8:], 1<<63|uint64(question.Seq))
	return id
}

func isFinished(ctx context.Context, c *client.Client, conv chat.ConvID, seq chat.Seq) (bool, error) {
	page, err := c.History(ctx, client.Query{Conv: conv, Messages: true, Page: wire.After, At: seq - 1, Limit: 1})
	if err != nil || len(page.Entries) == 0 {
		return false, err
	}
	var note *chat.Note
	if len(page.Notes) > 0 {
		note = &page.Notes[0]
	}
	return !page.Entries[0].Content(note).More, nil
}

// generate writes an answer word by word. Replace it with a call to your language model.
func generate(ctx context.Context, w io.Writer, question string) error {
	answer := fmt.Sprintf("You wrote %.200q. I am only an example, but a real bot would write its answer here, one word after another, "+
		"and everyone in this conversation would see the answer grow.", question)
	pace := time.NewTicker(80 * time.Millisecond)
	defer pace.Stop()
	for word := range strings.SplitAfterSeq(answer, " ") {
		select {
		case <-pace.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		if _, err := io.WriteString(w, word); err != nil {
			return err
		}
	}
	return nil
}

// readCursor returns the last answered message, or 0 on the first run. The bot's read position cannot serve as its cursor, because
// sending a reply moves the read position past the questions that are still waiting.
func readCursor(file string) (chat.Seq, error) {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	seq, err := strconv.ParseUint(strings.TrimSpace(string(text)), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s does not contain a sequence number: %w", file, err)
	}
	return chat.Seq(seq), nil
}

// writeCursor replaces the file in one step, so that a killed process cannot leave half a number.
func writeCursor(file string, seq chat.Seq) error {
	if err := os.WriteFile(file+".new", fmt.Appendln(nil, uint64(seq)), 0o600); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
