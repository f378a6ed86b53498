package seglog_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/shard/store/seglog"
	"github.com/chatnode/chatnode/shard/store/storetest"
)

// failingSyncs fails the syncs whose turn comes, which begins with 1.
type failingSyncs struct{ turn atomic.Int64 }

func (s *failingSyncs) fail(op, _ string) error {
	if op == "sync" && s.turn.Add(-1) == 0 {
		return errDisk
	}
	return nil
}

// restart opens the log until no sync fails, as whoever supervises a node does.
func restart(t *testing.T, fs *storetest.CrashFS) (store.Log, store.GroupLog) {
	t.Helper()
	for range 5 {
		l, err := seglog.Open("log", small(fs))
		if errors.Is(err, errDisk) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		g, err := l.Group(1)
		if errors.Is(err, errDisk) { // while the next segment is prepared
			_ = l.Close()
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		return l, g
	}
	t.Fatal("the log does not open")
	return nil, nil
}

// TestFailedSync: a process ends because a sync has failed, and the next one can read what the
// disk does not have. What that one calls durable is there after a power cut, also when a sync
// fails while it starts, or the power in the middle of its start.
func TestFailedSync(t *testing.T) {
	t.Parallel()
	read := 0 // runs in which more could be read than was durable
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 3))
		fs, syncs := storetest.NewCrashFS(), &failingSyncs{}
		fs.Fail = syncs.fail
		l, g := restart(t, fs)
		syncs.turn.Store(1 + rng.Int64N(40))
		err := errors.Join(churn(l, 60), g.Set([]byte("vote"), []byte("a")))
		for range 5 {
			if err == nil { // it was that of a spare file, which the log can do without
				syncs.turn.Store(1)
				err = churn(l, 60)
			}
		}
		if err == nil {
			t.Fatalf("seed %d: the log does not tell of failed syncs", seed)
		}
		before := g.DurableIndex()
		_ = l.Close() // with that error
		if rng.IntN(3) == 0 {
			fs.Evict(rng)
		}
		syncs.turn.Store(rng.Int64N(6)) // 0 for none
		l, g = restart(t, fs)
		syncs.turn.Store(0)
		durable := g.DurableIndex()
		if durable < before {
			t.Errorf("seed %d: durable up to %d, and after a restart up to %d", seed, before, durable)
		}
		if durable > before {
			read++
		}
		for range 4 {
			if err := sound(t, fs.Cut(rng), durable); err != nil {
				t.Errorf("seed %d: %v", seed, err)
			}
		}
		if err := l.Close(); err != nil && !errors.Is(err, errDisk) { // it may have come after the start
			t.Fatal(err)
		}
	}
	if read == 0 {
		t.Error("no run has left anything to be read in memory alone")
	}
}

// TestCutWhileTheTailIsWritten: the power fails at each operation of the start that follows a
// failed sync.
func TestCutWhileTheTailIsWritten(t *testing.T) {
	t.Parallel()
	fs, syncs := storetest.NewCrashFS(), &failingSyncs{}
	fs.Fail = syncs.fail
	l, g := restart(t, fs)
	if err := churn(l, 5); err != nil {
		t.Fatal(err)
	}
	durable := g.DurableIndex()
	var err error
	for try := 0; err == nil && try < 20; try++ { // the sync of a spare file may take the turn
		syncs.turn.Store(1)
		err = churn(l, 1)
	}
	if !errors.Is(err, errDisk) {
		t.Fatalf("append = %v, want the disk's error", err)
	}
	_ = l.Close() // with that error
	var cuts []*storetest.CrashFS
	rng := rand.New(rand.NewPCG(1, 4))
	var k killer
	fs.Fail = k.fail
	for step := 0; ; step++ {
		kill := after(step)
		k.kill.Store(&kill)
		l, err := seglog.Open("log", small(fs))
		for range 8 {
			cuts = append(cuts, fs.Cut(rng))
		}
		k.kill.Store(nil)
		if err == nil {
			_ = l.Close() // it may have been killed since
			break
		}
	}
	if len(cuts) < 4*8 {
		t.Errorf("only %d cuts", len(cuts))
	}
	for i, cut := range cuts {
		if err := sound(t, cut, durable); err != nil {
			t.Error(fmt.Errorf("cut %d: %w", i, err))
		}
	}
}

// TestStartWritesLittle: after a clean stop there is next to nothing to write again.
func TestStartWritesLittle(t *testing.T) {
	t.Parallel()
	fs, _ := writeSmall(t, 60)
	var writes atomic.Int64
	fs.Fail = func(op, path string) error {
		if op == "write" && !strings.Contains(path, "spare") {
			writes.Add(1)
		}
		return nil
	}
	l := mustOpen(t, fs)
	if got := writes.Load(); got > 3 {
		t.Errorf("%d writes to the log", got)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
}
