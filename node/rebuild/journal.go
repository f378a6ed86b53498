package rebuild

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/chatnode/chatnode/internal/fs/disk"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
)

// journal is the durable progress of one Raft group on one node. Its keys come from [journalKeys].
type journal struct {
	State   string // the steps whose outcome the store has; "" if that is unknown
	Results map[string]Result
}

// journalKeys returns the hash of each prefix of the steps. A key thus identifies a step together with all that came before it.
func journalKeys(steps []stepJSON) (keys []string, _ error) {
	sum := sha256.New()
	for i := range steps {
		if err := json.NewEncoder(sum).Encode(&steps[i]); err != nil {
			return nil, err
		}
		keys = append(keys, hex.EncodeToString(sum.Sum(nil)))
	}
	return keys, nil
}

func journalName(g shard.GroupID) string { return fmt.Sprintf("group-%d.json", g) }

// readJournal returns an empty journal if the group has none.
func (b *builder) readJournal(g shard.GroupID) (*journal, error) {
	j := &journal{Results: map[string]Result{}}
	text, err := disk.ReadFile(b.o.Disk, filepath.Join(b.work, journalName(g)))
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(text, j); err != nil {
		return nil, err
	}
	return j, nil
}

func (b *builder) writeJournal(g shard.GroupID, j *journal) error {
	text, err := json.Marshal(j)
	if err != nil {
		return err
	}
	return store.ReplaceFile(b.o.Disk, b.work, journalName(g), text)
}
