package backup

import (
	"encoding/xml"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

// lockedBucket adds the default retention of Object Lock to an S3 server.
type lockedBucket struct {
	denied string // the method of the requests for a retention that the credentials do not allow

	mu    sync.Mutex
	now   time.Time
	until map[string]time.Time // by path
}

func (b *lockedBucket) intercept(w http.ResponseWriter, r *http.Request) (responded bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var set struct {
		Mode            string
		RetainUntilDate time.Time
	}
	switch retention := r.URL.Query().Has("retention"); {
	case retention && (r.Method == b.denied || xml.NewDecoder(r.Body).Decode(&set) != nil || set.Mode != "COMPLIANCE"):
		s3test.Reject(w, http.StatusForbidden, "AccessDenied")
		return true
	case retention:
		b.until[r.URL.Path] = set.RetainUntilDate
		return true
	case r.Method == http.MethodPut:
		b.until[r.URL.Path] = b.now.AddDate(0, 0, 30)
	case r.Method == http.MethodHead && b.denied == http.MethodGet:
		w.Header().Set("X-Amz-Version-Id", "1") // Object Lock requires versioning
	case r.Method == http.MethodHead:
		w.Header().Set("X-Amz-Object-Lock-Mode", "COMPLIANCE")
		w.Header().Set("X-Amz-Object-Lock-Retain-Until-Date", b.until[r.URL.Path].Format(time.RFC3339))
	}
	return false
}

func TestSharedTablesStayLocked(t *testing.T) {
	t.Parallel()
	for denied, wantNote := range map[string]string{"": "", http.MethodPut: "storing the shared tables again", http.MethodGet: "may end before"} {
		t.Run("denied: "+denied, func(t *testing.T) {
			server, notes := s3test.Start(t), ""
			bucket := &lockedBucket{denied: denied, now: time.Now().Truncate(time.Second), until: map[string]time.Time{}}
			server.Intercept(bucket.intercept)
			s := newScene(t, 1, server.Address("b"), Options{Note: func(text string) { notes += text }})
			s.full()
			bucket.mu.Lock()
			bucket.now = bucket.now.AddDate(0, 0, 1)
			bucket.mu.Unlock()
			f := s.full()
			s.wantIntact()
			if !strings.Contains(notes, wantNote) || wantNote == "" && notes != "" {
				t.Errorf("the notes are %q, want %q", notes, wantNote)
			}
			bucket.mu.Lock()
			defer bucket.mu.Unlock()
			for _, table := range f.tables() {
				got, want := bucket.until["/media/b/"+table.name], bucket.until["/media/b/"+f.dir()+manifestFile]
				if denied != http.MethodGet && (want.IsZero() || got.Before(want)) {
					t.Errorf("a table is locked until %v, but its backup until %v", got, want)
				}
			}
		})
	}
}

// A continuous backup runs for longer than the retention period of its bucket, and takes a full backup every ten days.
func TestEverythingThatBackupsNeedStaysLocked(t *testing.T) {
	t.Parallel()
	eachLayout(t, func(t *testing.T, layout Layout) {
		server := s3test.Start(t)
		bucket := &lockedBucket{now: time.Now().Truncate(time.Second), until: map[string]time.Time{}}
		server.Intercept(bucket.intercept)
		s := newScene(t, 1, server.Address("b"), Options{Layout: layout})
		s.share("a file")
		base := s.full()
		for round := range 4 {
			s.share(fmt.Sprint("the file of round ", round))
			s.CutLog(1)
			s.increment()
			bucket.mu.Lock()
			bucket.now = bucket.now.AddDate(0, 0, 10)
			bucket.mu.Unlock()
			next := s.full()

			list := func(prefix string) []object { return must(s.objects.list(t.Context(), prefix)) }
			snapshot := must(s.readHeader(t.Context(), must(s.List(t.Context())).config, must(s.List(t.Context())).Increments[round])).Groups[0].Snapshot
			needed := slices.Concat(list(filesDir), list(base.dir()), base.tables(), next.tables(), list(logDir)[round:], list(snapshot.dir()))
			bucket.mu.Lock()
			want := bucket.until["/media/b/"+next.dir()+manifestFile]
			for _, o := range append(needed, object{name: configFile}) {
				if got := bucket.until["/media/b/"+o.name]; got.Before(want) {
					t.Errorf("in round %d, %s is locked until %v, but the backup until %v", round, o.name, got, want)
				}
			}
			bucket.mu.Unlock()
			base = next
		}
	})
}

// Daily backups extend the retention of an old attachment in each prefix.
func TestRetentionOfAttachmentsIsExtendedInSteps(t *testing.T) {
	t.Parallel()
	const days, stepDays = 90, 30
	began, total := time.Now(), 0
	lockOn := func(d int) *FileLock {
		return &FileLock{Listed: began.AddDate(0, 0, d), Until: began.AddDate(0, 0, d+31), StepDays: stepDays}
	}
	for d := 1; d <= days; d++ {
		previous, lock, extended := lockOn(d-1), lockOn(d), 0
		for prefix := range 256 {
			o := object{name: fmt.Sprintf("%s%02x/name", filesDir, prefix), modified: began.Add(-time.Hour)}
			if extra := lock.untilOf(o.name).Sub(lock.Until); extra < 0 || extra > stepDays*day {
				t.Fatalf("%s is locked for %v longer than needed", o.name, extra)
			}
			if !previous.covers(o, lock.Until) {
				extended++
			}
			o.modified = previous.Listed
			if previous.covers(o, lock.Until) {
				t.Fatal("an attachment that was stored again counts as locked")
			}
		}
		total += extended
		if extended > 256/stepDays+2 {
			t.Errorf("on day %d, %d prefixes are extended", d, extended)
		}
	}
	if want := 256 * days / stepDays; total < want-2 || total > want+2 {
		t.Errorf("%d extensions in all, want about %d", total, want)
	}
}

// In a bucket with Object Lock, the increments before and after the previous full backup may not be read.
func TestUnreadableIncrementDoesNotFailLockedBackups(t *testing.T) {
	t.Parallel()
	server, notes := s3test.Start(t), ""
	bucket := &lockedBucket{now: time.Now(), until: map[string]time.Time{}}
	s := newScene(t, 1, server.Address("b"), Options{Note: func(text string) { notes += text }})
	for range 2 {
		s.full()
		s.talk("hello")
		s.increment()
	}
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet && strings.Contains(r.URL.Path, logDir) {
			s3test.Reject(w, http.StatusForbidden, "AccessDenied")
			return true
		}
		return bucket.intercept(w, r)
	})
	s.full()
	if !strings.Contains(notes, "cannot extend the Object Lock") {
		t.Errorf("the notes are %q", notes)
	}
}
