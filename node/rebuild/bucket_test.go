package rebuild

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/fsm/conv"
	"github.com/chatnode/chatnode/fsm/conv/rows"
	"github.com/chatnode/chatnode/fsm/fsmtest"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/service/backup"
	"github.com/chatnode/chatnode/service/files"
	"github.com/chatnode/chatnode/service/files/offload"
)

const largeBytes = 100_000

// media is a cluster with a backup and three attachments: a small one, a large one in the bucket, and a large one that has not moved yet.
type media struct {
	*tea
	s3                    *s3test.Server
	conv                  chat.ConvID
	small, moved, pending rows.File
}

func newMedia(t *testing.T) *media {
	t.Helper()
	m := &media{tea: newTea(t), s3: s3test.Start(t)}
	for m.conv = "media"; m.GroupOf(string(m.conv)) != m.GroupOf(""); { // where the fixture sends a command without a key
		m.conv += "x"
	}
	m.accept(fsmtest.Group(m.conv, "ann", newID(0)))
	m.small, m.moved, m.pending = m.attach(100), m.attach(largeBytes), m.attach(largeBytes+1)
	m.accept(conv.MoveFile{Key: m.moved.Key, Sum: m.moved.Sum, To: rows.InBucket})
	m.increment()
	return m
}

func contentOf(size int64) []byte { return bytes.Repeat([]byte("x"), int(size)) }

func (m *media) attach(size int64) rows.File {
	m.ids++
	a, post := m.Upload(newID(1000+m.ids), contentOf(size)), fsmtest.Send(m.conv, "ann", newID(m.ids), "")
	a.Preview = 0
	post.Attachments = []chat.Attachment{a}
	m.accept(post)
	return rows.File{Key: rows.FileOf(m.conv, &a), Size: size, Sum: sha256.Sum256(contentOf(size))}
}

func (m *media) opener(prefix string) func() (*offload.Store, error) {
	return func() (*offload.Store, error) {
		return offload.Open(m.s3.Address(prefix)+"&from=10KiB", s3test.Getenv, nil)
	}
}

// prepare stores objects under the prefix "p", and gives it an owner unless that is "".
func (m *media) prepare(owner string, stored ...rows.File) {
	bucket, err := m.opener("p")()
	check(m.t, err)
	defer bucket.Close()
	if owner != "" {
		check(m.t, bucket.Claim(m.t.Context(), owner))
	}
	for _, f := range stored {
		check(m.t, bucket.Put(m.t.Context(), f, bytes.NewReader(contentOf(f.Size))))
	}
}

func (m *media) restore(o Options) (Report, error) {
	point, err := m.place.Point(m.t.Context(), time.Time{})
	check(m.t, err)
	o.Node, o.Log = "r1", "segment"
	return Restore(m.t.Context(), point, nil, o)
}

// places says where the rows of a data directory locate the three attachments. It fails if the content is not there, or also on the node.
func (m *media) places(dataDir string) string {
	g := openGroups(m.t, filepath.Join(dataDir, "state"), 2)[m.GroupOf(string(m.conv))-1]
	objects := slices.Collect(maps.Values(m.s3.Objects(m.t)))
	var all []string
	for _, want := range []rows.File{m.small, m.moved, m.pending} {
		f, _, err := rows.ReadFile(view(m.t, g), uint32(g.ID()), want.Key)
		check(m.t, err)
		isContent := func(b []byte) bool { return bytes.Equal(b, contentOf(f.Size)) }
		local, _ := os.ReadFile(filepath.Join(dataDir, files.DefaultDir, files.CopyOf(&f).Name().Path())) // an error means that it is not there
		switch {
		case f.Where == rows.OnNodes && isContent(local):
			all = append(all, "node")
		case f.Where == rows.InBucket && local == nil && slices.ContainsFunc(objects, isContent):
			all = append(all, "bucket")
		default:
			all = append(all, "lost")
		}
	}
	return strings.Join(all, " ")
}

// A backup is restored with files.s3 naming a prefix in each possible state. No object that was there may change, and one that a cluster
// owns gets no new ones.
func TestRestoreIntoBucket(t *testing.T) {
	t.Parallel()
	rejectWrites := func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPut {
			s3test.Reject(w, http.StatusForbidden, "AccessDenied")
		}
		return r.Method == http.MethodPut
	}
	for name, tt := range map[string]struct {
		before func(*media)
		leave  bool
		want   string
		note   string
		grows  bool // the prefix may get objects
	}{
		"new":                    {before: func(*media) {}, want: "node bucket bucket", grows: true},
		"new, leave":             {before: func(*media) {}, leave: true, want: "node bucket bucket", grows: true},
		"owned":                  {before: func(m *media) { m.prepare("c-1", m.moved) }, want: "node node node", note: "belongs to cluster c-1"},
		"owned, leave":           {before: func(m *media) { m.prepare("c-1", m.moved, m.pending) }, leave: true, want: "node bucket node"},
		"owned and empty, leave": {before: func(m *media) { m.prepare("c-1") }, leave: true, want: "node node node", note: "lacks at least"},
		"released":               {before: func(m *media) { m.prepare("", m.moved) }, want: "node bucket bucket", grows: true},
		"other content": {before: func(m *media) {
			m.prepare("", rows.File{Key: m.moved.Key, Size: 100, Sum: m.small.Sum})
		}, want: "node node bucket", grows: true},
		"read-only credentials": {before: func(m *media) { m.s3.Intercept(rejectWrites) }, want: "node node node", note: "AccessDenied"},
		"unreachable":           {before: func(m *media) { m.s3.Fail(s3test.InternalError) }, want: "node node node", note: "cannot use files.s3"},
		"temporary errors": {before: func(m *media) {
			var failures atomic.Int32
			m.s3.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				fails := r.Method == http.MethodPut && r.ContentLength == largeBytes && failures.Add(1) <= 4
				if fails {
					s3test.Reject(w, http.StatusServiceUnavailable, "SlowDown")
				}
				return fails
			})
		}, want: "node bucket bucket", grows: true},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMedia(t)
			tt.before(m)
			before := m.s3.Objects(t)
			r, err := m.restore(Options{DataDir: t.TempDir(), OpenBucket: m.opener("p"), LeaveInBucket: tt.leave})
			check(t, err)
			if got := m.places(r.DataDir); got != tt.want || r.Files.Files+r.FilesInBucket != 3 {
				t.Errorf("the attachments are on %q and reported as %+v, want %q", got, r.FileReport, tt.want)
			}
			if notes := strings.Join(r.Notes, "\n"); !strings.Contains(notes, tt.note) || tt.note == "" && notes != "" {
				t.Errorf("the notes are %q, want %q", notes, tt.note)
			}
			after := m.s3.Objects(t)
			for key, content := range before {
				if !bytes.Equal(after[key], content) {
					t.Errorf("%s has changed", key)
				}
			}
			_, owned := after["p/"+offload.OwnerKey]
			claimed, grown := tt.grows && owned, !tt.grows && len(after) != len(before)
			if claimed || grown {
				t.Errorf("the bucket has %q", slices.Sorted(maps.Keys(after)))
			}
		})
	}
}

// A backup without attachments is restored with --leave-in-bucket, but the bucket is new, has lost its attachments, or cannot be asked.
func TestLeavingAttachmentsInALostBucket(t *testing.T) {
	m := newMedia(t)
	var err error
	m.place, err = backup.Open(t.TempDir(), backup.Options{WithoutFiles: true})
	check(t, err)
	defer m.place.Close()
	m.increment()
	o := Options{DataDir: t.TempDir(), OpenBucket: m.opener("p"), LeaveInBucket: true}
	if _, err := m.restore(o); err == nil || !strings.Contains(err.Error(), "names the old bucket") {
		t.Errorf("with a new bucket, the error is %v", err)
	}
	m.prepare("c-1")
	if r, err := m.restore(o); err != nil || r.FilesInBucket != 0 || r.Files.Missing != 3 {
		t.Errorf("got %+v, %v, want 3 missing attachments", r.FileReport, err)
	}
	m.s3.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		s3test.Reject(w, http.StatusForbidden, "InvalidAccessKeyId")
		return true
	})
	o.DataDir = t.TempDir()
	r, err := m.restore(o)
	if notes := strings.Join(r.Notes, "\n"); err != nil || !strings.Contains(notes, "InvalidAccessKeyId") || !strings.Contains(notes, "neither checked") {
		t.Errorf("with wrong credentials, got the notes %q and the error %v, want a warning", notes, err)
	}
}

// A restore into one directory fails, because the bucket rejects one of the attachments. It empties a prefix that it found empty, and no other.
func TestFailedRestoreCleansOnlyItsOwnPrefix(t *testing.T) {
	t.Parallel()
	for _, hadObjects := range []bool{false, true} {
		t.Run(fmt.Sprint(hadObjects), func(t *testing.T) {
			m := newMedia(t)
			if hadObjects {
				m.prepare("", m.small)
			}
			m.s3.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				tooLarge := r.ContentLength == m.pending.Size
				if tooLarge {
					s3test.Reject(w, http.StatusBadRequest, "EntityTooLarge")
				}
				return tooLarge
			})
			if _, err := m.restore(Options{DataDir: t.TempDir(), OpenBucket: m.opener("p")}); err == nil {
				t.Fatal("the restore has succeeded")
			}
			if left := len(m.s3.Objects(t)); left == 0 == hadObjects {
				t.Errorf("%d objects are left", left)
			}
		})
	}
}

// Three nodes restore into a new bucket, and the command is repeated after each of an operator's mistakes.
func TestResumedRestoreIntoBucket(t *testing.T) {
	m := newMedia(t)
	prefixes := map[string]string{"a:1": "p", "b:1": "p", "c:1": "typo"}
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir(), "b:1": t.TempDir(), "c:1": t.TempDir()}, capacity: 1 << 30}
	w.configure = func(addr string, o *Options) { o.OpenBucket, o.Headroom = m.opener(prefixes[addr]), &Headroom{} }
	attachments := func() uint64 {
		planned, _ := w.run(Spec{Dest: m.place.String(), DryRun: true})
		return planned.Outcome.Nodes[0].Needs.Attachments
	}
	if got := attachments(); got < 2*largeBytes {
		t.Errorf("with different settings, a node needs only %d bytes for attachments", got)
	}
	prefixes["c:1"] = "p"
	if got := attachments(); got >= largeBytes || len(m.s3.Objects(t)) > 0 {
		t.Errorf("a node needs %d bytes for attachments, and the dry runs have left %d objects", got, len(m.s3.Objects(t)))
	}

	spec := Spec{Dest: m.place.String()}
	w.wantCluster(spec)
	prefixes["c:1"] = "typo"
	w.wantFailure(spec, chat.Conflict, "differs between the nodes")
	prefixes["c:1"] = "p"

	spec.StartOver = true
	_, second := w.wantCluster(spec)
	bucket, err := m.opener("p")()
	check(t, err)
	defer bucket.Close()
	check(t, bucket.DiscardRestore(t.Context(), second))
	if left := len(m.s3.Objects(t)); left > 0 {
		t.Errorf("%d objects of the first attempt are left", left)
	}
	w.wantFailure(Spec{Dest: spec.Dest}, chat.Conflict, "something has deleted them")

	_, third := w.wantCluster(spec)
	m.prepare("c-1")
	w.wantFailure(Spec{Dest: spec.Dest}, chat.Conflict, "has taken over")
	check(t, bucket.DiscardRestore(t.Context(), third))
	for _, dir := range w.dirs {
		if got := m.places(dir); got != "node bucket bucket" {
			t.Errorf("a replica has the attachments on %q", got)
		}
	}
}

// A restore into a new bucket is canceled just before its end.
func TestCanceledRestoreEmptiesTheBucket(t *testing.T) {
	m := newMedia(t)
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir(), "b:1": t.TempDir()}, capacity: 1 << 30}
	w.configure = func(_ string, o *Options) { o.OpenBucket = m.opener("p") }
	if out, _ := w.wantCluster(Spec{Dest: m.place.String()}); out.FilesToBucket != 2 {
		t.Fatalf("%d attachments were restored into the bucket", out.FilesToBucket)
	}
	last, _ := w.run(Spec{Cancel: true})
	if left := len(m.s3.Objects(t)); last.Canceled == nil || left > 0 {
		t.Errorf("the failure is %+v, and %d objects are left", last.Failure, left)
	}
}

// The old cluster returns and claims the prefix while a canceled restore is listing it.
func TestDiscardingStopsWhenTheOldClusterReturns(t *testing.T) {
	m := newMedia(t)
	w := &waiting{t: t, dirs: map[string]string{"a:1": t.TempDir()}, capacity: 1 << 30}
	w.configure = func(_ string, o *Options) { o.OpenBucket = m.opener("p") }
	_, cluster := w.wantCluster(Spec{Dest: m.place.String()})
	before := m.s3.Objects(t)
	bucket, err := m.opener("p")()
	check(t, err)
	defer bucket.Close()

	var returned atomic.Bool
	m.s3.Intercept(func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Query().Has("list-type") && returned.CompareAndSwap(false, true) {
			if err := bucket.Claim(t.Context(), "c-1"); err != nil {
				t.Error(err)
			}
		}
		return false
	})
	check(t, bucket.DiscardRestore(t.Context(), cluster))
	after := m.s3.Objects(t)
	for key := range before {
		if _, kept := after[key]; !kept && key != "p/chatnode-restore" {
			t.Errorf("%s was deleted from a prefix that the old cluster owns", key)
		}
	}
	if !returned.Load() {
		t.Error("the prefix was not listed")
	}
}
