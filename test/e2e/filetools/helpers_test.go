//go:build e2e

package filetools

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const tea chat.ConvID = "tea"

// noise is the same for the same seed.
func noise(seed string, size int) []byte {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8(sha256.Sum256([]byte(seed))).Read(data)
	return data
}

func patientConfig() client.Config {
	cfg := client.DefaultConfig()
	cfg.InOrder, cfg.SendTimeout, cfg.AnswerTimeout = true, clustertest.Patience, clustertest.Patience
	return cfg
}

func dialWith(t *testing.T, tokens client.TokenSource, cfg client.Config, addresses ...string) *client.Client {
	t.Helper()
	c, err := client.Dial(t.Context(), addresses, tokens, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// dial connects ann.
func dial(t *testing.T, c *clustertest.Cluster, addresses ...string) *client.Client {
	t.Helper()
	return dialWith(t, client.StaticToken(c.Token(t, "ann")), patientConfig(), addresses...)
}

// begin creates the conversation of a test.
func begin(t *testing.T, c *clustertest.Cluster) *client.Client {
	t.Helper()
	ann := dial(t, c, c.Addrs()...)
	if _, err := ann.Create(t.Context(), client.Conversation{Conv: tea}); err != nil {
		t.Fatal(err)
	}
	return ann
}

func uploadOf(data []byte) client.Upload {
	return client.Upload{Conv: tea, Name: "noise.bin", Data: bytes.NewReader(data), Size: int64(len(data))}
}

// shared is a file in a message.
type shared struct {
	chat.Attachment
	seq  chat.Seq
	data []byte
}

func share(t *testing.T, c *client.Client, u client.Upload, data []byte) shared {
	t.Helper()
	a, err := c.Upload(t.Context(), u)
	if err != nil {
		t.Fatal(err)
	}
	return send(t, c, a, data)
}

func send(t *testing.T, c *client.Client, a chat.Attachment, data []byte) shared {
	t.Helper()
	ack, err := c.Send(t.Context(), client.Message{Conv: tea, Attachments: []chat.Attachment{a}})
	if err != nil {
		t.Fatal(err)
	}
	a.Size, a.SHA256 = uint64(len(data)), fmt.Sprintf("%x", sha256.Sum256(data))
	return shared{a, ack.Seq, data}
}

func (s shared) download(t *testing.T, c *client.Client) error {
	t.Helper()
	var got bytes.Buffer
	err := c.Download(t.Context(), client.Download{Conv: tea, Attachment: s.Attachment, To: &got})
	if err == nil && !bytes.Equal(got.Bytes(), s.data) {
		t.Errorf("downloaded %d bytes that are not the %d that were uploaded", got.Len(), len(s.data))
	}
	return err
}

func (s shared) mustDownload(t *testing.T, c *client.Client) {
	t.Helper()
	if err := s.download(t, c); err != nil {
		t.Fatal(err)
	}
}

// in lists the files of a node's or a backup's directory that begin as this one does.
func (s shared) in(dir string) (found []string) {
	paths, _ := filepath.Glob(filepath.Join(dir, "files", "*", "*"))
	for _, path := range paths {
		if data, _ := os.ReadFile(path); bytes.HasPrefix(data, s.data[:64]) {
			found = append(found, path)
		}
	}
	return found
}
