// Package s3test runs an in-memory S3 server for tests. It adds request validation and fault injection to gofakes3. Statuses and
// error codes follow "Error responses" in the Amazon S3 API Reference.
package s3test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// The server's bucket and the credentials that it accepts.
const (
	Bucket = "media"
	KeyID  = "test-key"
	Secret = "test-secret"
)

const putBytesMax = 5 << 30

// Fault is a failure that the server can simulate.
type Fault int32

// The supported faults.
const (
	Healthy       Fault = iota
	InternalError       // respond with status 500
	SlowDown            // respond with status 503
	Hang                // accept the request and never respond
	HangInBody          // send half of the response body and then stall
)

// Server is a running S3 server on loopback.
type Server struct {
	URL     string
	objects *s3mem.Backend
	s3      http.Handler
	fault   atomic.Int32
	failed  atomic.Int64
	ended   chan struct{}
}

// Start runs a server until the test ends.
func Start(tb testing.TB) *Server {
	tb.Helper()
	s := &Server{objects: s3mem.New(), ended: make(chan struct{})}
	if err := s.objects.CreateBucket(Bucket); err != nil {
		tb.Fatal(err)
	}
	s.s3 = gofakes3.New(s.objects).Server()
	server := httptest.NewServer(http.HandlerFunc(s.serve))
	tb.Cleanup(func() {
		close(s.ended)
		server.Close()
	})
	s.URL = server.URL
	return s
}

// Address returns the S3 URL of a prefix in the server's bucket.
func (s *Server) Address(prefix string) string {
	return "s3://" + Bucket + "/" + prefix + "?region=us-east-1&endpoint=" + s.URL
}

// Getenv is a replacement for os.Getenv that provides the server's credentials.
func Getenv(name string) string {
	return map[string]string{"AWS_ACCESS_KEY_ID": KeyID, "AWS_SECRET_ACCESS_KEY": Secret}[name]
}

// Fail applies a fault to all subsequent requests.
func (s *Server) Fail(f Fault) { s.fault.Store(int32(f)) }

// Failed returns the number of requests that a fault was applied to.
func (s *Server) Failed() int64 { return s.failed.Load() }

// Objects returns the contents of all objects, by key.
func (s *Server) Objects(tb testing.TB) map[string][]byte {
	tb.Helper()
	list, err := s.objects.ListBucket(Bucket, nil, gofakes3.ListBucketPage{})
	if err != nil {
		tb.Fatal(err)
	}
	all := make(map[string][]byte)
	for _, item := range list.Contents {
		o, err := s.objects.GetObject(Bucket, item.Key, nil)
		if err != nil {
			continue // deleted since the listing
		}
		if all[item.Key], err = io.ReadAll(o.Contents); err != nil {
			tb.Fatal(err)
		}
	}
	return all
}

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength > putBytesMax {
		refuse(w, http.StatusBadRequest, "EntityTooLarge")
		return
	}
	body, err := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	sum, signed := sha256.Sum256(body), r.Header.Get("X-Amz-Content-Sha256")
	switch fault := Fault(s.fault.Load()); {
	case fault != Healthy:
		s.failed.Add(1)
		s.fail(w, r, fault)
	case err != nil:
		refuse(w, http.StatusBadRequest, "IncompleteBody")
	case !strings.Contains(r.Header.Get("Authorization"), "Credential="+KeyID+"/"):
		refuse(w, http.StatusForbidden, "InvalidAccessKeyId")
	case len(signed) == 2*sha256.Size && signed != hex.EncodeToString(sum[:]):
		refuse(w, http.StatusBadRequest, "XAmzContentSHA256Mismatch")
	default:
		s.s3.ServeHTTP(w, r)
	}
}

func (s *Server) fail(w http.ResponseWriter, r *http.Request, fault Fault) {
	switch fault {
	case InternalError:
		refuse(w, http.StatusInternalServerError, "InternalError")
		return
	case SlowDown:
		refuse(w, http.StatusServiceUnavailable, "SlowDown")
		return
	case HangInBody:
		whole := httptest.NewRecorder()
		s.s3.ServeHTTP(whole, r)
		maps.Copy(w.Header(), whole.Header())
		w.WriteHeader(whole.Code)
		_, _ = w.Write(whole.Body.Next(whole.Body.Len() / 2))
		_ = http.NewResponseController(w).Flush()
	case Healthy, Hang:
	}
	select {
	case <-r.Context().Done():
	case <-s.ended:
	}
}

func refuse(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	fmt.Fprintf(w, `<?xml version="1.0" encoding="UTF-8"?><Error><Code>%s</Code><Message>%s</Message></Error>`, code, http.StatusText(status))
}
