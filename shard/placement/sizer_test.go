package placement

import (
	"errors"
	"testing"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

func TestOverwrittenRowsAreRecounted(t *testing.T) {
	t.Parallel()
	state, err := store.OpenState(t.TempDir(), store.StateOptions{BufferBytes: 16 << 20})
	if err != nil {
		t.Fatal(err)
	}
	defer state.Close()
	g, err := state.Group(1)
	row := make([]byte, 1<<20)
	for index := uint64(1); err == nil && index <= 280; index++ {
		b := g.Begin()
		err = errors.Join(b.Set(fsm.AppendPrefix(nil, 1, fsm.AreaConv), row), b.Commit(index, 1))
	}
	if err != nil {
		t.Fatal(err)
	}
	Sizer{State: state, Groups: func() []shard.GroupID { return []shard.GroupID{1} }}.recountOverwritten(t.Context(), map[shard.GroupID]int64{})
	if got := g.Bytes(); got > 2<<20 {
		t.Errorf("one row of 1 MiB is counted as %d bytes", got)
	}
}
