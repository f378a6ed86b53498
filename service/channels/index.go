package channels

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/content/textindex"
	"github.com/chatnode/chatnode/internal/flat"
	"github.com/chatnode/chatnode/internal/wake"
	"github.com/chatnode/chatnode/shard"
)

// versionsMax is the number of versions whose changes are tracked between two searches. After more, the next search reads all channels.
const versionsMax = 4096

// The indexed text of a channel ends with these marks, so that the index also narrows a search to the default or archived channels.
const (
	defaultMark  = "\x01d\x01"
	archivedMark = "\x01a\x01"
)

// Index searches the listed channels of a node's Raft groups. It builds a Raft group's index from the stored rows at the first
// search. A later search reads only the channels that have changed since the index's [rows.DirectoryVersion]. Messages and membership
// changes do not change that version. It is safe for concurrent use.
type Index struct {
	mergeDue wake.Signal

	mu     sync.Mutex // guards groups
	groups map[shard.GroupID]*groupIndex
}

// groupIndex is the index of one Raft group.
type groupIndex struct {
	searching sync.Mutex                             // guards the next two fields; acquired before mu
	channels  *textindex.Table[rows.Prefix, indexed] // nil until the first search
	version   rows.Number

	mu      sync.Mutex                    // guards changed; the state machine acquires it, so hold it only briefly
	changed map[rows.Number][]rows.Prefix // the channels that each version has changed; nil until the first search
}

type indexed struct {
	match
	archived bool
	text     [inTopic + 1]string // for each rank, the words that a query must match
}

// NewIndex returns an index without Raft groups.
func NewIndex() *Index {
	return &Index{mergeDue: wake.New(), groups: make(map[shard.GroupID]*groupIndex)}
}

// Watcher returns the watcher to which a Raft group's state machine reports its changes. It discards the group's previous index.
func (x *Index) Watcher(id shard.GroupID) conv.DirectoryWatcher {
	x.mu.Lock()
	defer x.mu.Unlock()
	g := new(groupIndex)
	x.groups[id] = g
	return g.record
}

// Run merges the segments of the indexes until ctx is canceled, so that no search has to.
func (x *Index) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-x.mergeDue:
		}
		x.mu.Lock()
		groups := slices.Collect(maps.Values(x.groups))
		x.mu.Unlock()
		for _, g := range groups {
			g.searching.Lock()
			channels := g.channels
			g.searching.Unlock()
			if channels != nil {
				channels.Merge(&g.searching)
			}
		}
	}
}

// Answer executes an encoded search on the rows of a Raft group, and appends the result to dst.
func (x *Index) Answer(dst []byte, r fsm.Reader, id shard.GroupID, req []byte) ([]byte, error) {
	var q indexQuery
	if _, rest, err := fsm.CutReadHeader(req); err != nil || !flat.Decode(rest, q.walk) {
		return dst, fsm.ErrRead()
	}
	g := x.group(id)
	g.searching.Lock()
	defer g.searching.Unlock()
	if err := g.update(r, uint32(id)); err != nil {
		g.channels = nil
		return dst, err
	}
	if g.channels.MergeDue() {
		x.mergeDue.Notify()
	}
	found := g.find(&q)
	return flat.Encode(dst, func(c *flat.Codec) { walkMatches(&found, c) }), nil
}

func (x *Index) group(id shard.GroupID) *groupIndex {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.groups[id] == nil {
		x.groups[id] = new(groupIndex)
	}
	return x.groups[id]
}

func (g *groupIndex) record(version rows.Number, channels []rows.Prefix) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.changed) >= versionsMax {
		g.changed = nil
	}
	if g.changed != nil {
		g.changed[version] = channels
	}
}

// takeChanges returns the channels that have changed between the index's version and a later one. The result `complete` is false if a
// version was not recorded, for example because it arrived in a snapshot.
func (g *groupIndex) takeChanges(version rows.Number) (changed []rows.Prefix, complete bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.changed == nil {
		g.changed = make(map[rows.Number][]rows.Prefix)
	}
	complete = g.channels != nil
	for v := g.version + 1; v <= version && complete; v++ {
		changed, complete = append(changed, g.changed[v]...), g.changed[v] != nil
	}
	maps.DeleteFunc(g.changed, func(v rows.Number, _ []rows.Prefix) bool { return v <= version })
	return changed, complete
}

// update makes the index at least as recent as r.
func (g *groupIndex) update(r fsm.Reader, group uint32) error {
	version, err := rows.DirectoryVersion(r, group)
	if err != nil || g.channels != nil && version <= g.version {
		return err
	}
	changed, complete := g.takeChanges(version)
	g.version = version
	if !complete {
		return g.build(r, group)
	}
	for _, p := range changed {
		var l rows.Listing
		listed, err := rows.Get(r, p.ListingKey(), &l)
		if listed {
			err = g.load(r, p, l)
		} else {
			g.channels.Put(p, nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (g *groupIndex) build(r fsm.Reader, group uint32) error {
	listings, err := rows.Listings(r, group)
	if err != nil {
		return err
	}
	g.channels = textindex.NewTable[rows.Prefix](func(a, b *indexed) int { return a.compare(b.position) }, func(ch *indexed) string {
		return ch.text[inTopic] + marks(ch.isDefault, ch.archived)
	})
	for _, l := range listings {
		if err := g.load(r, rows.PrefixOf(group, l.Conv), l); err != nil {
			return err
		}
	}
	g.channels.Merge(new(sync.Mutex)) // no one else can reach the table yet
	return nil
}

func (g *groupIndex) load(r fsm.Reader, p rows.Prefix, l rows.Listing) error {
	row, err := rows.ConvAt(r, &p)
	if err != nil {
		return err
	}
	title := textindex.Words(cmp.Or(row.Title, string(row.ID)))
	all := title + textindex.Words(row.Topic)
	g.channels.Put(p, &indexed{
		match:    match{position{order: all[:min(len(title), orderBytesMax)], conv: row.ID}, l.Default},
		archived: row.Archived,
		text:     [...]string{inTitle: all[:len(title)], inTopic: all},
	})
	return nil
}

func marks(isDefault, archived bool) (text string) {
	if isDefault {
		text += defaultMark
	}
	if archived {
		text += archivedMark
	}
	return text
}

func (g *groupIndex) find(q *indexQuery) (found []match) {
	needles := textindex.Needles(q.text)
	for rank := q.after.rank; rank <= inTopic; rank++ {
		search := textindex.Search[indexed]{
			Needles: append(slices.Clip(needles), marks(q.defaultOnly, q.archived)), Limit: q.limit - len(found),
			Matches: func(ch *indexed) bool {
				return ch.archived == q.archived && (ch.isDefault || !q.defaultOnly) && ch.matchesAt(rank, needles)
			},
		}
		if rank == q.after.rank {
			search.After = &indexed{match: match{position: position{order: q.after.order, conv: q.after.conv}}}
		}
		for _, ch := range g.channels.Find(search) {
			found = append(found, match{position{rank, ch.order, ch.conv}, ch.isDefault})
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
