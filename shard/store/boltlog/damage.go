//go:build !(riscv64 || loong64 || mips || mipsle || mips64 || mips64le)

package boltlog

import (
	"errors"
	"fmt"
	"runtime/debug"

	bolterrors "go.etcd.io/bbolt/errors"

	"github.com/chatnode/chatnode/shard/store"
)

// guard calls fn, which uses the Bolt file at path, and returns [store.ErrCorrupt] if the file is corrupt. Bolt's pages
// have no checksums, so a corrupt page causes a panic or a read outside the memory map, which guard recovers from.
func guard(path string, fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if r := recover(); r != nil {
			err = store.Corrupt(path, fmt.Errorf("%v", r))
		}
	}()
	err = fn()
	if errors.Is(err, bolterrors.ErrInvalid) || errors.Is(err, bolterrors.ErrChecksum) || errors.Is(err, bolterrors.ErrVersionMismatch) {
		return store.Corrupt(path, err)
	}
	return err
}
