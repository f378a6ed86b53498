package user

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/tui"
	"github.com/chatnode/chatnode/service/search"
	"github.com/chatnode/chatnode/wire"
)

func (a *app) searchCommand() *cobra.Command {
	var (
		conv   string
		count  int
		asJSON bool
		q      client.SearchQuery
	)
	cmd := &cobra.Command{
		Use:   "search WORDS…",
		Short: "Search the messages in your conversations",
		Long: `List the messages that contain all the words, newest first. An argument that
contains spaces is matched as a phrase. You can also use these operators:

  from:USER          messages sent by USER
  from:me            messages that you sent
  in:NAME            messages in the conversation with that title or ID
  in:@USER           your direct messages with USER
  has:link           messages with a link
  has:file           messages with an attachment
  before:2026-03-01  messages sent before that day
  after:2026-03-01   messages sent on or after that day
  -WORD              messages without WORD; also -in:, -from: and -has:

Put -- before the query if one of its words begins with a hyphen. To search for
an operator as text, pass it with double quotes, as in '"in:ops"'.`,
		Example: `  chatnode conversation search kettle from:bob after:2026-03
  chatnode conversation search "hot water" --conv tea
  chatnode conversation search --prefix wat kett
  chatnode conversation search -- kettle in:"Tea time" has:link -broken`,
		Args: cobra.MinimumNArgs(1),
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		q.Text, q.Limit, q.Zone = searchText(args), min(max(count, 1), wire.HitsMax), time.Local
		if conv != "" {
			id, err := convID(conv)
			if err != nil {
				return err
			}
			q.Conv = id
		}
		if name := cli.FlagText(cmd, "zone"); name != "" {
			zone, err := search.ParseZone(name)
			if err != nil {
				return cli.UsageError("--zone must be a time zone name such as Europe/Berlin, or an offset such as +02:00")
			}
			q.Zone = zone
		}
		if count < 1 {
			return cli.UsageError("--lines must be at least 1")
		}
		c, err := a.dial(cmd)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		base, err := a.Address(cmd)
		if err != nil {
			return err
		}
		p := hitPrinter{w: a.Stdout, json: asJSON, base: base, bold: a.terminal(), zone: q.Zone}
		if p.bold && !asJSON {
			p.w = cli.Raw(p.w)
		}
		return p.all(cmd, c, q, count)
	}
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		if _, ok := errors.AsType[*pflag.NotExistError](err); ok {
			return fmt.Errorf("%w (to exclude a word, put it after --, as in: chatnode conversation search -- tea -green)", err)
		}
		return err
	})
	fs := cmd.Flags()
	fs.StringVar(&conv, "conv", "", "search only this conversation")
	fs.String("zone", "", "time zone for dates, such as Europe/Berlin (default: the local time zone)")
	fs.IntVarP(&count, "lines", "n", 20, "maximum number of messages to print")
	fs.BoolVar(&q.Prefix, "prefix", false, "also match the start of words, so that \"kett\" finds \"kettle\"")
	fs.BoolVar(&q.Public, "public", false, "also search the public channels that you have not joined")
	fs.Bool("operators", false, "has no effect, because operators are always enabled")
	_ = fs.MarkHidden("operators") // fails only for an unknown flag
	fs.StringVar(&q.Languages, "languages", "", "also match word forms such as plurals in these comma-separated languages: ar, de, en, es")
	fs.BoolVar(&asJSON, "json", false, "print one JSON object per line")
	clientFlags(cmd)
	return cmd
}

// spacedOperand matches what a shell makes of in:"Tea time" and -"hot water".
var spacedOperand = regexp.MustCompile(`^(-?(?i:in):|-)([^":@#]*\s[^":]*)$`)

// searchText joins the arguments into one query. It quotes arguments that contain spaces, because the shell has removed
// the original quotes.
func searchText(args []string) string {
	parts := make([]string, len(args))
	for i, arg := range args {
		parts[i] = arg
		switch {
		case spacedOperand.MatchString(arg):
			parts[i] = spacedOperand.ReplaceAllString(arg, `$1"$2"`)
		case strings.ContainsFunc(strings.TrimSpace(arg), unicode.IsSpace) && !strings.ContainsAny(arg, `":`):
			parts[i] = `"` + arg + `"`
		}
	}
	return strings.Join(parts, " ")
}

// hitPrinter prints search results as text or JSON.
type hitPrinter struct {
	w    io.Writer
	json bool
	base string
	bold bool
	zone *time.Location
}

func (p *hitPrinter) all(cmd *cobra.Command, c *client.Client, q client.SearchQuery, count int) error {
	partial, found := false, 0
	for {
		ctx, cancel := requestContext(cmd)
		f, err := c.Search(ctx, q)
		cancel()
		if err != nil {
			return err
		}
		for i := range f.Hits {
			if err := p.hit(&f.Hits[i]); err != nil {
				return err
			}
			if found++; found == count {
				return nil
			}
		}
		partial = partial || f.Partial
		if q.Before = f.Before; q.Before == "" {
			break
		}
	}
	if found == 0 && !p.json {
		fmt.Fprintln(cmd.ErrOrStderr(), "chatnode: no results")
	}
	if partial {
		fmt.Fprintln(cmd.ErrOrStderr(), "chatnode: part of the cluster is unavailable, so the results may be incomplete; try again")
	}
	return nil
}

func (p *hitPrinter) hit(h *chat.Hit) error {
	if p.json {
		_, err := p.w.Write(append(wire.AppendHit(nil, h), '\n'))
		return err
	}
	_, err := fmt.Fprintf(p.w, "%s\n  %s/c/%s/%d\n", describeHit(h, p.bold, p.zone), p.base, url.PathEscape(string(h.Conv)), h.Seq)
	return err
}

// describeHit formats a search result as one line.
func describeHit(h *chat.Hit, bold bool, zone *time.Location) string {
	name := cmp.Or(tui.Name(h.Title), cli.OneLine(string(h.Conv)))
	text := cli.OneLine(h.Text)
	if bold {
		var b strings.Builder
		at := 0
		for _, m := range h.Marks {
			b.WriteString(cli.OneLine(h.Text[at:m.From]) + "\x1b[1m" + cli.OneLine(h.Text[m.From:m.To]) + "\x1b[22m")
			at = m.To
		}
		text = b.String() + cli.OneLine(h.Text[at:])
	}
	at := time.UnixMilli(cmp.Or(h.OriginalTimeMS, h.TimeMS)).In(zone)
	return fmt.Sprintf("%s %s #%d %s: %s", at.Format("2006-01-02 15:04"), name, h.Seq, cli.OneLine(string(h.Sender)), text)
}

const hitsInChat = 10

// search runs /search. It returns the latest messages that match the search words. A search word also matches as a
// prefix of a longer word.
func (c *slashCommands) search(ctx context.Context, conv chat.ConvID, text string) (string, error) {
	if text == "" {
		return "", errors.New("missing search words: use /search WORDS")
	}
	q := client.SearchQuery{Text: text, Prefix: true, Limit: hitsInChat}
	if chat.IsPrivate(conv) { // a server-side search would reveal the words to the server
		q.Conv = conv
	}
	f, err := c.c.Search(ctx, q)
	if err != nil {
		return "", err
	}
	if len(f.Hits) == 0 {
		return "no results", nil
	}
	lines := make([]string, len(f.Hits))
	for i := range f.Hits {
		lines[len(lines)-1-i] = describeHit(&f.Hits[i], false, time.Local)
	}
	return strings.Join(lines, "\n"), nil
}
