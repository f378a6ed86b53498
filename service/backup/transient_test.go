package backup

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

// A bucket fails every request for 45 seconds. With the default delays, a request outlasts that, and ends before a node closes its stream.
func TestRequestsOutlastThrottling(t *testing.T) {
	p := must(Open(s3test.Start(t).Address("b"), Options{Getenv: s3test.Getenv}))
	defer p.Close()
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		err := p.objects.(*s3Backend).retry(t.Context(), func() error {
			if time.Since(began) < 45*time.Second {
				return errors.New("SlowDown")
			}
			return nil
		})
		if took := time.Since(began); err != nil || took >= time.Minute {
			t.Errorf("after %v of virtual time: %v", took, err)
		}
	})
}

// A download breaks off, and another backup stores the object again before it resumes.
func TestReplacedObjectIsNotCorrupt(t *testing.T) {
	t.Parallel()
	server := s3test.Start(t)
	server.Store(t, "b/o", []byte("first"))
	var replaced atomic.Bool
	server.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		if replaced.Swap(true) {
			return false
		}
		server.Store(t, "b/o", []byte("other"))
		w.Header().Set("ETag", `"1"`)
		w.Header().Set("Content-Length", "5")
		_, _ = io.Copy(w, strings.NewReader("fi"))
		return true
	})
	_, err := open(t, server.Address("b"), Options{}).get(t.Context(), "o", 0, 5)
	wantError(t, err, chat.Unavailable, "was replaced while it was being read")
}

// Two processes keep creating and removing objects in one directory, which each removes when it is empty.
func TestProcessesShareADirectory(t *testing.T) {
	t.Parallel()
	dest := t.TempDir()
	var running sync.WaitGroup
	defer running.Wait()
	for _, name := range []string{leasesDir + "a", leasesDir + "b"} {
		p := open(t, dest, Options{})
		running.Go(func() {
			for range 300 {
				d, err := p.objects.create(name)
				if err != nil {
					t.Error(err)
					return
				}
				d.discard()
			}
		})
	}
}
