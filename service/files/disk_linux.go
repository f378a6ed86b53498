package files

import (
	"errors"
	"os"
	"syscall"

	"github.com/chatnode/chatnode/internal/fs/disk"
)

func openDirect(file disk.File) (disk.File, error) {
	f, ok := file.(*os.File)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return disk.OS.OpenFile(f.Name(), os.O_WRONLY|syscall.O_DIRECT, 0)
}

// allocate preallocates disk space without changing the file's size, if the file system supports that.
func allocate(file disk.File, offset, bytes int64) error {
	f, ok := file.(*os.File)
	if !ok {
		return nil
	}
	const keepSize = 1 // FALLOC_FL_KEEP_SIZE
	err := syscall.Fallocate(int(f.Fd()), keepSize, offset, bytes)
	if errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINTR) {
		return nil
	}
	return err
}

func syncData(file disk.File) error {
	f, ok := file.(*os.File)
	if !ok {
		return file.Sync()
	}
	for {
		if err := syscall.Fdatasync(int(f.Fd())); !errors.Is(err, syscall.EINTR) {
			return err
		}
	}
}
