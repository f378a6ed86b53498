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

// storedKinds lists the patterns of all files that a node reads back. Tables contain almost all the data, so they are listed
// more than once.
func storedKinds() []string {
	return []string{
		tables, tables, tables, "state/MANIFEST-*", "state/OPTIONS-*", "log-*/*.log", "log-*/*.bolt", "search/*.sst", "search/MANIFEST-*",
		"promises", "map", "identity", "incarnation", "identity.copy", "peer.pem",
	}
}

// rot flips a bit in a file of a running node. Unlike in the corrupt fault, the node is not replaced. It is only restarted, as
// a supervisor would, and must be intact by the final check.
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
		// Avoid the end of the file: corruption of a log's last record is indistinguishable from a write torn by a crash.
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

// awaitRepair waits until a corrupt table is gone. Other files are read only at startup, so for those it restarts the node.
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
	if err := x.c.AwaitReplicas(ctx, x.c.replicas()); err != nil {
		return err
	}
	x.note("%s is whole again", n.ID())
	return nil
}
