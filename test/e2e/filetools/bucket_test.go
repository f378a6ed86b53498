//go:build e2e

package filetools

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/s3"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// objectStore is the S3 server of a test.
type objectStore struct{ *s3test.Server }

// config lets files of 100 KiB and more move, within a second.
func (s objectStore) config(t *testing.T) clustertest.Config {
	t.Helper()
	return clustertest.Config{Replicas: 1, Groups: 2, Args: []string{"--files-s3", s.setting(t), "--storage-erase-within", "2s"}}
}

func (s objectStore) setting(t *testing.T) string {
	t.Helper()
	keys := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(keys, []byte("[default]\naws_access_key_id="+s3test.KeyID+"\naws_secret_access_key="+s3test.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	return s.Address("chat") + "&from=100KiB&credentials=" + keys
}

func (s objectStore) open(t *testing.T) *s3.Bucket {
	t.Helper()
	at, _, _ := s3.ParseAddress(s.Address("chat"))
	b, err := s3.Open(s3.Config{Address: at, Getenv: s3test.Getenv, StallTimeout: clustertest.Patience})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Close)
	return b
}

func (s objectStore) has(t *testing.T, data []byte) bool {
	t.Helper()
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Objects(t))), func(object []byte) bool { return bytes.Equal(object, data) })
}

func (s objectStore) awaitMoved(t *testing.T, f shared, n *clustertest.Node) {
	t.Helper()
	clustertest.Until(t, "the file moves to the bucket", func() error {
		if has, copies := s.has(t, f.data), f.in(n.Dir); !has || len(copies) > 0 {
			return fmt.Errorf("in the bucket: %v; on the node: %q", has, copies)
		}
		return nil
	})
}

func (s objectStore) awaitGone(t *testing.T, data []byte) {
	t.Helper()
	clustertest.Until(t, "the object is deleted", func() error {
		if s.has(t, data) {
			return errors.New("it is there")
		}
		return nil
	})
}

func awaitLog(t *testing.T, n *clustertest.Node, text string) {
	t.Helper()
	clustertest.Until(t, "the node logs "+text, func() error {
		if !strings.Contains(n.Log(), text) {
			return errors.New(n.Tail(3))
		}
		return nil
	})
}

func shareNoise(t *testing.T, c *client.Client, name string, size int) shared {
	t.Helper()
	data := noise(name, size)
	u := uploadOf(data)
	u.Preview = picture(t)
	return share(t, c, u, data)
}

func erase(t *testing.T, c *client.Client, f shared) {
	t.Helper()
	if _, err := c.Erase(t.Context(), tea, f.seq); err != nil {
		t.Fatal(err)
	}
}

func TestBucket(t *testing.T) {
	t.Parallel()
	s := objectStore{s3test.Start(t)}
	stray, foreign := []byte("a leader died after it had written this"), []byte("the operator's own")
	for key, data := range map[string][]byte{"abc/abc" + strings.Repeat("0", 29) + "-" + strings.Repeat("1", 32): stray, "abc/notes.txt": foreign} {
		if err := s.open(t).Put(t.Context(), key, bytes.NewReader(data), int64(len(data)), sha256.Sum256(data)); err != nil {
			t.Fatal(err)
		}
	}
	c := clustertest.Start(t, s.config(t))
	node, ann := c.Nodes[0], begin(t, c)
	small, large := shareNoise(t, ann, "small", 1000), shareNoise(t, ann, "large", 300_000)
	s.awaitMoved(t, large, node)
	s.awaitGone(t, stray)
	if s.has(t, small.data) || !s.has(t, foreign) {
		t.Error("want the small file on the node only, and the operator's object left alone")
	}

	front := c.AddFrontend(t)
	front.Start(t, "--files-s3", s.setting(t))
	for _, reader := range []*client.Client{ann, dial(t, c, front.URL())} {
		large.mustDownload(t, reader)
		rest := client.Download{Conv: tea, Attachment: large.Attachment, Have: bytes.NewReader(large.data[:777]), To: io.Discard}
		if err := reader.Download(t.Context(), rest); err != nil {
			t.Errorf("a range from the bucket: %v", err)
		}
	}

	s.Fail(s3test.InternalError)
	if _, err := c.Get(node.URL()+"/v1/files/tea/"+large.File, c.Token(t, "ann")); err == nil || !strings.Contains(err.Error(), string(chat.Unavailable)) {
		t.Errorf("while the bucket is down: got %v, want unavailable", err)
	}
	if _, err := ann.FilePreview(t.Context(), tea, large.Attachment); err != nil {
		t.Errorf("the preview, while the bucket is down: %v", err)
	}
	waiting := shareNoise(t, ann, "waiting", 300_000)
	erase(t, ann, large)
	awaitLog(t, node, "s3_upload")
	awaitLog(t, node, "s3_delete")
	waiting.mustDownload(t, ann)

	node.Kill(t) // what is left to do is in the rows
	s.Fail(s3test.Healthy)
	node.Start(t)
	s.awaitGone(t, large.data)
	s.awaitMoved(t, waiting, node)
	waiting.mustDownload(t, ann)
	if _, err := ann.Delete(t.Context(), tea); err != nil {
		t.Fatal(err)
	}
	s.awaitGone(t, waiting.data)
}
