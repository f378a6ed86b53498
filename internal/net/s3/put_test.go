package s3_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
)

func TestMultipartUpload(t *testing.T) {
	t.Parallel()
	ctx, server := t.Context(), s3test.Start(t)
	b := open(t, server.Address("p"), s3test.Getenv, 0)
	data := bytes.Repeat([]byte("tea"), s3.SingleBytesMax/3+1)
	sum := sha256.Sum256(data)
	unfinished := func(abort bool) (keys []string) {
		if err := b.AbortUploads(ctx, func(key string) bool { keys = append(keys, key); return abort }); err != nil {
			t.Fatal(err)
		}
		return keys
	}

	var failedOnce atomic.Bool
	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		fail := r.URL.Query().Get("partNumber") == "2" && !failedOnce.Swap(true)
		if fail {
			s3test.Reject(w, http.StatusServiceUnavailable, "SlowDown")
		}
		return fail
	})
	if err := b.Put(ctx, "pot", bytes.NewReader(data), int64(len(data)), sum); err != nil || !failedOnce.Load() {
		t.Fatalf("got %v, want success after a retry of the second part", err)
	}

	if err := b.Put(ctx, "pot", bytes.NewReader(make([]byte, len(data))), int64(len(data)), sum); chat.CodeOf(err) != chat.Corrupt {
		t.Errorf("uploading the wrong content returned %v, want corrupt", err)
	}
	if !bytes.Equal(server.Objects(t)["p/pot"], data) || len(unfinished(false)) > 0 {
		t.Error("want the object to have the first content, and the failed upload to leave no parts")
	}

	server.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost {
			s3test.Reject(w, http.StatusForbidden, "AccessDenied")
		}
		return r.Method != http.MethodPost
	})
	if err := b.Put(ctx, "cup", bytes.NewReader(data), int64(len(data)), sum); !errors.Is(err, s3.ErrRejected) {
		t.Errorf("got %v, want a rejection", err)
	}
	server.Intercept(nil)
	if before, after := unfinished(true), unfinished(false); !slices.Equal(before, []string{"cup"}) || len(after) > 0 {
		t.Errorf("the unfinished uploads are %q before aborting them and %q afterwards", before, after)
	}
}
