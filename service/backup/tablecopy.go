package backup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const (
	// Another replica has different tables, so a backup waits for a failing source about as long as copying its tables again would take.
	sourceTriesLeast = 5
	sourceTriesMax   = 120
	bytesPerTry      = 32 << 20
	busyTriesFactor  = 12

	resumesMax = 1000 // attempts that do not count as failures, because they got further than all before them

	ageChunkBytes, ageTagBytes = 64 << 10, 16 // from the specification of age
)

// tableCopier copies the tables of one Raft group that the repository lacks. It lasts for all attempts, and is not safe for concurrent use.
type tableCopier struct {
	*snapshotter
	group shard.GroupID
	dir   string

	has     map[string]object // usable objects in dir, by relative name
	damaged map[string]bool   // full names of the objects that have a marker
	written int64
	source  shard.NodeID // as recorded in the repository
	ask     tail.TablesAsk

	furthest, passed uint64 // table bytes that the best attempt and the current attempt have stored or skipped
	resumes          int
	failures         int // since the last attempt that got further

	// The state of the current attempt.
	server     shard.NodeID
	receiving  *tableDraft
	committing *tableDraft
	committed  chan error // result for the field `committing`
}

// newTableCopier lists the repository's tables of a Raft group, including those that an interrupted backup has left.
func (s *snapshotter) newTableCopier(ctx context.Context, g shard.GroupID) (*tableCopier, error) {
	c := &tableCopier{snapshotter: s, group: g, dir: tableDir(g, s.key), has: map[string]object{}, damaged: map[string]bool{}}
	list, err := s.objects.list(ctx, groupTablesDir(g))
	if err != nil {
		return nil, err
	}
	empty, err := s.encrypt(nil)
	if err != nil {
		return nil, err
	}
	var source object
	var archived string
	for _, o := range list { // a table sorts before its marker
		name, inDir := strings.CutPrefix(o.name, c.dir)
		if id, is := strings.CutPrefix(o.name, groupTablesDir(g)+sourcePrefix); is && shard.ValidNodeID(shard.NodeID(id)) && !o.modified.Before(source.modified) {
			source, c.source = o, shard.NodeID(id)
		}
		if t, ok := s.salt.tableOf(name); ok && inDir && o.size == storedTableBytes(int64(t.Size), int64(len(empty))) {
			c.has[name] = o
		}
		if _, has := c.has[name]; has && o.archived {
			archived = o.name
			delete(c.has, name)
		}
		// A marker that is older than its table is left over, because the destination forbids deletion.
		if table, is := strings.CutSuffix(name, damagedSuffix); is && inDir && o.marks(c.has[table]) {
			c.damaged[c.dir+table] = true
			delete(c.has, table)
		}
	}
	if archived != "" {
		s.o.Note(fmt.Sprintf("warning: the bucket has archived tables of Raft group %d, such as %s. A restore cannot read them, so this backup stores "+
			"those that it needs again: exclude the backups from the bucket's lifecycle rule", g, s.objects.locate(archived)))
	}
	c.ask.Source = c.source
	return c, nil
}

// storedTableBytes returns the size of a table's object, given the size of an empty encrypted file, which is 0 without encryption.
func storedTableBytes(size, empty int64) int64 {
	if empty > 0 {
		size += empty + (size-1)/ageChunkBytes*ageTagBytes
	}
	return size + trailerBytes
}

// inventory returns the tables that the node need not send, and their total size.
func (c *tableCopier) inventory() (have store.Inventory, size uint64) {
	have = store.Inventory{}
	for name := range c.has {
		t, _ := c.salt.tableOf(name)
		have[t.Sum], size = store.Held{Size: t.Size, Bytes: t.Size}, size+t.Size
	}
	return have, size
}

// fetch makes one attempt. It stores the tables that arrive, and writes the snapshot stream to a writer that must pass it to the survey.
func (c *tableCopier) fetch(ctx context.Context, survey *store.Survey, to io.Writer) error {
	have, _ := c.inventory()
	c.ask.Have, c.passed, c.server = have.Append(nil), 0, ""
	survey.VisitTables(func(t store.Table, offset uint64) (io.WriteCloser, error) { return c.receive(ctx, t, offset) })
	var line []byte
	err := c.src.CopyTables(ctx, c.group, c.ask, writerFunc(func(p []byte) (int, error) {
		rest := p
		if c.server == "" {
			start, after, complete := bytes.Cut(p, []byte("\n"))
			line, rest = append(line, start...), after
			if len(line) > 0 && !shard.ValidNodeID(shard.NodeID(line)) || complete && len(line) == 0 {
				return 0, chat.E(opTake, chat.Corrupt, "the response to a request for tables does not begin with a node ID", nil)
			}
			if complete {
				c.server = shard.NodeID(line)
			}
		}
		if _, err := to.Write(rest); err != nil {
			return 0, err
		}
		return len(p), nil
	}))
	if c.receiving != nil {
		c.receiving.draft.discard()
		c.receiving = nil
	}
	return cmp.Or(c.wait(ctx), err)
}

// resumesAfter reports whether a failed attempt should be repeated without counting it. Otherwise the next attempt may use another node.
func (c *tableCopier) resumesAfter(err error) bool {
	if isDestinationError(err) || !retryable(err) {
		return false
	}
	if c.passed > c.furthest && c.resumes < resumesMax {
		c.furthest, c.resumes, c.failures, c.ask.Source = c.passed, c.resumes+1, 0, c.server
		return true
	}
	if chat.CodeOf(err) == chat.NotLeader { // an election says nothing about the source
		return false
	}
	if c.ask.Source == "" {
		c.ask.Avoid = cmp.Or(c.server, c.ask.Avoid)
		return false
	}
	_, held := c.inventory()
	tries := min(sourceTriesLeast+held/bytesPerTry, sourceTriesMax)
	if chat.CodeOf(err) == chat.Busy { // it is serving another backup
		tries *= busyTriesFactor
	}
	if c.failures++; uint64(c.failures) < tries {
		return true
	}
	c.ask.Source, c.ask.Avoid, c.furthest = "", c.ask.Source, 0
	return false
}

// receive returns the writer for the content of a table, which the node sends from an offset.
func (c *tableCopier) receive(ctx context.Context, t store.Table, offset uint64) (_ io.WriteCloser, err error) {
	name := c.salt.nameOfTable(t)
	if _, has := c.has[name]; has && offset == t.Size {
		c.passed += t.Size
		c.meter.advance(c.group, t.Size)
		return nopCloser{io.Discard}, nil
	}
	if offset > 0 {
		return nil, chat.E(opTake, chat.Corrupt, "a node omitted a table that the backup does not have", nil)
	}
	if err := c.recordSource(ctx); err != nil {
		return nil, err
	}
	if c.receiving, err = c.createTable(c.dir + name); err != nil {
		return nil, err
	}
	return &arrivingTable{ctx: ctx, copier: c, want: t.Sum, sum: sha256.New()}, nil
}

// recordSource stores which node is sending, so that later backups ask the same one, even if this backup is killed.
func (c *tableCopier) recordSource(ctx context.Context) error {
	if c.server == c.source {
		return nil
	}
	prefix := groupTablesDir(c.group) + sourcePrefix
	if err := c.put(ctx, prefix+string(c.server), nil); err != nil {
		return err
	}
	if c.source != "" {
		_ = c.objects.remove(ctx, prefix+string(c.source)) // the newest marker counts, and some buckets forbid deletion
	}
	c.source = c.server
	return nil
}

// arrivingTable verifies a table while it is written to [tableCopier.receiving].
type arrivingTable struct {
	ctx    context.Context //nolint:containedctx // Close has no parameter for it
	copier *tableCopier
	want   store.TableSum
	sum    hash.Hash
}

// Write implements [io.Writer].
func (a *arrivingTable) Write(p []byte) (int, error) {
	a.sum.Write(p) // writing to a hash never fails
	n, err := a.copier.receiving.plain.Write(p)
	return n, fromDestination(err)
}

// Close commits the table while the next one arrives.
func (a *arrivingTable) Close() error {
	c := a.copier
	if store.TableSum(a.sum.Sum(nil)) != a.want {
		return chat.E(opTake, chat.Unavailable, "a table received from node "+string(c.server)+" does not match its hash", nil)
	}
	if err := c.wait(a.ctx); err != nil {
		return err
	}
	table, done := c.receiving, make(chan error, 1)
	c.receiving, c.committing, c.committed = nil, table, done
	go func() { done <- table.commit(a.ctx) }()
	return nil
}

// wait waits for the table that is being committed, and adds it to the inventory.
func (c *tableCopier) wait(ctx context.Context) error {
	table := c.committing
	if table == nil {
		return nil
	}
	c.committing = nil
	if err := <-c.committed; err != nil {
		return err
	}
	name := strings.TrimPrefix(table.name, c.dir)
	t, _ := c.salt.tableOf(name)
	c.has[name], c.written, c.passed = table.object, c.written+table.size, c.passed+t.Size
	c.added.Store(table.name, true)
	if c.damaged[table.name] {
		_ = c.objects.remove(ctx, table.name+damagedSuffix) // it is now older than the table, and therefore ignored
	}
	return nil
}

// result describes the tables of a stream that has arrived completely.
func (c *tableCopier) result(listing *store.Listing) *Tables {
	out := &Tables{Objects: map[string]int64{}, Written: c.written}
	for _, t := range listing.Tables {
		name := c.salt.nameOfTable(t)
		out.Objects[name] = c.has[name].size
	}
	return out
}
