package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"github.com/chatnode/chatnode/internal/clustertime"
	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard/store"
)

// ReadClock returns the time that the node trusted when it last ran.
func ReadClock(dir *store.Dir) (saved clustertime.Saved, found bool, err error) {
	b, err := dir.ReadFile(clockFile)
	if errors.Is(err, fs.ErrNotExist) {
		return saved, false, nil
	}
	if err != nil {
		return saved, false, err
	}
	if b, ok := cutSum(b); !ok || json.Unmarshal(b, &saved) != nil {
		return saved, false, fmt.Errorf("%s is corrupt", dir.Join(clockFile))
	}
	return saved, true, nil
}

// EarliestClock is a cautious substitute for an unreadable saved time. It returns the oldest modification time in the directory, which is
// the least likely to come from a clock that has jumped ahead.
func EarliestClock(dir *store.Dir) (saved clustertime.Saved) {
	entries, _ := disk.ReadDir(dir.Disk(), dir.Path()) // without entries the result is 1970, which is safe too
	for _, e := range entries {
		if info, err := e.Info(); err == nil && (saved.TrustedMS == 0 || info.ModTime().UnixMilli() < saved.TrustedMS) {
			saved.TrustedMS = info.ModTime().UnixMilli()
		}
	}
	return saved
}

// WriteClock durably replaces the saved time.
func WriteClock(dir *store.Dir, saved clustertime.Saved) error {
	b, err := json.Marshal(saved)
	if err != nil {
		return err
	}
	return dir.ReplaceFile(clockFile, appendSummed(nil, b))
}
