package s3_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

type s3Error struct {
	status int
	code   string
}

var temporaryErrors = []s3Error{
	{200, "InternalError"}, {200, "SlowDown"}, {307, "TemporaryRedirect"},
	{400, "RequestTimeout"}, {400, "BadDigest"}, {400, "IncompleteBody"}, {400, "XAmzContentSHA256Mismatch"},
	{400, "KMS.ThrottlingException"}, {400, "ThrottlingException"}, {400, "ExpiredToken"}, {400, "TokenRefreshRequired"},
	{403, "RequestTimeTooSkewed"}, {408, "RequestTimeout"}, {409, "OperationAborted"}, {409, "ConditionalRequestConflict"},
	{429, "TooManyRequests"}, {500, "InternalError"}, {502, ""}, {503, "SlowDown"}, {503, "ServiceUnavailable"}, {504, ""},
}

// openRenewable opens a bucket whose credentials come from a file, and can therefore be renewed.
func openRenewable(t *testing.T, server *s3test.Server) *s3.Bucket {
	t.Helper()
	file := filepath.Join(t.TempDir(), "keys")
	text := "[default]\naws_access_key_id = " + s3test.KeyID + "\naws_secret_access_key = " + s3test.Secret + "\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return open(t, server.Address("p")+"&credentials="+file, s3test.Getenv, 0)
}

// failOnce makes the server answer the first matching request with the function `answer`.
func failOnce(server *s3test.Server, matches func(*http.Request) bool, answer http.HandlerFunc) (reached *atomic.Bool) {
	reached = new(atomic.Bool)
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		fail := matches(r) && !reached.Swap(true)
		if fail {
			answer(w, r)
		}
		return fail
	})
	return reached
}

// untilFinal repeats a call once unless its error is final, as the users of a bucket do.
func untilFinal(call func() error) error {
	if err := call(); err == nil || errors.Is(err, s3.ErrRejected) {
		return err
	}
	return call()
}

// Each operation meets each temporary error once. It must take effect at the latest when it is repeated.
func TestTemporaryErrorsPass(t *testing.T) {
	t.Parallel()
	operations := map[string]func(context.Context, *s3.Bucket) (string, error){
		"put": func(ctx context.Context, b *s3.Bucket) (string, error) {
			if err := put(ctx, b, "cup", "tea"); err != nil {
				return "", err
			}
			return get(ctx, b, "cup", 0, 3)
		},
		"get": func(ctx context.Context, b *s3.Bucket) (string, error) { return get(ctx, b, "tea", 0, 3) },
		"head": func(ctx context.Context, b *s3.Bucket) (string, error) {
			o, err := b.Stat(ctx, "tea")
			return o.Key, err
		},
		"list": func(ctx context.Context, b *s3.Bucket) (keys string, err error) {
			err = b.List(ctx, "", func(o s3.Object) error { keys += o.Key; return nil })
			return keys, err
		},
		"delete": func(ctx context.Context, b *s3.Bucket) (string, error) {
			if err := b.Delete(ctx, "tea"); err != nil {
				return "", err
			}
			if _, err := b.Stat(ctx, "tea"); err == nil {
				return "still there", nil
			}
			return "tea", nil
		},
		"read retention": func(ctx context.Context, b *s3.Bucket) (string, error) {
			_, err := b.Retention(ctx, "tea")
			return "tea", err
		},
		"extend retention": func(ctx context.Context, b *s3.Bucket) (string, error) {
			return "tea", b.Retain(ctx, "tea", s3.Retention{Until: time.Now().Add(time.Hour)})
		},
	}
	var running sync.WaitGroup // each case mostly waits for the library's delay
	defer running.Wait()
	for name, operation := range operations {
		for _, fault := range temporaryErrors {
			server := s3test.Start(t)
			ctx, b := t.Context(), openRenewable(t, server)
			if err := put(ctx, b, "tea", "tea"); err != nil {
				t.Fatal(err)
			}
			failOnce(server, func(*http.Request) bool { return true }, func(w http.ResponseWriter, _ *http.Request) {
				s3test.Reject(w, fault.status, fault.code)
			})
			if isHead := name == "head" || name == "read retention"; isHead && fault.status == http.StatusForbidden {
				continue // without a body, it cannot be told from AccessDenied
			}
			running.Go(func() {
				var got string
				err := untilFinal(func() (err error) { got, err = operation(ctx, b); return err })
				if err != nil || got != "tea" {
					t.Errorf("%s after %v: got %q, %v", name, fault, got, err)
				}
			})
		}
	}
}

// The server keeps answering with an error that no retry fixes.
func TestPermanentErrorsAreRejections(t *testing.T) {
	t.Parallel()
	for _, fault := range []s3Error{
		{200, "AccessDenied"}, {301, "PermanentRedirect"}, {400, "EntityTooLarge"}, {400, "KMS.DisabledException"},
		{403, "AccessDenied"}, {409, "InvalidBucketState"}, {501, "NotImplemented"},
		{400, "ExpiredToken"}, // credentials from the environment cannot be renewed
	} {
		server := s3test.Start(t)
		server.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
			s3test.Reject(w, fault.status, fault.code)
			return true
		})
		if err := put(t.Context(), open(t, server.Address("p"), s3test.Getenv, 0), "cup", "tea"); !errors.Is(err, s3.ErrRejected) {
			t.Errorf("%v: got %v, want a rejection", fault, err)
		}
	}
}

// One step of a multipart upload fails or loses its response, while an older object of the same size has the key.
func TestMultipartStepsSurviveOneFault(t *testing.T) {
	t.Parallel()
	data := bytes.Repeat([]byte("tea"), s3.SingleBytesMax/3+1)
	sum := sha256.Sum256(data)
	begin := func(r *http.Request) bool { return r.URL.Query().Has("uploads") }
	part := func(r *http.Request) bool { return r.URL.Query().Has("partNumber") }
	complete := func(r *http.Request) bool { return r.Method == http.MethodPost && r.URL.Query().Has("uploadId") }
	server := s3test.Start(t)
	reject := func(status int, code string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { s3test.Reject(w, status, code) }
	}
	loseResponse := func(_ http.ResponseWriter, r *http.Request) {
		server.Serve(httptest.NewRecorder(), r)
		panic(http.ErrAbortHandler)
	}
	breakOff := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `<?xml version="1.0"?>  `) }
	ctx, b := t.Context(), open(t, server.Address("p"), s3test.Getenv, 0)
	for _, c := range []struct {
		name    string
		step    func(*http.Request) bool
		answer  http.HandlerFunc
		uploads int
	}{
		{"conflict at the beginning", begin, reject(409, "OperationAborted"), 1},
		{"lost beginning", begin, loseResponse, 1},
		{"corrupted part", part, reject(400, "BadDigest"), 1},
		{"lost part", part, loseResponse, 1},
		{"aborted before a part", part, reject(404, "NoSuchUpload"), 2},
		{"error with status 200", complete, reject(200, "InternalError"), 1},
		{"completion breaks off", complete, breakOff, 2},
		{"lost completion", complete, loseResponse, 1},
		{"aborted before completion", complete, reject(404, "NoSuchUpload"), 2},
	} {
		server.Store(t, "p/pot", make([]byte, len(data)))
		reached, uploads := failOnce(server, c.step, c.answer), 0
		err := untilFinal(func() error {
			uploads++
			return b.Put(ctx, "pot", bytes.NewReader(data), int64(len(data)), sum)
		})
		if stored := bytes.Equal(server.Objects(t)["p/pot"], data); err != nil || !stored {
			t.Errorf("%s: stored=%v, %v", c.name, stored, err)
		}
		if !reached.Load() || uploads != c.uploads {
			t.Errorf("%s: reached=%v after %d uploads, want %d", c.name, reached.Load(), uploads, c.uploads)
		}
	}
}
