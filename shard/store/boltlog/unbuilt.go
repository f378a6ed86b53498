//go:build riscv64 || loong64 || mips || mipsle || mips64 || mips64le

package boltlog

import (
	"errors"

	"github.com/chatnode/chatnode/shard/store"
)

// Open always returns an error, because raft-boltdb does not build for this CPU architecture.
func Open(string, store.LogOptions) (store.Log, error) {
	return nil, errors.New("the Bolt log store is not available on this CPU architecture: set storage.log to segment")
}
