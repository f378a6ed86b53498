//go:build unix

package reload

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestPipesAreNotReadAgain(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(file, 0o600); err != nil {
		t.Fatal(err)
	}
	regular := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(regular, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		files []string
		want  bool
	}{{[]string{regular}, true}, {[]string{regular, file}, false}, {[]string{file + "none"}, true}} {
		if got := rereadable(tt.files); got != tt.want {
			t.Errorf("rereadable(%v) = %v, want %v", tt.files, got, tt.want)
		}
	}
}

func TestHungFileBlocksNeitherOtherSettingsNorShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(file, []byte("new"), 0o600); err != nil {
			t.Fatal(err)
		}
		var log strings.Builder
		var applied string
		w := NewWatcher(slog.New(slog.NewTextHandler(&log, nil)))
		for _, name := range []string{"hung", "sound"} {
			w.Watch(name, []string{file}, nil, func([][]byte) error { applied += name; return nil })
		}
		go w.sources[0].reads.Do(t.Context(), func() ([][]byte, error) { <-t.Context().Done(); return nil, nil })
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		begin := time.Now()
		w.Run(ctx)
		if took := time.Since(begin); took != time.Minute || applied != "sound" || strings.Count(log.String(), errReadHangs.Error()) != 1 {
			t.Errorf("stopped after %v, applied %q, and logged:\n%s", took, applied, &log)
		}
	})
}
