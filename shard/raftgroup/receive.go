package raftgroup

import (
	"context"
	"fmt"
	"io"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// A node receives one snapshot of tables per core, and half as many of rows, which do not yield to requests.
const (
	coresForTables  = 1
	coresForRows    = 2
	receiveCoresMax = 16 // disks and networks limit the rate long before

	receiveBytes = 256 << 10
)

func receiveCores() *semaphore.Weighted { return semaphore.NewWeighted(int64(receiveCoreCount())) }

func receiveCoreCount() int { return min(max(runtime.GOMAXPROCS(0), coresForRows), receiveCoresMax) }

// ReceivesAtOnce returns the number of snapshots that this node receives at the same time in a cluster of the given feature level.
func ReceivesAtOnce(level fsm.Level) int {
	if level < fsm.Level8 {
		return receiveCoreCount() / coresForRows
	}
	return receiveCoreCount() / coresForTables
}

// Copy is the progress of a snapshot that a replica is receiving, or is waiting to receive.
type Copy struct {
	Bytes, Done uint64  // Done includes what earlier attempts have received
	BytesPerSec float64 // 0 while the snapshot waits for its turn
	Tables      bool    // it consists of table files instead of rows
}

// arrival is the source of a [Copy].
type arrival struct {
	bytes   uint64
	tables  bool
	began   time.Time                     // set before install
	install atomic.Pointer[store.Install] // nil while it waits
}

func (a *arrival) progress() (c Copy) {
	if a == nil {
		return c
	}
	c.Bytes, c.Tables = a.bytes, a.tables
	if in := a.install.Load(); in != nil {
		var received uint64
		c.Done, received = in.Progress()
		c.BytesPerSec = float64(received) / max(time.Since(a.began), time.Millisecond).Seconds()
	}
	return c
}

// receive waits for its turn and stores the whole snapshot beside the state. The caller must commit or abort the result.
func (g *group) receive(ctx context.Context, o transport.Offer, a *arrival) (_ *store.Install, err error) {
	m := o.Request
	cores := int64(coresForRows)
	if o.Tables {
		cores = coresForTables
	}
	queue := g.host.receiving
	if o.Tables && g.machine.state.Interrupted() { // behind the other groups, it would wait until its files are discarded
		queue = g.host.resuming
	}
	if err := queue.Acquire(ctx, cores); err != nil {
		return nil, err
	}
	defer queue.Release(cores)
	in, err := g.machine.state.NewInstall()
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			in.Abort()
		}
	}()
	var have store.Inventory
	if o.Tables {
		if have, err = in.Inventory(ctx); err != nil {
			return nil, err
		}
	}
	a.began = time.Now()
	a.install.Store(in)
	g.arriving.Store(a)
	stream, err := o.Open(have.Append(nil))
	if err == nil {
		err = fill(in, stream)
	}
	if h, _ := in.Header(); err == nil && (h.Index != m.LastLogIndex || h.Term != m.LastLogTerm || h.Tables != o.Tables) {
		err = fmt.Errorf("the snapshot stream does not match the announced index %d and term %d: %w", m.LastLogIndex, m.LastLogTerm, store.ErrCorrupt)
	}
	return in, err
}

func fill(in *store.Install, stream io.Reader) error {
	for buf := make([]byte, receiveBytes); !in.Complete(); {
		n, failed := stream.Read(buf)
		if _, err := in.Write(buf[:n]); err != nil {
			return err
		}
		if failed != nil && !in.Complete() {
			return fmt.Errorf("%w: %w", store.ErrIncomplete, failed)
		}
	}
	return nil
}
