package slack

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/goccy/go-json"
	"golang.org/x/sync/errgroup"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/archive"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// fileBytesMax limits one JSON file. It is enough for the messages of a very busy day, or for a list of 100,000 users.
const fileBytesMax = 256 << 20

// each calls fn for each element of the JSON array in a file. Of a large file, it holds only one element in memory.
func each[T any](f *archive.File, fn func(*T)) error {
	if f.Size > fileBytesMax {
		return fmt.Errorf("%s is too large: it has %s, and the limit for one JSON file is %s", f.Name, humanize.Bytes(f.Size), humanize.Bytes(fileBytesMax))
	}
	r, err := f.Open()
	if err == nil {
		defer r.Close()
		err = decode(textfile.Checked(textfile.NewReader(r)), fn)
	}
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%s is truncated: download or copy the export again", f.Name)
	case err != nil:
		return fmt.Errorf("cannot read %s as part of a Slack export: %w", f.Name, err)
	}
	return nil
}

// smallFileBytes is the size below which a file is decoded in one call, which takes half as long.
const smallFileBytes = 256 << 10

var buffers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, smallFileBytes) }}

func decode[T any](r io.Reader, fn func(*T)) error {
	buffered, _ := buffers.Get().(*bufio.Reader)
	defer buffers.Put(buffered)
	buffered.Reset(r)
	content, err := buffered.Peek(smallFileBytes)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	var all []*T
	if err == nil || json.Unmarshal(content, &all) != nil { // eachElement knows which faults to tolerate
		return eachElement(json.NewDecoder(buffered), fn)
	}
	for _, element := range all {
		if element == nil {
			element = new(T)
		}
		fn(element)
	}
	return nil
}

func eachElement[T any](d *json.Decoder, fn func(*T)) error {
	first, err := d.Token()
	if err != nil || first == nil { // slackdump writes null for an empty list
		return err
	}
	if first != json.Delim('[') {
		return errors.New("it does not contain a JSON array")
	}
	for d.More() {
		var element T
		if err := source.Lenient(d.Decode(&element)); err != nil {
			return err
		}
		fn(&element)
	}
	if _, err := d.Token(); err != nil {
		return err
	}
	_, err = d.Token() // reading to the end also verifies the checksum of a zip entry
	switch {
	case errors.Is(err, io.EOF):
		return nil
	case err == nil:
		return errors.New("more data follows the JSON array")
	}
	return err
}

type reaction struct {
	Name  string   `json:"name"`
	Users []string `json:"users"`
	Count int      `json:"count"`
}

// participants has the fields of a message that name users, times or files.
type participants struct {
	authorship
	Subtype   string         `json:"subtype"`
	Reactions []reaction     `json:"reactions"`
	TS        source.Decimal `json:"ts"`
	Edited    edit           `json:"edited"`
	Root      *participants  `json:"root"`
	Original  *participants  `json:"original"`
	Changed   *participants  `json:"message"`
	Files     []file         `json:"files"`
	File      *file          `json:"file"`

	Text        string `json:"text"`
	Attachments []struct {
		Service   string `json:"service_name"`
		PreviewOf string `json:"from_url"`
	}
}

// scan validates all daily files, counts their messages, and finds the users that users.json does not list.
func (x *export) scan(ctx context.Context, t *source.Tally) error {
	found := make([]directory, len(x.conversations))
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(cap(x.readers))
	for i, c := range x.conversations {
		all.Go(func() (err error) {
			found[i], err = x.scanConversation(ctx, c, t)
			return err
		})
	}
	if err := all.Wait(); err != nil {
		return err
	}
	for _, d := range found { // in order, so that each run chooses the same account names
		for _, u := range d.all {
			x.users.add(strings.TrimPrefix(u.Origin, "slack:"), *u)
		}
		for clue, name := range d.bots {
			x.users.bots.add(clue.id, clue.where, name)
		}
	}
	for _, u := range x.users.all {
		if u == x.users.byKey["bot:"+u.ID+":"] {
			u.Name = cmp.Or(x.users.bots.best(u.ID), u.Name)
		}
	}
	return nil
}

func (x *export) scanConversation(ctx context.Context, c *conversation, t *source.Tally) (directory, error) {
	found := newDirectory()
	note := func(m *participants) {
		found.bots.addMessage(m)
		if key := m.key(); x.users.byKey[key] == nil {
			found.add(key, m.author())
		}
		for _, r := range m.Reactions {
			for _, id := range r.Users {
				if id != "" && x.users.byKey[id] == nil {
					found.add(id, unknownUser(id))
				}
			}
		}
	}
	c.latest = x.latest
	var authors []string
	present := map[string]bool{}
	for _, f := range c.days {
		if f.Size == 0 {
			t.Add(emptyFile, 1, f.Name)
			continue
		}
		c.Bytes += f.Size
		err := each(f, func(m *participants) {
			c.Records++
			for _, f := range ownFiles(m.Files, m.File, m.Subtype) {
				if !f.External && x.attachment(&f).URL != "" {
					c.linkedFiles++
				}
			}
			c.latest.Add(millis(m.TS), millis(m.Edited.TS))
			for _, m := range []*participants{m, m.Root, m.Original, m.Changed} {
				if m != nil {
					note(m)
				}
			}
			if _, seen := present[m.User]; !seen {
				authors = append(authors, m.User)
			}
			present[m.User] = !strings.HasSuffix(m.Subtype, "_leave")
		})
		if err = errors.Join(err, ctx.Err()); err != nil {
			return found, err
		}
	}
	for _, id := range authors {
		if c.Unlisted && present[id] {
			c.listing.Members = append(c.listing.Members, id)
		}
	}
	return found, nil
}
