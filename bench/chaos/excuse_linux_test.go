package chaos

import (
	"io"
	"log/slog"
	"path/filepath"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/check"
	"github.com/chatnode/chatnode/internal/testkit/fault/faultfs"
	"github.com/chatnode/chatnode/internal/testkit/launch"
)

// TestNoExcuseWithoutAFault: a fault of the file system is set and waits for its
// moment. A process that ended before that did so by itself.
func TestNoExcuseWithoutAFault(t *testing.T) {
	cfg := DefaultConfig()
	cfg.Binary, cfg.Logger = "no/such/binary", slog.New(slog.DiscardHandler)
	for _, acted := range []bool{false, true} {
		c := &cluster{cfg: cfg}
		n := &node{id: "n1", c: c, files: &faultfs.FS{}, log: filepath.Join(t.TempDir(), "log")}
		x := &env{nemesis: newNemesis(cfg, c, check.NewRecorder(io.Discard), func() int64 { return 1 }), ctx: t.Context()}
		p := &launch.Process{Name: "n1", Path: "/bin/sh", Args: []string{"-c", "echo a bug"}, Log: n.log}
		if err := p.Start(); err != nil {
			t.Fatal(err)
		}
		n.proc = p
		n.mayEnd("an fsync fails")
		rule := &faultfs.Rule{Op: faultfs.Fsync, Glob: "*", Skip: 5}
		if acted {
			rule.Skip = -1
		}
		n.files.Set(rule)
		<-p.Done()
		if err := x.relieve(n, rule); err == nil {
			t.Error("a binary that is not there was started")
		}
		if how, ended := n.crashed(); ended == acted {
			t.Errorf("the rule acted: %v; ended by itself: %v (%s)", acted, ended, how)
		}
	}
}
