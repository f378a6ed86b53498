package user

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/wire"
)

// sharedFile is an uploaded attachment together with the message that contains it.
type sharedFile struct {
	Seq    chat.Seq    `json:"seq"`
	Sender chat.UserID `json:"sender"`
	TimeMS int64       `json:"time_ms"`
	chat.Attachment
	Path string `json:"path,omitempty"` // set after the file is downloaded
}

// fileLister holds the state of one chatnode conversation files command.
type fileLister struct {
	app    *app
	cmd    *cobra.Command
	c      *client.Client
	conv   chat.ConvID
	to     string
	dir    string
	asJSON bool
}

func (a *app) filesCommand() *cobra.Command {
	l := fileLister{app: a}
	l.cmd = &cobra.Command{
		Use:   "files CONVERSATION [MESSAGE…]",
		Short: "List or download the attachments of a conversation",
		Long: `List the files attached in a conversation, or only those in the messages with
the given numbers. With --to USER, omit CONVERSATION to use your direct
conversation with that user.

With --save, download the files and print their paths. Existing files are never
overwritten: if a name is taken, the new file gets a number. Files that were
already downloaded are skipped, so you can run the same command again to resume
an interrupted download.`,
		Example: `  chatnode conversation files tea
  chatnode conversation files tea 17 --save ~/Downloads`,
		Args: cobra.ArbitraryArgs,
		RunE: func(_ *cobra.Command, args []string) error { return l.run(args) },
	}
	fs := l.cmd.Flags()
	fs.StringVar(&l.to, "to", "", toUsage)
	fs.StringVar(&l.dir, "save", "", "download the files into this directory")
	fs.BoolVar(&l.asJSON, "json", false, "print one JSON object for each file")
	encryptedFlag(l.cmd)
	clientFlags(l.cmd)
	return l.cmd
}

func (l *fileLister) run(args []string) (err error) {
	if l.to == "" {
		if len(args) == 0 {
			return cli.UsageError("specify a conversation or --to USER")
		}
		if l.conv, err = namedConv(l.cmd, args[0]); err != nil {
			return err
		}
		args = args[1:]
	}
	var seqs []chat.Seq
	for _, arg := range args {
		seq, ok := messageNumber(arg)
		if !ok {
			return cli.UsageError(fmt.Sprintf("%q is not a valid message number", arg))
		}
		seqs = append(seqs, seq)
	}
	if l.c, err = l.app.dial(l.cmd); err != nil {
		return err
	}
	defer func() { _ = l.c.Close() }()
	l.conv = cmp.Or(l.conv, directWith(l.cmd, l.c, chat.UserID(l.to)))
	if err := l.app.unlocked(l.cmd, l.c, l.conv); err != nil {
		return err
	}
	files, err := l.find(seqs)
	if err != nil {
		return err
	}
	if l.dir != "" {
		return l.save(files)
	}
	return l.print(files)
}

func messageNumber(s string) (chat.Seq, bool) {
	n, err := strconv.ParseUint(strings.TrimPrefix(s, "#"), 10, 53)
	return chat.Seq(n), err == nil && n > 0
}

// find returns the attachments of the given messages. If seqs is empty, it returns the attachments of all messages,
// oldest first.
func (l *fileLister) find(seqs []chat.Seq) (all []sharedFile, err error) {
	for _, seq := range seqs {
		ctx, cancel := requestContext(l.cmd)
		files, err := filesOfMessage(ctx, l.c, l.conv, seq)
		cancel()
		if err != nil {
			return nil, err
		}
		all = append(all, files...)
	}
	for q := (client.Query{Conv: l.conv, Files: true, Page: wire.After}); len(seqs) == 0; {
		ctx, cancel := requestContext(l.cmd)
		page, err := l.c.History(ctx, q)
		cancel()
		if err != nil {
			return nil, explainNotFound(l.c, l.conv, adviceListConversations, err)
		}
		for i := range page.Entries {
			all, q.At = append(all, filesOf(&page.Entries[i])...), page.Entries[i].Seq
		}
		q.At = max(q.At, page.To)
		if !page.More {
			break
		}
	}
	return all, nil
}

func filesOf(e *chat.Entry) (files []sharedFile) {
	for _, a := range e.Structure().Attachments {
		if a.File != "" {
			files = append(files, sharedFile{Seq: e.Seq, Sender: e.Sender, TimeMS: e.WrittenMS(), Attachment: a})
		}
	}
	return files
}

// filesOfMessage returns the attachments of message seq. If seq is 0, it uses the latest message that has attachments.
// It fails if there are none.
func filesOfMessage(ctx context.Context, c *client.Client, conv chat.ConvID, seq chat.Seq) ([]sharedFile, error) {
	q := client.Query{Conv: conv, Files: true, Limit: 1}
	if seq != 0 {
		q = client.Query{Conv: conv, Page: wire.After, At: seq - 1, Limit: 1}
	}
	page, err := c.History(ctx, q)
	if err != nil {
		return nil, explainNotFound(c, conv, adviceListConversations, err)
	}
	for _, e := range slices.Backward(page.Entries) {
		if files := filesOf(&e); len(files) > 0 && (seq == 0 || e.Seq == seq) {
			return files, nil
		}
	}
	if seq == 0 {
		return nil, fmt.Errorf("conversation %s has no files", conv)
	}
	return nil, fmt.Errorf("message #%d does not exist or has no uploaded file", seq)
}

func (l *fileLister) print(files []sharedFile) error {
	rows := [][]string{{"MESSAGE", "SENT", "BY", "SIZE", "NAME"}}
	for i := range files {
		f := &files[i]
		if l.asJSON {
			if err := json.NewEncoder(l.app.Stdout).Encode(f); err != nil {
				return err
			}
		}
		rows = append(rows, []string{fmt.Sprint(f.Seq), time.UnixMilli(f.TimeMS).Format(time.DateTime), string(f.Sender), humanize.Bytes(int64(f.Size)), f.Name})
	}
	if l.asJSON {
		return nil
	}
	return cli.Table(l.app.Stdout, rows...)
}

// save downloads files. It reports and skips a file that is missing, expired or corrupt, so that the remaining files
// are still saved.
func (l *fileLister) save(files []sharedFile) error {
	var progress meter
	failed := 0
	for i := range files {
		f := &files[i]
		stop := l.app.ShowProgress(&progress)
		path, err := saveFile(l.cmd.Context(), l.c, &progress, l.dir, l.conv, f.Attachment)
		stop()
		switch code := chat.CodeOf(err); {
		case code == chat.NotFound, code == chat.Expired, code == chat.Corrupt:
			l.app.PrintError(fmt.Errorf("#%d %w", f.Seq, err))
			failed++
			continue
		case err != nil:
			return err
		}
		f.Path = path
		if l.asJSON {
			err = l.print(files[i : i+1])
		} else {
			err = l.app.Printf("%s\n", path)
		}
		if err != nil {
			return err
		}
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d files were not saved", failed, len(files))
	}
	return nil
}
