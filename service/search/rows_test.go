package search

import (
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv/reads"
)

func TestPurgeRecognizesTheRowsOfAMessage(t *testing.T) {
	t.Parallel()
	const block, indexed = 3, 7 // the rows have the first 7 messages of the block
	var split splitter
	var postings []posting
	for entry := range indexed {
		postings = appendPostings(postings, entry, &reads.Text{Sender: []byte("ann"), Text: []byte("a few ordinary words")}, &split)
	}
	var p packer
	stored := map[string][]byte{}
	tail := tailKey(1, reads.Place{}, block*blockEntries)
	stored[string(tail)] = fsm.AppendChecksum(tail, p.appendRow(nil, tailScope, sorted(postings)))
	_ = eachPart(postings, func(part byte, postings []posting) error {
		key := partKey(1, reads.Place{}, part, block)
		stored[string(key)] = fsm.AppendChecksum(key, p.appendRow([]byte{1}, partScope(part, block), postings))
		return nil
	})
	for key, val := range stored {
		const last = block*blockEntries + indexed
		for seq, want := range map[chat.Seq]bool{block*blockEntries + 1: true, last: true, last + 1: false, 1: false} {
			if got := indexesFrom(seq)([]byte(key), val); got != want {
				t.Errorf("row %x indexes message %d: %v, want %v", key, seq, got, want)
			}
		}
		if !indexesFrom(last+1)([]byte(key), val[1:]) {
			t.Errorf("the corrupt row %x is spared", key)
		}
	}
}
