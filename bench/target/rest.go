package target

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
)

// Restart stops all spawned nodes gracefully, and starts them again with more flags.
func (t *Target) Restart(ctx context.Context, args ...string) error {
	for _, n := range t.Nodes {
		if err := n.Stop(); err != nil {
			return err
		}
	}
	for _, n := range t.Nodes { // none is ready before the others are there
		n.process.Args = append(n.process.Args, args...)
		if err := n.process.Start(); err != nil {
			return err
		}
	}
	return errors.Join(t.WaitAnswers(ctx), t.WaitHealthy(ctx))
}

// FileBytes returns the total size of one subdirectory of the data directory, summed over all spawned nodes.
func (t *Target) FileBytes(dir string) (sum int64, err error) {
	add := func(_ string, d fs.DirEntry, err error) error {
		var info fs.FileInfo
		if err == nil && !d.IsDir() {
			if info, err = d.Info(); err == nil {
				sum += info.Size()
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // merged away meanwhile
			return nil
		}
		return err
	}
	for _, n := range t.Nodes {
		err = errors.Join(err, filepath.WalkDir(filepath.Join(n.Data, dir), add))
	}
	return sum, err
}
