package backuptest

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard"
)

// AddFiles adds attachments of a few bytes to a Raft group, numbered from `first`. Equal numbers have equal content. To be fast, it
// writes only their rows, without messages or log entries.
func (c *Cluster) AddFiles(tb testing.TB, g shard.GroupID, first, count int) {
	tb.Helper()
	const perBatch, perConv = 10_000, 100
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.state(tb, g)
	for next, end := first, first+count; next < end; {
		b := state.Begin()
		for stop := min(next+perBatch, end); next < stop; next++ {
			content, conv := fmt.Appendf(nil, "file %d", next), chat.ConvID(fmt.Sprint("files-", next/perConv))
			var id chat.ClientID
			binary.BigEndian.PutUint64(id[:], uint64(next))
			f := rows.File{
				Key: rows.FileKeyOf(conv, id), Where: rows.OnNodes, Size: int64(len(content)), Sum: sha256.Sum256(content),
				Type: "text/plain", Conv: conv, Seq: chat.Seq(next%perConv + 1), By: "ann",
			}
			c.files[f.Sum] = content
			key := f.Key.Row(uint32(g))
			if err := b.Set(key, fsm.AppendChecksum(key, rows.Append(nil, &f))); err != nil {
				tb.Fatal(err)
			}
		}
		index, _ := state.Applied()
		if err := b.Commit(index+1, term); err != nil {
			tb.Fatal(err)
		}
	}
}
