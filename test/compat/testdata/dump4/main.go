// Command dump4 writes the snapshot stream of Raft group 1 to standard output. It is built in the
// source tree of release 0.4.0 or later, so it uses the import paths of those releases.
//
// Usage: dump4 STATE-DIRECTORY > FILE
package main

import (
	"io"
	"log"
	"os"

	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/shard/store"
)

func main() {
	if err := dump(os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func dump(dir string) error {
	state, err := store.OpenState(dir, store.StateOptions{Number: rows.EntryNumber})
	if err != nil {
		return err
	}
	defer state.Close()
	g, err := state.Group(1)
	if err != nil {
		return err
	}
	s, err := g.Snapshot()
	if err != nil {
		return err
	}
	defer s.Close()
	_, err = io.Copy(os.Stdout, s)
	return err
}
