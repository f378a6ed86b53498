// Package s3test runs an in-memory S3 server for tests. It adds request validation and fault injection to gofakes3. Like a bucket with
// Object Lock, it requires a checksum for every upload. Statuses and error codes follow "Error responses" in the Amazon S3 API Reference.
package s3test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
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

// Limits of Amazon S3. gofakes3 itself enforces the limits of 10,000 parts, 1,024 bytes per key and 1,000 keys per page.
const (
	requestBytesMax = 5 << 30
	partBytesMin    = 5 << 20 // for every part of a multipart upload except the last
)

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

	intercept atomic.Pointer[Interceptor]
	partBytes sync.Map // size of each uploaded part, by partID
	archived  sync.Map // archival, by key
}

type partID struct{ upload, number string }

// Interceptor sees each valid request before the server does. It returns true if it has responded. It may also modify the request.
type Interceptor func(w http.ResponseWriter, r *http.Request) (responded bool)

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

// Intercept makes the server behave like a provider that differs from Amazon S3. A nil interceptor restores the normal behavior.
func (s *Server) Intercept(i Interceptor) { s.intercept.Store(&i) }

// Failed returns the number of requests that a fault was applied to.
func (s *Server) Failed() int64 { return s.failed.Load() }

// Store writes an object without a request.
func (s *Server) Store(tb testing.TB, key string, content []byte) {
	tb.Helper()
	if _, err := s.objects.PutObject(Bucket, key, map[string]string{}, bytes.NewReader(content), int64(len(content)), nil); err != nil {
		tb.Fatal(err)
	}
}

// Remove deletes an object without a request.
func (s *Server) Remove(tb testing.TB, key string) {
	tb.Helper()
	if _, err := s.objects.DeleteObject(Bucket, key); err != nil {
		tb.Fatal(err)
	}
}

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
	if r.ContentLength > requestBytesMax {
		Reject(w, http.StatusBadRequest, "EntityTooLarge")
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
		Reject(w, http.StatusBadRequest, "IncompleteBody")
	case !strings.Contains(r.Header.Get("Authorization"), "Credential="+KeyID+"/"):
		Reject(w, http.StatusForbidden, "InvalidAccessKeyId")
	case len(signed) == 2*sha256.Size && signed != hex.EncodeToString(sum[:]):
		Reject(w, http.StatusBadRequest, "XAmzContentSHA256Mismatch")
	case r.Method == http.MethodPut && r.Header.Get("Content-MD5") == "" && r.Header.Get("X-Amz-Sdk-Checksum-Algorithm") == "":
		Reject(w, http.StatusBadRequest, "InvalidRequest")
	case s.hasSmallPart(r, body):
		Reject(w, http.StatusBadRequest, "EntityTooSmall")
	default:
		if i := s.intercept.Load(); i == nil || *i == nil || !(*i)(w, r) {
			s.Serve(w, r)
		}
	}
}

// hasSmallPart records the size of each uploaded part, and reports whether r completes an upload with a part that is too small.
func (s *Server) hasSmallPart(r *http.Request, body []byte) bool {
	query := r.URL.Query()
	if r.Method == http.MethodPut && query.Has("uploadId") {
		s.partBytes.Store(partID{query.Get("uploadId"), query.Get("partNumber")}, len(body))
	}
	var completion struct {
		Numbers []string `xml:"Part>PartNumber"`
	}
	if r.Method != http.MethodPost || xml.Unmarshal(body, &completion) != nil || len(completion.Numbers) == 0 {
		return false
	}
	return slices.ContainsFunc(completion.Numbers[:len(completion.Numbers)-1], func(number string) bool {
		size, ok := s.partBytes.Load(partID{query.Get("uploadId"), number})
		return ok && size.(int) < partBytesMin
	})
}

func (s *Server) fail(w http.ResponseWriter, r *http.Request, fault Fault) {
	switch fault {
	case InternalError:
		Reject(w, http.StatusInternalServerError, "InternalError")
		return
	case SlowDown:
		Reject(w, http.StatusServiceUnavailable, "SlowDown")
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

// Reject responds with an S3 error.
func Reject(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/xml")
	w.WriteHeader(status)
	fmt.Fprintf(w, `<?xml version="1.0" encoding="UTF-8"?><Error><Code>%s</Code><Message>%s</Message></Error>`, code, http.StatusText(status))
}
