// Package backuptest provides an in-process cluster for backup tests. It needs no network. Each Raft group is a real on-disk
// state that the production state machines update.
package backuptest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

const term = 3

// Cluster implements backup.Source.
type Cluster struct {
	ID    string
	State *store.State
	Now   func() time.Time                                       // returns the timestamp for each batch
	Wrap  func(g shard.GroupID, to io.Writer) (io.Writer, error) // wraps the writer of each snapshot; may be nil

	RowsOnly shard.GroupID // a Raft group that responds to requests for tables with rows

	mu      sync.Mutex // guards the fields below
	level   fsm.Level
	groups  []group
	slots   []shard.GroupID // copy-on-write: replaced, never modified in place
	epoch   uint64
	files   map[chat.Hash][]byte
	failing map[shard.GroupID]error
	reports []tail.Progress
}

type group struct {
	machine fsm.Machine
	cut     uint64 // the log is truncated up to and including this index
	log     []tail.Entry
}

func newGroup(id shard.GroupID) group {
	return group{machine: fsm.New(uint32(id), conv.New(), user.New(), move.New(), webhook.New())}
}

func open(tb testing.TB, id string, groups int, level fsm.Level, o store.StateOptions) *Cluster {
	tb.Helper()
	s, err := store.OpenState(tb.TempDir(), o)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() {
		if err := s.Close(); err != nil {
			tb.Error(err)
		}
	})
	c := &Cluster{ID: id, State: s, Now: time.Now, level: level, files: map[chat.Hash][]byte{}, failing: map[shard.GroupID]error{}}
	for g := range groups {
		c.groups = append(c.groups, newGroup(shard.GroupID(g+1)))
	}
	c.slots, c.epoch = shard.Spread(groups), 1
	return c
}

// New creates a cluster in which each Raft group has a few rows of filler data.
func New(tb testing.TB, id string, groups int) *Cluster {
	tb.Helper()
	c := open(tb, id, groups, fsm.Level1, store.StateOptions{})
	for g := 1; g <= groups; g++ {
		c.Put(tb, shard.GroupID(g), 1, 20)
	}
	return c
}

// NewChat creates an empty cluster at the latest feature level. Add data to it with [Cluster.Do].
func NewChat(tb testing.TB, id string, groups int) *Cluster {
	tb.Helper()
	return NewChatIn(tb, id, groups, store.StateOptions{})
}

// NewChatIn is like [NewChat], with options for the store, such as the size of its tables.
func NewChatIn(tb testing.TB, id string, groups int, o store.StateOptions) *Cluster {
	tb.Helper()
	c := open(tb, id, groups, fsm.LevelMax, o)
	for g := 1; g <= groups; g++ {
		c.apply(tb, shard.GroupID(g), fsm.Encode(nil, fsm.RaiseLevel{To: fsm.LevelMax}))
	}
	return c
}

func (c *Cluster) state(tb testing.TB, g shard.GroupID) *store.GroupState {
	tb.Helper()
	state, err := c.State.Group(g)
	if err != nil {
		tb.Fatal(err)
	}
	return state
}

// Put writes filler rows to a Raft group, as if it had applied the log entry with the given index in term 3.
func (c *Cluster) Put(tb testing.TB, g shard.GroupID, index uint64, rows int) {
	tb.Helper()
	b := c.state(tb, g).Begin()
	for i := range rows {
		key := fmt.Appendf(fsm.AppendPrefix(nil, uint32(g), fsm.AreaStore+2), "%06d-%06d", index, i)
		if err := b.Set(key, fmt.Appendf(nil, "row %d of group %d", i, g)); err != nil {
			tb.Fatal(err)
		}
	}
	if err := b.Commit(index, term); err != nil {
		tb.Fatal(err)
	}
}

// GroupOf returns the Raft group that owns a conversation ID or user ID.
func (c *Cluster) GroupOf(key string) shard.GroupID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.slots[shard.SlotOf(key)]
}

// Do applies a command in the Raft group that owns the command's key.
func (c *Cluster) Do(tb testing.TB, command fsm.Command) fsm.Result {
	tb.Helper()
	cmd := fsm.Encode(nil, command)
	key, _, err := fsm.KeyOf(cmd)
	if err != nil {
		tb.Fatal(err)
	}
	return c.apply(tb, c.GroupOf(key), cmd)
}

func (c *Cluster) apply(tb testing.TB, id shard.GroupID, cmd []byte) fsm.Result {
	tb.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	g, state := &c.groups[id-1], c.state(tb, id)
	index, _ := state.Applied()
	index += 2 // leave a gap, as a log entry without commands would
	var w fsm.BatchWriter
	w.Add(chat.Salt{byte(index)}, cmd)
	batch, b := w.Detach(fsm.Stamp{TimeMS: c.Now().UnixMilli()}), state.Begin()
	results, err := g.machine.Apply(b, index, batch, nil)
	if err == nil {
		err = b.Commit(index, term)
	}
	if err != nil {
		tb.Fatal(err)
	}
	g.log = append(g.log, tail.Entry{Index: index, Term: term, Batch: batch})
	return results[0]
}

// Upload stores a file and returns its attachment. The first half of the content serves as the preview.
func (c *Cluster) Upload(id chat.ClientID, content []byte) chat.Attachment {
	c.mu.Lock()
	defer c.mu.Unlock()
	sum := sha256.Sum256(content)
	c.files[sum] = content
	return chat.Attachment{Name: "a.bin", File: id.String(), Size: uint64(len(content)), Preview: uint64(len(content) / 2), SHA256: fmt.Sprintf("%x", sum)}
}

// CutLog truncates the entire Raft log of a group.
func (c *Cluster) CutLog(id shard.GroupID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := &c.groups[id-1]
	g.cut = g.log[len(g.log)-1].Index
}

// Fail makes requests for a Raft group's log return err. A nil error ends the failure. Pass group 0 to fail requests for attachments.
func (c *Cluster) Fail(g shard.GroupID, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failing[g] = err
}

// Reports returns the progress reports that backups have sent to the cluster.
func (c *Cluster) Reports() []tail.Progress {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.reports)
}

// Map implements backup.Source.
func (c *Cluster) Map(context.Context) (*shard.Map, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := shard.Map{Cluster: c.ID, Epoch: c.epoch, Level: uint32(c.level)}
	for g := range len(c.groups) + 1 {
		m.Groups = append(m.Groups, shard.Group{ID: shard.GroupID(g), Epoch: 1})
	}
	return shard.New(m, c.slots)
}

// Copy implements backup.Source.
func (c *Cluster) Copy(_ context.Context, g shard.GroupID, to io.Writer) error {
	state, to, err := c.beginCopy(g, to)
	if err != nil {
		return err
	}
	return sendRows(state, to)
}

func (c *Cluster) beginCopy(g shard.GroupID, to io.Writer) (state *store.GroupState, _ io.Writer, err error) {
	if c.Wrap != nil {
		if to, err = c.Wrap(g, to); err != nil {
			return nil, nil, err
		}
	}
	state, err = c.State.Group(g)
	return state, to, err
}

func sendRows(state *store.GroupState, to io.Writer) error {
	snap, err := state.Snapshot()
	if err != nil {
		return err
	}
	defer snap.Close() //nolint:errcheck // closing a read-only snapshot cannot lose data
	_, err = io.Copy(to, snap)
	return err
}

// CopyTables implements backup.Source. The nodes n1 and n2 have the same tables.
func (c *Cluster) CopyTables(ctx context.Context, g shard.GroupID, ask tail.TablesAsk, to io.Writer) error {
	have, err := store.DecodeInventory(ask.Have)
	if err != nil {
		return err
	}
	state, to, err := c.beginCopy(g, to)
	if err != nil {
		return err
	}
	node := cmp.Or(ask.Source, "n1")
	if node == ask.Avoid {
		node = "n2"
	}
	if _, err := io.WriteString(to, string(node)+"\n\x00\x00"); err != nil {
		return err
	}
	if g == c.RowsOnly {
		return sendRows(state, to)
	}
	if err := state.CompactErased(ctx, 0); err != nil {
		return err
	}
	snap, err := state.Tables(tail.SurveyedRows(g)...)
	if err != nil {
		return err
	}
	return errors.Join(snap.Send(ctx, to, store.SendOptions{Have: have}), snap.Close())
}

// CopyFile implements backup.Source.
func (c *Cluster) CopyFile(_ context.Context, f rows.File, preview bool, to io.Writer) error {
	c.mu.Lock()
	content, ok := c.files[f.Sum]
	err := c.failing[shard.Meta]
	c.mu.Unlock()
	switch {
	case err != nil:
		return err
	case !ok:
		return chat.E("read file", chat.Expired, "no replica has a copy of this file", nil)
	case preview:
		content = content[:f.Preview]
	}
	_, err = to.Write(content)
	return err
}

// Log implements backup.Source.
func (c *Cluster) Log(_ context.Context, ask tail.Ask, to io.Writer) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	g := &c.groups[ask.Group-1]
	if err := c.failing[ask.Group]; err != nil {
		return err
	}
	if ask.After < g.cut {
		return chat.E("read log", chat.Expired, "the requested Raft log entries have been truncated", nil)
	}
	s := tail.Segment{Group: ask.Group, After: ask.After, Last: ask.After, Term: term, Current: true}
	for _, e := range g.log {
		if e.Index <= ask.After {
			continue
		}
		if s.Current = ask.Bytes > 0; !s.Current {
			break
		}
		s.Entries, s.Last, ask.Bytes = append(s.Entries, e), e.Index, ask.Bytes-len(e.Batch)
	}
	_, err := to.Write(s.Encode())
	return err
}

// Position implements backup.Source.
func (c *Cluster) Position(context.Context) (entries uint64, _ error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, g := range c.groups {
		entries += uint64(len(g.log))
	}
	return entries, nil
}

// Report implements backup.Source.
func (c *Cluster) Report(_ context.Context, p tail.Progress) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reports = append(c.reports, p)
	return nil
}
