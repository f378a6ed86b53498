package backup

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"syscall"

	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/ops/humanize"
)

// unreadableAsDamage is the backend of a restore. It reports an object as damaged if that one object cannot be read, for example because of a
// bad sector, its permissions or a lost KMS key. Other commands must not do so, because they would mark or replace an intact object.
type unreadableAsDamage struct{ objects }

// forRestore returns a view of the repository in which a restore can work around unreadable objects.
func (p *Repository) forRestore() *Repository {
	view := *p
	view.objects = unreadableAsDamage{p.objects}
	return &view
}

func (u unreadableAsDamage) open(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	r, err := u.objects.open(ctx, name, offset, length)
	if err != nil {
		return nil, u.classify(ctx, name, err)
	}
	return readCloser{readerFunc(func(p []byte) (int, error) {
		n, err := r.Read(p)
		if errors.Is(err, syscall.EIO) {
			err = u.classify(ctx, name, err)
		}
		return n, err
	}), r}, nil
}

func (u unreadableAsDamage) classify(ctx context.Context, name string, err error) error {
	isRefused := errors.Is(err, s3.ErrRejected) || errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EIO)
	if !isRefused || !u.canReadOthers(ctx) {
		return err
	}
	return damagef(name, "cannot be read: %s", humanize.Reason(err))
}

// canReadOthers tells a fault of one object from one of the destination, such as expired credentials or an unmounted disk.
func (u unreadableAsDamage) canReadOthers(ctx context.Context) bool {
	r, err := u.objects.open(ctx, configFile, 0, 1)
	if err != nil {
		return false
	}
	defer r.Close()
	_, err = io.ReadAll(r)
	return err == nil
}
