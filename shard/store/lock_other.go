//go:build !unix

package store

import (
	"os"

	"github.com/chatnode/chatnode/chat"
)

// lockExclusive refuses: what a node promises hangs on locks, renames and syncs of
// directories that are tested on Unix only.
func lockExclusive(*os.File) error {
	return chat.E("open data directory", chat.Invalid,
		"a node cannot run on this operating system: run it on Linux (on Windows, use WSL); client commands do work here", nil)
}

func unlock(*os.File) error { return nil }
