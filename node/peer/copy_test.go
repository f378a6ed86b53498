package peer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// copying gives streams of its own; their length is that of the entry that was asked for.
type copying struct{ ended chan error }

func (c *copying) Position(_ context.Context, g shard.GroupID) (uint64, error) {
	if g != 1 {
		return 0, chat.E("read", chat.NotLeader, "", nil)
	}
	return 900_000, nil
}

func (c *copying) Copy(ctx context.Context, g shard.GroupID, after uint64, to io.Writer) (err error) {
	defer func() { c.ended <- err }()
	for left := int(after); left > 0 && err == nil; left -= 10_000 {
		_, err = to.Write(bytes.Repeat([]byte{byte(g)}, min(left, 10_000)))
	}
	if g == 7 && err == nil {
		return chat.E("copy", chat.DiskFull, "no room here", nil)
	}
	return err
}

// CopyTables returns the inventory.
func (*copying) CopyTables(_ context.Context, _ shard.GroupID, _ uint64, have []byte, to io.Writer) (err error) {
	for piece := range slices.Chunk(have, frameBytesSoft) {
		_, err = to.Write(piece)
	}
	return err
}

func TestCopyTablesCarriesTheLargestInventory(t *testing.T) {
	t.Parallel()
	p, _ := copyPool(t)
	have := make([]byte, store.InventoryBytesMax)
	rand.NewChaCha8([32]byte{}).Read(have)
	var got bytes.Buffer
	if err := p.CopyTables(t.Context(), "s", 1, 1, have, &got); err != nil || !bytes.Equal(got.Bytes(), have) {
		t.Errorf("CopyTables returned %d of %d bytes: %v", got.Len(), len(have), err)
	}
	if err := p.CopyTables(t.Context(), "s", 1, 1, make([]byte, tablesCallBytesMax), io.Discard); err == nil || !strings.Contains(err.Error(), "too long") {
		t.Errorf("a larger inventory returned %v", err)
	}
}

func copyPool(t *testing.T) (*Pool, *copying) {
	t.Helper()
	c := &copying{ended: make(chan error, 1)}
	addr, _ := serveAs(t, ServerDeps{Identity: identity("s", "test"), Backend: &backend{}, Control: &backend{}, Copies: c}, nil)
	return connect(t, calm(), addr, PoolDeps{}), c
}

func TestCopy(t *testing.T) {
	t.Parallel()
	p, c := copyPool(t)
	after, err := p.Position(t.Context(), "s", 1)
	if err != nil || after != 900_000 {
		t.Fatalf("Position = %d, %v", after, err)
	}
	if _, err := p.Position(t.Context(), "s", 2); chat.CodeOf(err) != chat.NotLeader {
		t.Errorf("Position of a group that it does not lead: %v", err)
	}
	var got bytes.Buffer
	if err := p.Copy(t.Context(), "s", 1, after, &got); err != nil || !bytes.Equal(got.Bytes(), bytes.Repeat([]byte{1}, 900_000)) {
		t.Errorf("Copy gave %d bytes, %v", got.Len(), err)
	}
	<-c.ended
	got.Reset()
	err = p.Copy(t.Context(), "s", 7, 20_000, &got)
	if chat.CodeOf(err) != chat.DiskFull || !strings.Contains(err.Error(), "no room here") || got.Len() != 20_000 {
		t.Errorf("Copy that fails at its end gave %d bytes, %v", got.Len(), err)
	}
	<-c.ended
}

// TestCopyIsGivenUp: the other side ends when nobody takes the stream any more.
func TestCopyIsGivenUp(t *testing.T) {
	t.Parallel()
	p, c := copyPool(t)
	full := errors.New("disk full")
	err := p.Copy(t.Context(), "s", 1, 1<<40, writerFunc(func([]byte) error { return full }))
	if !errors.Is(err, full) {
		t.Errorf("Copy = %v, want the error of the writer", err)
	}
	if err := <-c.ended; err == nil {
		t.Error("the other side has written to its end")
	}
}
