// Package frozen checks that released feature levels never change. It applies the Raft logs of a release's own state machine tests, and
// compares every result and the final state with those of that release. testdata/record.sh records a release.
package frozen

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"encoding/hex"
	"errors"
	"flag"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/fsm/move"
	"github.com/chatnode/chatnode/fsm/user"
	"github.com/chatnode/chatnode/fsm/webhook"
)

var captured = flag.String("captured", "", "the directory of the logs that testdata/record.sh has captured")

const group = 1

// recording is a Raft log and its outcome.
type recording struct {
	Batches [][]byte
	Results []uint32 // a checksum for each batch
	State   chat.Hash
	Rows    int // in that state; 0 in the recording of 0.4.0, whose logs are all small
}

// shortRowsMax is the size of the largest state that a run with -short builds. The few larger ones take most of the time.
const shortRowsMax = 10_000

// apply applies batches to an empty Raft group, up to the first one that the state machine cannot apply.
func apply(t *testing.T, batches [][]byte) (out recording, results [][]fsm.Result, err error) {
	t.Helper()
	machine, store := fsm.New(group, conv.New(), user.New(), move.New(), webhook.New()), fsmtest.NewStore()
	for i, batch := range batches {
		res, err := machine.Apply(store, uint64(i+1), batch, nil)
		if err != nil {
			return out, results, err
		}
		var encoded []byte
		for _, r := range res {
			encoded = r.Append(encoded)
		}
		out.Batches, out.Results, results = batches[:i+1], append(out.Results, crc32.ChecksumIEEE(encoded)), append(results, res)
	}
	out.State, err = fsm.Fingerprint(store, group)
	must(t, err)
	out.Rows = store.Len()
	return out, results, nil
}

func TestReleasedLogsHaveTheSameOutcome(t *testing.T) {
	paths, err := filepath.Glob("testdata/*.zst")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no recordings: %v", err)
	}
	for _, path := range paths {
		for n, want := range load(t, path) {
			if testing.Short() && want.Rows > shortRowsMax {
				continue
			}
			got, results, err := apply(t, want.Batches)
			same := 0
			for same < len(got.Results) && got.Results[same] == want.Results[same] {
				same++
			}
			switch {
			case same < len(got.Results):
				t.Errorf("%s, log %d: the results of batch %d have changed\nbatch: %.600q\nnow: %+v", path, n, same, want.Batches[same], results[same])
			case err != nil:
				t.Errorf("%s, log %d: batch %d cannot be applied: %v", path, n, same, err)
			case got.State != want.State:
				t.Errorf("%s, log %d: the state after %d batches has changed\nlast batch: %.600q", path, n, same, want.Batches[same-1])
			}
		}
	}
}

func load(t *testing.T, path string) (logs []recording) {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	r, err := zstd.NewReader(bytes.NewReader(content))
	must(t, err)
	defer r.Close()
	must(t, gob.NewDecoder(r).Decode(&logs))
	return logs
}

// identity distinguishes logs by their batches.
func (r recording) identity() [sha256.Size]byte { return sha256.Sum256(bytes.Join(r.Batches, nil)) }

// TestRecord runs at the root of a release's source tree. It omits the logs that the recordings of earlier releases have.
func TestRecord(t *testing.T) {
	if *captured == "" {
		t.Skip("only testdata/record.sh runs this")
	}
	paths, err := filepath.Glob(filepath.Join(*captured, "*.hex"))
	must(t, err)
	var texts []string
	for _, path := range paths {
		content, err := os.ReadFile(path)
		must(t, err)
		texts = append(texts, string(content))
	}
	slices.Sort(texts)
	earlier, err := filepath.Glob("test/frozen/testdata/*.zst")
	must(t, err)
	known := map[[sha256.Size]byte]bool{}
	for _, path := range earlier {
		for _, log := range load(t, path) {
			known[log.identity()] = true
		}
	}
	var logs []recording
	for i, text := range texts {
		if i+1 < len(texts) && strings.HasPrefix(texts[i+1], text) {
			continue
		}
		var batches [][]byte
		for line := range strings.FieldsSeq(text) {
			batch, err := hex.DecodeString(line)
			must(t, err)
			batches = append(batches, batch)
		}
		// Some tests apply malformed batches, or begin with rows that no batch wrote.
		valid, _, _ := apply(t, batches)
		if log, _, err := apply(t, valid.Batches); err == nil && len(log.Batches) > 0 && !known[log.identity()] {
			logs, known[log.identity()] = append(logs, log), true
		}
	}
	var out bytes.Buffer
	w, err := zstd.NewWriter(&out, zstd.WithEncoderLevel(zstd.SpeedBestCompression))
	must(t, err)
	must(t, errors.Join(gob.NewEncoder(w).Encode(logs), w.Close()))
	must(t, os.WriteFile(filepath.Join(*captured, "logs.zst"), out.Bytes(), 0o600))
	t.Logf("recorded %d logs", len(logs))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
