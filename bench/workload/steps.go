package workload

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/chatnode/chatnode/internal/mono"
	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/wire"
)

// A harness can combine these steps with its own faults, between [Workload.DeleteOld] and [Workload.FinalReads].

// Send gets one message of each writing device into a conversation, and records a conversation list afterwards.
func (l *Workload) Send(ctx context.Context, conv string) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	err := errors.Join(launch.Together(l.workers, func(w *worker) error { return w.sendOne(ctx, conv) })...)
	if list, failed := l.owner.Feed(ctx, wholeList()); failed == nil {
		l.told(owner, list.Rows)
	}
	return err
}

// SendAndDelete sends messages, and deletes the latest, which is still in the Raft log, and an older one, which may be in a table.
func (l *Workload) SendAndDelete(ctx context.Context, conv string) error {
	if err := l.Send(ctx, conv); err != nil {
		return err
	}
	mono.Sleep(ctx, 10*time.Millisecond) // leaves room for a restore point
	l.mu.Lock()
	kept := slices.DeleteFunc(slices.Clone(l.written[conv]), func(m *written) bool { return m.erased })
	l.mu.Unlock()
	for i, m := range slices.Compact([]*written{kept[0], kept[len(kept)-1]}) {
		l.deleteMessage(ctx, i, conv, m)
	}
	return nil
}

// SyncAbsent syncs the devices of the feature Sleepers that have missed the latest message.
func (l *Workload) SyncAbsent(ctx context.Context) {
	var devices sync.WaitGroup
	for _, s := range l.sleepers {
		devices.Go(func() { s.catchUp(ctx) })
	}
	devices.Wait()
}

// ServesRead reports whether the server at an address responds to a linearizable read within two seconds.
func (l *Workload) ServesRead(ctx context.Context, address, conv string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	cl, err := l.connect(ctx, auditor, "visitor", []string{"http://" + address}, patient)
	if err != nil {
		return false
	}
	defer cl.Close() //nolint:errcheck // it has only read
	op := &check.Op{Kind: check.Read, Conv: conv, User: auditor, Device: "visitor", Limit: 1}
	l.read(ctx, cl, op, wire.Linearizable)
	return op.Outcome == check.OK
}
