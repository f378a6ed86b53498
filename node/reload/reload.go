// Package reload watches files that are replaced while the process runs, such as certificates and secrets, and applies their new contents.
package reload

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"time"

	"github.com/chatnode/chatnode/internal/fs/textfile"
	"github.com/chatnode/chatnode/internal/net/stall"
	"github.com/chatnode/chatnode/internal/wake"
)

// pollInterval is the time between two checks. A change is applied only when two checks have seen it, so that an operator has time to
// replace both a certificate and its key.
const pollInterval = time.Second

// readTimeout keeps a file on a hung network file system from blocking the other settings.
const readTimeout = 5 * time.Second

var (
	errReadHangs = errors.New("the file system is not responding")
	errPipe      = errors.New("a pipe cannot be read again")
)

// Watcher reloads the files of settings. Add all settings before calling [Watcher.Run].
type Watcher struct {
	log       *slog.Logger
	sources   []*source
	requested wake.Signal
}

// source is a setting whose value is read from files.
type source struct {
	setting string
	files   []string
	apply   func(contents [][]byte) error
	reads   stall.Caller[[][]byte]

	used     fingerprint // the contents that are in use
	seen     fingerprint // the contents at the previous check
	reported fingerprint // the contents whose rejection was last logged
}

// fingerprint identifies the contents of a setting's files, or the error that prevented reading them.
type fingerprint [sha256.Size]byte

func fingerprintOf(contents ...[]byte) fingerprint {
	h := sha256.New()
	for _, b := range contents {
		h.Write(binary.LittleEndian.AppendUint64(nil, uint64(len(b)))) // a hash never fails
		h.Write(b)
	}
	return fingerprint(h.Sum(nil))
}

// NewWatcher returns a Watcher without settings.
func NewWatcher(log *slog.Logger) *Watcher { return &Watcher{log: log, requested: wake.New()} }

// Load reads the files of a setting, passes their contents to apply, and watches them. If apply returns an error, it must leave the
// previous contents in use.
func (w *Watcher) Load(setting string, files []string, apply func(contents [][]byte) error) error {
	contents, err := ReadFiles(files)
	if err != nil {
		return fmt.Errorf("%s: %w", setting, err)
	}
	w.Watch(setting, files, contents, apply)
	return apply(contents)
}

// Watch is like [Watcher.Load] for files whose contents the caller has already read and applied.
func (w *Watcher) Watch(setting string, files []string, contents [][]byte, apply func(contents [][]byte) error) {
	if len(files) > 0 {
		w.sources = append(w.sources, &source{setting: setting, files: files, apply: apply, reads: stall.NewCaller[[][]byte](), used: fingerprintOf(contents...)})
	}
}

// Request makes [Watcher.Run] reload the files immediately. It does not block.
func (w *Watcher) Request() { w.requested.Notify() }

// Run checks the files periodically and on request, until ctx is canceled.
func (w *Watcher) Run(ctx context.Context) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	if len(w.sources) == 0 {
		tick.Stop()
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.requested:
			w.log.Info("reloading certificates and secrets on request", "settings", len(w.sources))
			w.Check(ctx, true)
		case <-tick.C:
			w.Check(ctx, false)
		}
	}
}

// Check applies the files that have changed. If requested is true, Check does not wait for a second check to confirm a change, and it
// logs errors that it has logged before. It must not be called concurrently.
func (w *Watcher) Check(ctx context.Context, requested bool) {
	for _, s := range w.sources {
		s.check(ctx, w.log, requested)
	}
}

func (s *source) reread(ctx context.Context) ([][]byte, error) {
	ctx, watchdog := stall.Watch(ctx, readTimeout, errReadHangs)
	defer watchdog.Stop()
	return s.reads.Do(ctx, func() ([][]byte, error) {
		if !rereadable(s.files) {
			return nil, errPipe
		}
		return ReadFiles(s.files)
	})
}

func (s *source) check(ctx context.Context, log *slog.Logger, requested bool) {
	contents, err := s.reread(ctx)
	if ctx.Err() != nil || errors.Is(err, errPipe) {
		return
	}
	found := fingerprintOf(contents...)
	if err != nil {
		found = fingerprintOf([]byte(err.Error()))
	}
	stable := found == s.seen
	s.seen = found
	if found == s.used {
		s.reported = fingerprint{}
		return
	}
	if !stable && !requested {
		return
	}
	if err == nil {
		err = s.apply(contents)
	}
	switch {
	case err == nil:
		s.used = found
		log.Info("reloaded a setting; the changed files are in use", "setting", s.setting, "files", s.files)
	case requested || found != s.reported:
		s.reported = found
		log.Warn("failed to reload changed files; the previous contents stay in use", "setting", s.setting, "files", s.files, "err", err)
	}
}

// ReadFiles returns the contents of the files.
func ReadFiles(files []string) ([][]byte, error) {
	contents := make([][]byte, len(files))
	for i, file := range files {
		var err error
		if contents[i], err = textfile.ReadFile(file); err != nil {
			return nil, err
		}
	}
	return contents, nil
}

// rereadable reports whether the files can be read more than once. A pipe, such as a shell creates for <(COMMAND), cannot.
func rereadable(files []string) bool {
	return !slices.ContainsFunc(files, func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && !info.Mode().IsRegular()
	})
}
