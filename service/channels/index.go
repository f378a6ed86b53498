package channels

import (
	"cmp"
	"slices"
	"sort"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/textindex"
	"github.com/chatnode/chatnode/shard"
)

// Index searches the listed channels of a node's Raft groups. It builds a Raft group's index from the stored rows at the first
// search, and again at the first search after [rows.DirectoryVersion] has changed. Messages and membership changes do not change
// that version. The zero value is ready to use, and it is safe for concurrent use.
type Index struct {
	mu     sync.Mutex // guards groups
	groups map[shard.GroupID]*cachedIndex
}

type cachedIndex struct {
	mu    sync.Mutex  // guards index, and is held while it is built so that concurrent searches build it once
	index *groupIndex // nil until the first search
}

// groupIndex is the immutable index of one Raft group at one version.
type groupIndex struct {
	version  rows.Number
	channels []indexed                    // sorted by position
	byRank   [inTopic + 1]textindex.Index // of the texts of the channels
}

type indexed struct {
	match
	archived bool
	text     [inTopic + 1]string // for each rank, the words that a query must match
}

// Answer executes an encoded search on the rows of a Raft group, and appends the result to dst.
func (x *Index) Answer(dst []byte, r fsm.Reader, g shard.GroupID, req []byte) ([]byte, error) {
	var q indexQuery
	if _, rest, err := fsm.CutReadHeader(req); err != nil || !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	index, err := x.cached(g).current(r, uint32(g))
	if err != nil {
		return dst, err
	}
	found := index.find(&q)
	return flat.Encode(dst, func(c *flat.Codec) { walkMatches(&found, c) }), nil
}

func (x *Index) cached(g shard.GroupID) *cachedIndex {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.groups == nil {
		x.groups = make(map[shard.GroupID]*cachedIndex)
	}
	if x.groups[g] == nil {
		x.groups[g] = new(cachedIndex)
	}
	return x.groups[g]
}

// current returns the index for the state that r shows.
func (c *cachedIndex) current(r fsm.Reader, group uint32) (*groupIndex, error) {
	version, err := rows.DirectoryVersion(r, group)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.index == nil || c.index.version != version {
		c.index, err = buildIndex(r, group, version)
	}
	return c.index, err
}

func buildIndex(r fsm.Reader, group uint32, version rows.Number) (*groupIndex, error) {
	listings, err := rows.Listings(r, group)
	if err != nil {
		return nil, err
	}
	x := &groupIndex{version: version, channels: make([]indexed, len(listings))}
	for i, l := range listings {
		row, err := rows.ConvAt(r, new(rows.PrefixOf(group, l.Conv)))
		if err != nil {
			return nil, err
		}
		title := textindex.Words(cmp.Or(row.Title, string(row.ID)))
		all := title + textindex.Words(row.Topic)
		x.channels[i] = indexed{
			match:    match{position{order: all[:min(len(title), orderBytesMax)], conv: row.ID}, l.Default},
			archived: row.Archived,
			text:     [...]string{inTitle: all[:len(title)], inTopic: all},
		}
	}
	slices.SortFunc(x.channels, func(a, b indexed) int { return a.compare(b.position) })
	for _, ch := range x.channels {
		for rank, text := range ch.text {
			x.byRank[rank].Add(text)
		}
	}
	return x, nil
}

func (x *groupIndex) find(q *indexQuery) (found []match) {
	needles := textindex.Needles(q.text)
	for rank := q.after.rank; rank <= inTopic; rank++ {
		from := 0
		if rank == q.after.rank {
			after := position{order: q.after.order, conv: q.after.conv}
			from = sort.Search(len(x.channels), func(i int) bool { return x.channels[i].compare(after) > 0 })
		}
		candidates, _ := x.byRank[rank].Candidates(needles, from)
		for i := range candidates {
			if len(found) == q.limit {
				return found
			}
			if ch := &x.channels[i]; ch.archived == q.archived && (ch.isDefault || !q.defaultOnly) && ch.matchesAt(rank, needles) {
				found = append(found, match{position{rank, ch.order, ch.conv}, ch.isDefault})
			}
		}
		if len(needles) == 0 { // every title matches
			break
		}
	}
	return found
}

// matchesAt reports whether r is the best rank at which the channel matches.
func (ch *indexed) matchesAt(r rank, needles []string) bool {
	return textindex.ContainsAll(ch.text[r], needles) && (r == inTitle || !textindex.ContainsAll(ch.text[inTitle], needles))
}
