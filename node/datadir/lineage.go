package datadir

import (
	"encoding/json"
	"errors"
	"io/fs"
	"log/slog"

	"github.com/chatnode/chatnode/shard/raftgroup/transport"
	"github.com/chatnode/chatnode/shard/store"
)

// storedLedger is the content of lineageFile. In the file, a checksum precedes this content.
type storedLedger struct {
	transport.Ledger
	Cluster string `json:"cluster"`
}

// ReadLedger returns the record of this directory's starts and of the processes that were admitted as its peers. A directory that only
// release 0.4.0 or earlier has used has an empty ledger.
func ReadLedger(dir *store.Dir, log *slog.Logger) (transport.Ledger, error) {
	var l storedLedger
	b, err := dir.ReadFile(lineageFile)
	if errors.Is(err, fs.ErrNotExist) {
		return transport.Ledger{}, nil
	}
	if err != nil {
		return transport.Ledger{}, err
	}
	if b, ok := cutSum(b); ok && json.Unmarshal(b, &l) == nil {
		if id, _ := dir.Identity(); id.Cluster != l.Cluster {
			return transport.Ledger{}, nil // from before the directory was emptied
		}
		return l.Ledger, nil
	}
	log.Warn("a corrupt file is being replaced; other nodes cannot check at this start whether the data directory is an outdated copy",
		"file", dir.Join(lineageFile))
	return transport.Ledger{Own: transport.NewSeries()}, nil
}

// WriteLedger durably replaces the ledger.
func WriteLedger(dir *store.Dir, l transport.Ledger) error {
	id, _ := dir.Identity()
	b, err := json.Marshal(storedLedger{l, id.Cluster})
	if err != nil {
		return err
	}
	return dir.ReplaceFile(lineageFile, appendSummed(nil, b))
}
