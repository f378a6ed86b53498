package reads

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/wire"
)

// A filter is evaluated on each read, so nothing records which rows a client has. An incremental read therefore marks as
// [FeedRow.Excluded] every changed row that does not match now but may have matched since the client's position.

// FilterReadsMax is the number of conversations whose custom data one query examines. The page ends there, even if it is not full.
const FilterReadsMax = 2000

func walkFilter(f *wire.FeedFilter, c *flat.Codec) {
	c.Flags(&f.Unread)
	flat.Byte(c, &f.Kind)
	flat.Str(c, (*string)(&f.Data), wire.FeedDataBytesMax)
	flat.Str8s(c, &f.Convs, wire.FeedConvsMax)
	if c.More(f.Searches()) { // feature level 10
		c.Flags(&f.ChannelArchived)
		flat.Str(c, &f.Name, utf8.UTFMax*chat.TitleRunesMax)
	}
}

// filteredPage is like page for a query with a filter.
func (l *List) filteredPage(r fsm.Reader, q *FeedQuery) (Feed, error) {
	matchesData, err := q.Filter.DataMatcher()
	if err != nil {
		return Feed{}, err
	}
	f, items := l.beginPage(q)
	limit, reads, name := bounded(q.Limit, FeedRowsMax), 0, strings.ToLower(q.Filter.Name)
	for _, c := range items {
		changed := c.NewAfter(q.After)
		wanted := changed || q.Resend && c.NewAfter(0)
		if !wanted || q.OpenOnly && chat.IsPrivate(c.Conv) || !c.canMatch(q.Filter) {
			continue
		}
		matches, mayHaveMatched := c.hasState(q.Filter) && c.mayBeNamed(name), changed && q.After > 0
		if matchesData != nil && !c.Deleted && (matches || mayHaveMatched) {
			reads++
			data, err := c.data(r, l.group)
			if err != nil {
				return Feed{}, err
			}
			if !matchesData(data) {
				matches, mayHaveMatched = false, mayHaveMatched && c.cardIndex > q.After
			}
		}
		exhausted := reads == FilterReadsMax // this row is the pagination cursor, so it is returned in any case
		switch {
		case !matches && !mayHaveMatched && !exhausted:
		case len(f.Rows) == limit:
			f.More = true
		case matches || c.Deleted:
			f.Rows = append(f.Rows, l.row(c, 0)) // with its card, because the row may be new to the client
		default:
			f.Rows = append(f.Rows, FeedRow{Conv: c.Conv, Version: c.Version, TimeMS: c.TimeMS, Role: c.Role, Excluded: true})
		}
		if f.More = f.More || exhausted; f.More {
			break
		}
	}
	return f, nil
}

// canMatch evaluates the conditions whose result never changes. The kind of a deleted conversation is unknown.
func (c *Listed) canMatch(f *wire.FeedFilter) bool {
	return (f.Kind == 0 || f.Kind == c.card.Kind || c.Deleted) && (len(f.Convs) == 0 || slices.Contains(f.Convs, c.Conv))
}

func (c *Listed) hasState(f *wire.FeedFilter) bool {
	if f.ChannelArchived && !c.ChannelArchived {
		return false
	}
	return !f.Unread || c.showsUnread()
}

// mayBeNamed reports whether a lowercase text may be part of the conversation's name. The names of members are in other Raft groups.
func (c *Listed) mayBeNamed(text string) bool {
	if text == "" || c.card.Title == "" || c.card.Kind == chat.Direct {
		return true
	}
	return strings.Contains(strings.ToLower(c.card.Title), text) || strings.Contains(strings.ToLower(string(c.Conv)), text)
}

func (c *Listed) showsUnread() bool {
	return c.Unread() > 0 || c.Threads > 0 || c.Flags&rows.Unread != 0
}

// data returns the conversation's custom data. A former member gets none, so a filter cannot reveal later changes.
func (c *Listed) data(r fsm.Reader, group uint32) (chat.Data, error) {
	if c.Role == chat.NoRole {
		return "", nil
	}
	row, err := rows.ConvAt(r, rows.PrefixAt(group, c.At[:]))
	return row.Data, err
}
