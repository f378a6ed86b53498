package feedcache

import (
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/reads"
	"github.com/chatnode/chatnode/internal/lru"
)

const (
	detailsLife       = 10 * time.Minute // see L3
	detailsEntryBytes = 320              // a map entry, its key and the fixed part of [reads.RowDetails]
)

type rowKey struct {
	owner
	conv chat.ConvID
}

// keptDetails are valid for one version of a row. Versions are Raft log indexes, so they are never reused within a group.
type keptDetails struct {
	version uint64
	details *reads.RowDetails
}

func (k keptDetails) Bytes() int { return detailsEntryBytes + k.details.Bytes() }

var _ reads.DetailsCache = view{}

func (v view) Details(group uint32, user chat.UserID, conv chat.ConvID, version uint64) (*reads.RowDetails, error) {
	cache := v.cache.currentDetails()
	old, ok := cache.Get(rowKey{owner{group, user}, conv})
	if ok && old.version == version {
		return old.details, nil
	}
	d, err := reads.ReadDetails(v.View, group, user, conv)
	if err == nil && version > old.version {
		cache.Resize(int(v.budget() / 4))
		key := rowKey{owner{group, user}, chat.ConvID(strings.Clone(string(conv)))} // the ID may be a substring of a whole unpacked list
		cache.Put(key, keptDetails{version, d})
	}
	return d, err
}

// currentDetails returns the cache of row details, which is discarded detailsLife after its creation.
func (c *Cache) currentDetails() *lru.Cache[rowKey, keptDetails] {
	for {
		if cache := c.details.Load(); cache != nil {
			return cache
		}
		if c.details.CompareAndSwap(nil, lru.New[rowKey, keptDetails](0)) {
			time.AfterFunc(detailsLife, func() { c.details.Store(nil) })
		}
	}
}
