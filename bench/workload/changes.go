package workload

import (
	"context"
	"encoding/hex"

	"github.com/chatnode/chatnode/bench/internal/consumer"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
)

// startConsumer enables the change stream and starts a consumer that is killed throughout the run.
func (l *Workload) startConsumer(ctx context.Context) (err error) {
	l.consumer, err = consumer.Start(ctx, backend.Config{Addresses: l.c.addresses(), Secret: l.c.Secret, HTTP: l.Operator.HTTP}, l.cfg.Seed, l.cfg.Pace)
	return err
}

// verifyConsumer checks that the consumer reproduces the Merkle root of every conversation of the final reads, and then stops it.
func (l *Workload) verifyConsumer(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, l.cfg.Liveness)
	defer cancel()
	defer l.consumer.Stop()
	for _, f := range l.finals {
		node := l.c.Nodes()[0].Node
		var root chat.Hash
		if _, err := hex.Decode(root[:], []byte(f.Roots[node])); err != nil {
			return err
		}
		if err := l.consumer.Verify(ctx, chat.ConvID(f.Conv), chat.Seq(len(f.Replicas[node])), root); err != nil {
			return err
		}
	}
	return nil
}

// ChangeStats returns what the change stream consumer has done, or nil if there is none.
func (l *Workload) ChangeStats() *consumer.Stats {
	if l.consumer == nil {
		return nil
	}
	return new(l.consumer.Stats())
}
