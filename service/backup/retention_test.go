package backup

import (
	"encoding/xml"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/s3/s3test"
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
	case r.Method == http.MethodHead && b.denied != http.MethodGet:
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
