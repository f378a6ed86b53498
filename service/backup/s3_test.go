package backup

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

func TestRejectedFileDoesNotStopBackups(t *testing.T) {
	t.Parallel()
	server, notes := s3test.Start(t), ""
	const large = "a file that the bucket does not accept"
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		reject := r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, hexSum([]byte(large)))
		if reject {
			s3test.Reject(w, http.StatusBadRequest, "EntityTooLarge")
		}
		return reject
	})
	s := newScene(t, 1, server.Address("b"), Options{Note: func(text string) { notes += text }})
	s.full()
	s.share(large)
	s.share("another file")
	s.talk("a later message")
	s.increment()
	if pt, state := s.restore(newest); s.content(state) != s.content(s.State) || pt.Files.Missing != 1 || !strings.Contains(notes, "EntityTooLarge") {
		t.Errorf("the incremental backup has %+v with the notes %q, want all messages and one missing file", pt.Files, notes)
	}
	if got := s.full().Files; got.Files != 1 || got.Missing != 1 {
		t.Errorf("the full backup has %+v, want one file and one missing file", got)
	}
	s.wantIntact()
	if must(s.Verify(t.Context())).MissingFiles == 0 {
		t.Error("Verify does not report the missing file")
	}
	server.Intercept(nil)
	if got := s.full().Files; got.Files != 2 || got.Missing != 0 {
		t.Errorf("once the bucket accepts the file, a full backup has %+v", got)
	}
}

func TestFailingFileDoesNotDelayContinuousBackup(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	s := newScene(t, 1, server.Address("b"), Options{})
	s.follow(func(ctx context.Context, f *follower) {
		f.continuous = true
		server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
			fail := strings.Contains(r.URL.Path, filesDir)
			if fail {
				s3test.Reject(w, http.StatusInternalServerError, "InternalError")
			}
			return fail
		})
		s.share("a file")
		if _, err := f.catchUp(ctx); err == nil {
			t.Error("the failure was not reported")
		}
		if _, state := s.restore(newest); s.content(state) != s.content(s.State) {
			t.Error("the message was not backed up")
		}
		server.Intercept(nil)
		must(f.catchUp(ctx))
	})
	s.wantRestored(newest, s.content(s.State))
}

func TestPendingFileSurvivesRejectedCredentials(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	rejectWrites := func(prefix string, status int, code string) {
		server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
			reject := r.Method == http.MethodPut && strings.Contains(r.URL.Path, prefix)
			if reject {
				s3test.Reject(w, status, code)
			}
			return reject
		})
	}
	s := newScene(t, 1, server.Address("b"), Options{})
	s.follow(func(ctx context.Context, f *follower) {
		f.continuous = true
		s.share("a file")
		rejectWrites(filesDir, http.StatusInternalServerError, "InternalError")
		if _, err := f.catchUp(ctx); err == nil {
			t.Error("the failed upload was not reported")
		}
		rejectWrites("", http.StatusForbidden, "AccessDenied") // the cluster is idle, so the attachment is all that there is to write
		if _, err := f.catchUp(ctx); err == nil {
			t.Error("the round succeeded although the bucket rejects every write")
		}
		server.Intercept(nil)
		must(f.catchUp(ctx))
	})
	if got := s.wantRestored(newest, s.content(s.State)); len(got) != 2 {
		t.Errorf("restored the files %q, want the file and its preview", got)
	}
}

func TestUnavailableAttachmentsSuggestWithoutFiles(t *testing.T) {
	s := newScene(t, 1, t.TempDir(), Options{})
	s.share("a file")
	s.Fail(0, chat.E("read file", chat.Unavailable, "the S3 bucket that stores this file is unavailable", nil))
	_, err := s.Take(t.Context(), s.Cluster)
	wantError(t, err, chat.Unavailable, "--without-files")
}

// No kind of backup without attachments joins those that have some, because the next pruning could delete their only copies.
func TestWithoutFilesRefusesTheUsualDestination(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, bare := newScene(t, 1, dir, Options{}), open(t, dir, Options{WithoutFiles: true})
	s.share("a file")
	must(bare.Take(t.Context(), s.Cluster))
	s.full()
	_, errFull := bare.Take(t.Context(), s.Cluster)
	_, errIncrement := bare.Increment(t.Context(), s.Cluster, nil)
	for _, err := range []error{errFull, errIncrement, bare.Follow(t.Context(), s.Cluster, Schedule{Every: time.Second, Keep: time.Second})} {
		wantError(t, err, chat.Invalid, "separate destination")
	}
}

// incompleteListing omits objects from listings.
type incompleteListing struct {
	objects
	omits func(name string) bool
}

func (l incompleteListing) list(ctx context.Context, prefix string) ([]object, error) {
	all, err := l.objects.list(ctx, prefix)
	return slices.DeleteFunc(all, func(o object) bool { return l.omits(o.name) }), err
}

func (l incompleteListing) walk(ctx context.Context, prefix string, visit func(object) error) error {
	return l.objects.walk(ctx, prefix, func(o object) error {
		if l.omits(o.name) {
			return nil
		}
		return visit(o)
	})
}

func TestRestoreDoesNotTrustListings(t *testing.T) {
	t.Parallel()
	s := newScene(t, 1, s3test.Start(t).Address("b"), Options{})
	s.full()
	s.share("a file")
	manifest, all := s.full().dir()+manifestFile, s.objects
	s.objects = incompleteListing{all, func(name string) bool { return name == manifest || strings.HasPrefix(name, filesDir) }}
	if got := s.wantRestored(newest, s.content(s.State)); len(got) != 2 {
		t.Errorf("restored the files %q, want the file and its preview", got)
	}

	for range 2 {
		s.talk("in an incremental backup")
		s.increment()
	}
	first := must(s.List(t.Context())).Increments[0].name
	s.objects = incompleteListing{all, func(name string) bool { return name == first }}
	wantError(t, s.install(), chat.Corrupt, "are missing before")
}
