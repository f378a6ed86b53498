package s3_test

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/require"
)

func open(t *testing.T, address string, getenv func(string) string, stallTimeout time.Duration) *s3.Bucket {
	t.Helper()
	at, _, err := s3.ParseAddress(address)
	if err != nil {
		t.Fatal(err)
	}
	b, err := s3.Open(s3.Config{Address: at, Getenv: getenv, StallTimeout: cmp.Or(stallTimeout, time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

func put(ctx context.Context, b *s3.Bucket, key, text string) error {
	return b.Put(ctx, key, strings.NewReader(text), int64(len(text)), sha256.Sum256([]byte(text)))
}

func get(ctx context.Context, b *s3.Bucket, key string, offset, length int64) (string, error) {
	r, err := b.Get(ctx, key, offset, length)
	if err != nil {
		return "", err
	}
	defer r.Close()
	data, err := io.ReadAll(r)
	return string(data), err
}

// TestObjects runs against the store that CHATNODE_TEST_S3 names, if that is set. Its prefix must be empty.
func TestObjects(t *testing.T) {
	address, getenv := os.Getenv("CHATNODE_TEST_S3"), os.Getenv
	if address == "" {
		address, getenv = s3test.Start(t).Address("a b/ü"), s3test.Getenv
	}
	ctx, b := t.Context(), open(t, address, getenv, 0)
	if err := put(ctx, b, "pot", "a pot of tea"); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		offset, length int64
		want           string
	}{{0, -1, "a pot of tea"}, {0, 1, "a"}, {2, 3, "pot"}, {9, 3, "tea"}, {12, 0, ""}} {
		if got, err := get(ctx, b, "pot", tt.offset, tt.length); got != tt.want || err != nil {
			t.Errorf("%d bytes from %d: got %q, %v; want %q", tt.length, tt.offset, got, err, tt.want)
		}
	}
	if got, err := get(ctx, b, "pot", 9, 4); chat.CodeOf(err) != chat.Unavailable {
		t.Errorf("an object that is too short: got %q, %v", got, err)
	}
	if err := b.Put(ctx, "cup", strings.NewReader("rum"), 3, sha256.Sum256([]byte("tea"))); err == nil {
		t.Error("other bytes than those of the hash were stored")
	}
	if o, err := b.Stat(ctx, "pot"); err != nil || o.Size != 12 {
		t.Errorf("Stat returned %+v, %v; want 12 bytes", o, err)
	}
	for range 2 {
		if err := b.Delete(ctx, "pot"); err != nil {
			t.Fatal(err)
		}
	}
	for _, key := range []string{"pot", "cup"} {
		if _, err := get(ctx, b, key, 0, -1); chat.CodeOf(err) != chat.NotFound {
			t.Errorf("%s: got %v, want not_found", key, err)
		}
	}

	const count = 1003 // a page has 1,000
	for i := range count {
		if err := put(ctx, b, fmt.Sprintf("n/%04d", i), "x"); err != nil {
			t.Fatal(err)
		}
	}
	listed := 0
	err := b.List(ctx, "", func(o s3.Object) error {
		if want := fmt.Sprintf("n/%04d", listed); o.Key != want || o.Modified.IsZero() {
			return fmt.Errorf("got %+v, want %s", o, want)
		}
		listed++
		return nil
	})
	if err != nil || listed != count {
		t.Errorf("listed %d of %d: %v", listed, count, err)
	}
}

func TestStoreFails(t *testing.T) {
	require.Long(t)
	for _, tt := range []struct {
		name         string
		fault        s3test.Fault
		stallTimeout time.Duration
		says         string
	}{
		{"500", s3test.InternalError, 0, "InternalError"},
		{"503", s3test.SlowDown, 0, "SlowDown"},
		{"hang", s3test.Hang, 50 * time.Millisecond, ""},
		{"hang in the body", s3test.HangInBody, 50 * time.Millisecond, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			ctx, server := t.Context(), s3test.Start(t)
			if err := put(ctx, open(t, server.Address(""), s3test.Getenv, 0), "pot", "a pot of tea"); err != nil {
				t.Fatal(err)
			}
			b := open(t, server.Address(""), s3test.Getenv, tt.stallTimeout)
			server.Fail(tt.fault)
			errs := map[string]error{"list": b.List(ctx, "", func(s3.Object) error { return nil })}
			_, errs["get"] = get(ctx, b, "pot", 0, -1)
			if tt.fault != s3test.HangInBody {
				errs["put"], errs["delete"] = put(ctx, b, "cup", "tea"), b.Delete(ctx, "pot")
			}
			for call, err := range errs {
				if chat.CodeOf(err) != chat.Unavailable || !strings.Contains(err.Error(), tt.says) {
					t.Errorf("%s: got %v, want unavailable with %q", call, err, tt.says)
				}
			}
		})
	}
}

func TestReadsAreRepeated(t *testing.T) {
	server := s3test.Start(t)
	server.Fail(s3test.SlowDown)
	if _, err := get(t.Context(), open(t, server.Address(""), s3test.Getenv, 0), "pot", 0, -1); err == nil || server.Failed() != 3 {
		t.Errorf("got %v after %d requests, want an error after 3", err, server.Failed())
	}
}

func TestKeys(t *testing.T) {
	server := s3test.Start(t)
	noEnv := func(string) string { return "" }
	file := filepath.Join(t.TempDir(), "keys")
	for source, want := range map[string]string{"": "AWS_ACCESS_KEY_ID", file: "no such file"} {
		at, _, _ := s3.ParseAddress(server.Address("") + "&credentials=" + source)
		if _, err := s3.Open(s3.Config{Address: at, Getenv: noEnv}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("credentials=%s: got %v, want %q", source, err, want)
		}
	}
	text := "[default]\naws_access_key_id = " + s3test.KeyID + "\naws_secret_access_key = " + s3test.Secret + "\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := put(t.Context(), open(t, server.Address("p")+"&credentials="+file, noEnv, 0), "pot", "tea"); err != nil {
		t.Fatal(err)
	}
	if got := server.Objects(t)["p/pot"]; !bytes.Equal(got, []byte("tea")) {
		t.Errorf("the object is %q", got)
	}
	wrong := open(t, server.Address("p"), func(string) string { return "wrong" }, 0)
	if _, err := get(t.Context(), wrong, "pot", 0, -1); chat.CodeOf(err) != chat.Unavailable || !strings.Contains(err.Error(), "InvalidAccessKeyId") {
		t.Errorf("wrong keys: %v", err)
	}
}

func TestBadAddresses(t *testing.T) {
	for address, says := range map[string]string{
		"media/files":                                "s3://BUCKET",
		"https://example.org/media":                  "s3://BUCKET",
		"s3://id:hunter2@media":                      "AWS_ACCESS_KEY_ID",
		"s3://localhost:9000/media":                  "endpoint=",
		"s3://media?endpoint=http://localhost/media": "without a path",
		"s3://media?endpoint=http://a:hunter2@b":     "without a path",
		"s3://media?region=a&addressing=dns":         "addressing=virtual",
		"s3://media":                                 "region=NAME",
		"s3://media?region=a;from=1":                 "NAME=VALUE",
	} {
		if _, _, err := s3.ParseAddress(address); err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want %q and no secret", address, err, says)
		}
	}
}
