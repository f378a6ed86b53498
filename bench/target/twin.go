package target

import (
	"cmp"
	"context"
	"errors"
)

// Twin spawns a second cluster with the same configuration and another binary, in a temporary directory, for comparing two
// versions.
// An empty binary means the same one.
func (t *Target) Twin(ctx context.Context, binary string) (*Target, error) {
	if t.spawned.Nodes == 0 {
		return nil, errors.New("spawn: --against requires --spawn")
	}
	cfg := t.spawned
	cfg.Binary, cfg.Dir, cfg.Keep = cmp.Or(binary, cfg.Binary), "", false
	return Spawn(ctx, cfg)
}
