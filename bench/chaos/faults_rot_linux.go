package chaos

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault/atrest"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

const (
	scrubEvery = 2 * time.Second // of the nodes in runs with rot or corrupt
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

// flip flips a bit in a random file of one of the kinds, and returns its path. It returns "" if no such file contains data.
func (x *env) flip(n *node, kinds []string) string {
	x.rnd.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	for _, kind := range kinds {
		files, _ := filepath.Glob(filepath.Join(n.data(), kind)) // the patterns are valid
		if len(files) == 0 {
			continue
		}
		file := files[x.rnd.IntN(len(files))]
		// Avoid the end of the file: corruption of a log's last record is indistinguishable from a write torn by a crash.
		said, err := atrest.Flip(x.rnd, file, 0, 0.9)
		if err != nil {
			continue // empty, or removed meanwhile
		}
		x.note("%s: %s: %s", x.name, n.ID(), said)
		return file
	}
	return ""
}

func (n *node) isTable(file string) bool {
	match, _ := filepath.Match(tables, strings.TrimPrefix(file, n.data()+"/")) // the pattern is valid
	return match
}

// rot flips a bit in a file of a running node.
func rot(x *env, n *node) error {
	n.mayEnd("rot")
	file := x.flip(n, storedKinds())
	if file == "" {
		n.mayEnd("")
		return errIdle
	}
	if !n.isTable(file) { // other files are read only at startup
		x.hold(time.Second, 2*time.Second)
		n.kill()
	}
	return x.awaitRepair(n, file)
}

// corrupt flips bits in up to three files of a killed node. It spares the files that the repair of the others depends on: the
// copy of the identity, and the placement map with which the node reaches its peers. Only rot corrupts those.
func corrupt(x *env, n *node) error {
	x.note("kill -9 %s to damage its files", n.ID())
	n.kill()
	kinds := slices.DeleteFunc(storedKinds(), func(kind string) bool { return kind == "identity.copy" || kind == "map" })
	var files []string
	for range 1 + x.rnd.IntN(3) {
		if file := x.flip(n, kinds); file != "" {
			files = append(files, file)
		}
	}
	if len(files) == 0 {
		return fmt.Errorf("%s has no stored data", n.ID())
	}
	n.mayEnd("corrupt files")
	return x.awaitRepair(n, files...)
}

// awaitRepair waits until the node runs, the corrupt tables are gone, and every Raft group has all its voters. The node is not
// replaced. It is only restarted, as a supervisor would, and must be intact by the final check.
func (x *env) awaitRepair(n *node, files ...string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(x.ctx), repairMax)
	defer cancel()
	flipped := map[string]time.Time{} // a rebuilt store reuses the names of tables, but not their modification times
	for _, file := range files {
		if info, err := os.Stat(file); err == nil && n.isTable(file) {
			flipped[file] = info.ModTime()
		}
	}
	starts, startsMax := 0, 2*len(files)+1 // for each file, one start finds the damage and one discards it
	err := launch.Until(ctx, "repair of "+strings.Join(files, ", "), func() error {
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
		for file, at := range flipped {
			if info, err := os.Stat(file); err == nil && info.ModTime().Equal(at) {
				return fmt.Errorf("the table %s is still there", file)
			}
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
