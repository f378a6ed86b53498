package gateway

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/readcache"
	"github.com/chatnode/chatnode/shard/router"
)

const (
	cachedBytesMax = 1 << 20     // larger files are always streamed
	cacheLife      = time.Minute // from the start of the last successful access check
	fetchesMax     = 3           // attempts to get an intact copy
)

// contentKey identifies the content of a sent file or of its preview. It includes the whole row, because a preview has no hash of its own.
type contentKey struct {
	row     rows.File
	preview bool
}

func newContentCache(bytesMax int) *readcache.Cache[contentKey, []byte] {
	return readcache.New(readcache.Config[contentKey, []byte]{
		BytesMax: bytesMax, Life: cacheLife, Renew: true,
		Size: func(content []byte) int { return len(content) },
		Reserve: func(k contentKey) int {
			if k.preview {
				return int(k.row.Preview)
			}
			return int(k.row.Size)
		},
	})
}

// ContentCache returns the cache of small attachments and previews. If it is enabled, the caller must close it.
func (s *Service) ContentCache() readcache.Control { return s.content }

// cacheable reports whether a read of `length` bytes should use the cache. An unsent upload can still be replaced, and a HEAD request does
// not justify a transfer.
func (f *Found) cacheable(length int64) bool {
	return f.sent && f.Size <= cachedBytesMax && (length > 0 || f.s.content.Has(f.contentKey))
}

// openCached returns a reader for a part of the content. On a miss it fetches all of the content, so that it can be verified.
func (f *Found) openCached(ctx context.Context, offset, length int64) (io.ReadCloser, error) {
	contents, release, err := f.s.content.Get(ctx, []contentKey{f.contentKey}, f.checked, func(ctx context.Context, _ []contentKey) ([][]byte, error) {
		content, err := f.fetch(ctx)
		return [][]byte{content}, err
	})
	switch {
	case err == nil:
		return cachedReader{io.NewSectionReader(bytes.NewReader(contents[0]), offset, length), sync.OnceFunc(release)}, nil
	case ctx.Err() != nil:
		return nil, router.ContextError(ctx, op)
	}
	return nil, err
}

// fetch reads and verifies the content. After a truncated or corrupt transfer, it starts again with the next node.
func (f *Found) fetch(ctx context.Context) ([]byte, error) {
	content, nodes := make([]byte, f.Size), f.s.sources(f.row.Conv)
	var failed error
	for range fetchesMax {
		r, err := f.s.openFrom(ctx, nodes, f.row, f.preview, 0, f.Size)
		if err != nil {
			return nil, err
		}
		_, failed = io.ReadFull(r, content)
		r.Close()
		if failed == nil {
			if f.preview || sha256.Sum256(content) == f.Sum {
				return content, nil
			}
			failed = errors.New("the content does not match its SHA-256")
		}
		if len(nodes) > 1 {
			nodes = append(nodes[1:], nodes[0])
		}
	}
	return nil, chat.E(op, chat.Unavailable, "the server could not read an intact copy of this file; try again later", failed)
}

// cachedReader reads cached content, which counts against the cache's size until the reader is closed.
type cachedReader struct {
	io.Reader
	release func()
}

// Close implements [io.Closer].
func (r cachedReader) Close() error {
	r.release()
	return nil
}
