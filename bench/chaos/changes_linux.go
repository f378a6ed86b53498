package chaos

import (
	"context"
	"encoding/hex"

	"github.com/chatnode/chatnode/bench/internal/consumer"
	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
)

// startConsumer enables the change stream and starts a consumer that is killed throughout the run.
func (r *running) startConsumer(ctx context.Context) (err error) {
	r.consumer, err = consumer.Start(ctx, backend.Config{Addresses: r.c.addresses(), Secret: r.c.keys.Secret, HTTP: r.c.HTTP}, r.cfg.Seed)
	return err
}

// verifyConsumer checks that the consumer reproduces the Merkle root of every conversation of the final reads, and then stops it.
func (r *running) verifyConsumer(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.Liveness)
	defer cancel()
	defer r.consumer.Stop()
	defer func() { r.res.Changes = new(r.consumer.Stats()) }()
	for _, f := range r.finals {
		node := r.c.nodes[0].ID()
		var root chat.Hash
		if _, err := hex.Decode(root[:], []byte(f.Roots[node])); err != nil {
			return err
		}
		if err := r.consumer.Verify(ctx, chat.ConvID(f.Conv), chat.Seq(len(f.Replicas[node])), root); err != nil {
			return err
		}
	}
	return nil
}
