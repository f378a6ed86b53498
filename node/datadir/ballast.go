package datadir

import (
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"

	"github.com/chatnode/chatnode/shard/store"
)

// ballastFile is a placeholder that reserves disk space. Deleting it lets an operator start a node whose disk is full.
const ballastFile = "ballast"

// BallastBytes returns the size of the ballast file, or 0 if there is none.
func BallastBytes(dir *store.Dir) uint64 {
	info, err := dir.Disk().Stat(dir.Join(ballastFile))
	if err != nil {
		return 0
	}
	return uint64(info.Size())
}

// KeepBallast creates or resizes the ballast file, or deletes the file if `size` is 0. It creates the file only if the
// free space `spare` is at least twice the file's size, so that a restart does not use up the space that the operator
// just freed.
func KeepBallast(dir *store.Dir, size, spare int64) error {
	path := dir.Join(ballastFile)
	info, err := dir.Disk().Stat(path)
	switch {
	case err == nil && info.Size() == size:
		return nil
	case err == nil:
		spare += info.Size()
		err = dir.Disk().Remove(path)
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err != nil || size == 0 || spare/2 < size {
		return err
	}
	f, err := dir.Disk().OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.CopyN(f, rand.NewChaCha8([32]byte{}), size) // random data, because zeros would use no space on a compressing file system
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, dir.Disk().Remove(path))
	}
	return nil
}
