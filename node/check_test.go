package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/shard/store"
)

// TestCheckJudgesAsAStart destroys directories of a stopped node in several ways:
// check refuses what a start refuses, for the same reason, and makes nothing anew.
func TestCheckJudgesAsAStart(t *testing.T) {
	require.Long(t)
	t.Parallel()
	const emptier, missing = "missing data that the node had acknowledged", "entries are missing"
	tests := []struct {
		name    string
		storage string
		cut     bool     // the beginning of the logs, as a long run does
		gone    []string // what is removed
		want    string   // part of the fault, "" for sound
		noStart bool     // a start would wait for the others rather than refuse
	}{
		{name: "whole", storage: "segment"},
		{name: "whole with a cut log", storage: "segment", cut: true},
		{name: "no state, the log has all", storage: "segment", gone: []string{"state"}},
		{name: "no log", storage: "segment", gone: []string{"log-segments"}, want: emptier},
		{name: "no log in Pebble", storage: "pebble", gone: []string{"log-pebble"}, want: emptier},
		{name: "no logs of Bolt", storage: "bolt", gone: []string{"log-bolt"}, want: emptier},
		{name: "one log of Bolt is gone", storage: "bolt", gone: []string{"log-bolt/group-1.bolt"}, want: emptier},
		{name: "no state and a cut log", storage: "segment", cut: true, gone: []string{"state"}, want: missing},
		{name: "no state and no log", storage: "segment", gone: []string{"state", "log-segments"}, want: emptier},
		{
			name: "only the identity", storage: "segment", want: "no placement map and no replicas", noStart: true,
			gone: []string{"state", "log-segments", "map", "promises", "incarnation"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := valid(t)
			c.Storage.Log, c.Cluster.Groups, c.Cluster.Replicas = tt.storage, 1, 1
			if err := start(t, c).Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
			if tt.cut {
				cutLogs(t, c)
			}
			for _, name := range tt.gone {
				if err := os.RemoveAll(filepath.Join(c.DataDir, name)); err != nil {
					t.Fatal(err)
				}
			}
			report, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, "", "")
			if err != nil {
				t.Fatal(err)
			}
			if report.Groups == nil {
				t.Error("the groups are null in JSON, and no list")
			}
			faults := report.Fault
			for _, g := range report.Groups {
				faults += "\n" + g.Fault
			}
			if report.Sound != (tt.want == "") || !strings.Contains(faults, tt.want) {
				t.Errorf("check: sound %v, faults %q, want %q", report.Sound, faults, tt.want)
			}
			for _, name := range tt.gone {
				if _, err := os.Stat(filepath.Join(c.DataDir, name)); !errors.Is(err, fs.ErrNotExist) {
					t.Errorf("check made %s (%v)", name, err)
				}
			}
			if tt.noStart {
				return
			}
			if err := startError(t, c); (err == nil) != (tt.want == "") || err != nil && !strings.Contains(err.Error(), tt.want) {
				t.Errorf("start: %v, want %q", err, tt.want)
			}
		})
	}
}

// TestCheckTakesAKindOfLog that the operator says.
func TestCheckTakesAKindOfLog(t *testing.T) {
	t.Parallel()
	c := valid(t)
	c.Cluster.Groups, c.Cluster.Replicas = 1, 1
	if err := start(t, c).Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	if _, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, "paper", ""); err == nil ||
		!strings.Contains(err.Error(), `unknown Raft log storage engine "paper"`) {
		t.Errorf("an unknown one: %v", err)
	}
	for kind, sound := range map[string]bool{"segment": true, "pebble": false} {
		if r, err := datadir.Check(t.Context(), store.LocalDisk(), c.DataDir, kind, ""); err != nil || r.Sound != sound {
			t.Errorf("%s: %+v, %v", kind, r, err)
		}
	}
}

// cutLogs removes the first entry of every group's log. The state has more.
func cutLogs(t *testing.T, c Config) {
	t.Helper()
	dir, err := store.OpenDir(store.LocalDisk(), c.DataDir)
	if err != nil {
		t.Fatal(err)
	}
	stores, err := datadir.OpenStores(dir, datadir.Options{Kind: c.Storage.Log})
	if err != nil {
		t.Fatal(err)
	}
	logs := stores.Logs
	for _, g := range logs.Groups() {
		log, err := logs.Group(g)
		if err == nil {
			err = log.DeleteRange(1, 1)
		}
		if err != nil {
			t.Error(err)
		}
	}
	if err := errors.Join(stores.Close(), dir.Close()); err != nil {
		t.Fatal(err)
	}
}

// startError starts the node and gives what it cannot go on after.
func startError(t *testing.T, c Config) error {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	n, err := New(ctx, c, Options{}, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	defer func() {
		if err := n.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	select {
	case err := <-n.Failed():
		return err
	default:
		return nil // all groups have a leader by now
	}
}
