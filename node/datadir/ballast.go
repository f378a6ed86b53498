package datadir

import (
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"

	"github.com/chatnode/chatnode/shard/store"
)

// ballastFile only takes space. Whoever deletes it can start a node whose disk something else has filled.
const ballastFile = "ballast"

// KeepBallast gives the ballast its size, 0 for none. It makes one only if the spare bytes of the disk hold it twice, so that a
// start does not take back the space that the operator has just freed.
func KeepBallast(dir *store.Dir, size, spare int64) error {
	path := dir.Join(ballastFile)
	info, err := os.Stat(path)
	switch {
	case err == nil && info.Size() == size:
		return nil
	case err == nil:
		spare += info.Size()
		err = os.Remove(path)
	case errors.Is(err, fs.ErrNotExist):
		err = nil
	}
	if err != nil || size == 0 || spare/2 < size {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.CopyN(f, rand.NewChaCha8([32]byte{}), size) // a file system that compresses would keep zeros in no space
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
