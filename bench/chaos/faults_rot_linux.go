package chaos

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/atrest"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	scrubEvery = 2 * time.Second // of the nodes in runs with rot
	startsMax  = 3               // that a node may need: one finds the damage, one discards it, one serves
	tables     = "state/*.sst"
)

// storedKinds are the patterns of all files that a node reads again. Tables hold nearly all bytes, and so are there more often.
func storedKinds() []string {
	return []string{
		tables, tables, tables, "state/MANIFEST-*", "state/OPTIONS-*", "log-*/*.log", "log-*/*.bolt", "search/*.sst", "search/MANIFEST-*",
		"promises", "map", "identity", "incarnation", "identity.copy", "peer.pem",
	}
}

// rot flips a bit under a running node. Unlike with corrupt, the node is not replaced: it gets no help
// but that of a supervisor, and has to be whole for the last check of the run.
func rot(x *env, n *node) error {
	kinds := storedKinds()
	x.rnd.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	for _, kind := range kinds {
		files, _ := filepath.Glob(filepath.Join(n.data(), kind)) // the patterns are valid
		if len(files) == 0 {
			continue
		}
		file := files[x.rnd.IntN(len(files))]
		n.mayEnd("rot")
		// Not at the very end: damage to the last record of a log cannot be told from a write that a crash cut off.
		said, err := atrest.Flip(x.rnd, file, 0, 0.9)
		if err != nil {
			continue // empty, or removed meanwhile
		}
		x.note("%s runs: %s", n.ID(), said)
		return x.awaitRepair(n, file, kind == tables)
	}
	n.mayEnd("")
	return errIdle
}

// awaitRepair waits until a damaged table is gone. The other files are read at a start only, so the node gets one.
func (x *env) awaitRepair(n *node, file string, table bool) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(x.ctx), repairMax)
	defer cancel()
	if !table {
		x.hold(time.Second, 2*time.Second)
		n.kill()
	}
	starts := 0
	err := launch.Until(ctx, "repair of "+file, func() error {
		if n.process() == nil {
			if starts++; starts > startsMax {
				cancel()
				return fmt.Errorf("%s has ended after each of %d starts", n.ID(), startsMax)
			}
			if err := n.start(ctx, false, ""); err != nil {
				x.note("%v", err)
				return err
			}
		}
		if _, err := os.Stat(file); table && !errors.Is(err, fs.ErrNotExist) {
			return errors.New("the table is still there")
		}
		return nil
	})
	if err != nil {
		return err
	}
	n.mayEnd("")
	if err := x.c.awaitReplicas(ctx, x.c.replicas()); err != nil {
		return err
	}
	x.note("%s is whole again", n.ID())
	return nil
}
