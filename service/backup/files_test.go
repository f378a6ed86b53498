package backup

import (
	"context"
	"crypto/sha256"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

// downloads calls a function before each download of an attachment.
type downloads struct {
	Source
	before func()
}

func (d downloads) CopyFile(ctx context.Context, f rows.File, preview bool, to io.Writer) error {
	d.before()
	return d.Source.CopyFile(ctx, f, preview, to)
}

// downloadsOfFull takes a full backup, and counts the attachments and previews that it downloads.
func (s *scene) downloadsOfFull() (*Full, int64) {
	var count atomic.Int64
	full := must(s.Take(s.t.Context(), downloads{s.Cluster, func() { count.Add(1) }}))
	return full, count.Load()
}

// Two Raft groups share half of their attachments, and there are many more than fit into memory.
func TestManyAttachmentsAreCopiedOnce(t *testing.T) {
	t.Parallel()
	for kind, dest := range map[string]string{"directory": t.TempDir(), "tar": filepath.Join(t.TempDir(), "b.tar"), "S3": s3test.Start(t).Address("b")} {
		s := newScene(t, 2, dest, Options{batchFiles: 8, streams: 1})
		s.AddFiles(t, 1, 0, 60)
		s.AddFiles(t, 2, 30, 60)
		for _, want := range []int64{90, 0} {
			full, got := s.downloadsOfFull()
			var names []string
			must(0, s.eachName(t.Context(), full.dir(), full.Names, func(name string) error {
				names = append(names, name)
				return nil
			}))
			listsEachOnce := len(names) == 90 && slices.IsSorted(names)
			if got != want || full.Files.Files != 120 || !listsEachOnce {
				t.Errorf("%s: downloaded %d attachments, want %d; the backup has %+v and %d names", kind, got, want, full.Files, len(names))
			}
			s.reopen(Options{batchFiles: 8})
		}
		if kind != "tar" && must(s.Prune(t.Context(), time.Millisecond)).Files > 0 {
			t.Errorf("%s: pruning removed attachments", kind)
		}
		if got := s.wantIntact().Files; got != 90 {
			t.Errorf("%s: verified %d attachments, want 90", kind, got)
		}
	}
}

// The object of an attachment becomes unusable between two full backups.
func TestUnusableAttachmentIsStoredAgain(t *testing.T) {
	t.Parallel()
	resize := func(by int) func(*scene, *s3test.Server, object) {
		return func(s *scene, _ *s3test.Server, o object) {
			content := append(must(s.get(t.Context(), o.name, 0, o.size)), 0)
			must(0, s.put(t.Context(), o.name, content[:int(o.size)+by]))
		}
	}
	for name, spoil := range map[string]func(*scene, *s3test.Server, object){
		"truncated": resize(-1),
		"extended":  resize(+1),
		"archived":  func(_ *scene, server *s3test.Server, o object) { server.Archive("b/"+o.name, s3test.Glacier) },
		"marked": func(s *scene, _ *s3test.Server, o object) {
			must(0, s.put(t.Context(), o.name, make([]byte, o.size)))
			s.markDamaged(t.Context(), o.name)
		},
	} {
		for _, encrypted := range []bool{false, true} {
			server, warnings := s3test.Start(t), 0
			o := Options{Note: func(text string) { warnings += strings.Count(text, "the bucket has archived attachments") }}
			if encrypted {
				writing, reading := withKeys()
				o.Recipients, o.Identities = writing.Recipients, reading.Identities
			}
			s := newScene(t, 1, server.Address("b"), o)
			s.share(strings.Repeat("x", 2*ageChunkBytes)) // its preview ends just after a chunk
			s.full()
			for _, o := range must(s.objects.list(t.Context(), filesDir)) {
				spoil(s, server, o)
			}
			for _, want := range []int64{2, 0} {
				if _, got := s.downloadsOfFull(); got != want {
					t.Errorf("%s, encrypted=%v: a backup downloaded %d objects, want %d", name, encrypted, got, want)
				}
			}
			s.wantIntact()
			if markers := must(s.objects.list(t.Context(), damagedDir)); len(markers) > 0 || (warnings == 1) != (name == "archived") {
				t.Errorf("%s, encrypted=%v: got the markers %v and %d warnings", name, encrypted, markers, warnings)
			}
		}
	}
}

// The bucket archives an attachment, and the cluster then loses it.
func TestArchivedCopyOfALostAttachmentIsKept(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	s := newScene(t, 1, server.Address("b"), Options{})
	s.share("a file")
	s.full()
	name := salt(nil).idOfSum(new(sha256.Sum256([]byte("a file")))[:]).name()
	server.Archive("b/"+name, s3test.Glacier)
	s.Fail(0, chat.E("read file", chat.Expired, "no replica has a copy of this file", nil))
	full, referenced := s.full(), false
	must(0, s.eachName(t.Context(), full.dir(), full.Names, func(listed string) error {
		referenced = referenced || listed == name
		return nil
	}))
	if !referenced {
		t.Error("the backup does not reference the last copy, so pruning would remove it")
	}
}
