//go:build e2e

package moves

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/internal/net/s3/s3test"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/service/push/pushtest"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const groups = 4

// cluster has two nodes with one replica of each group, so that nothing is on both, and a front-end for its clients.
type cluster struct {
	*clustertest.Cluster
	t     *testing.T
	ctx   context.Context //nolint:containedctx // bounds the whole test
	push  *pushtest.Server
	s3    *s3test.Server
	front *clustertest.Node
	moved map[shard.Slot]shard.GroupID
}

func start(t *testing.T) *cluster {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	t.Cleanup(cancel)
	c := &cluster{t: t, ctx: ctx, push: pushtest.New(t), s3: s3test.Start(t), moved: map[shard.Slot]shard.GroupID{}}
	keys := filepath.Join(t.TempDir(), "keys")
	if err := os.WriteFile(keys, []byte("[default]\naws_access_key_id="+s3test.KeyID+"\naws_secret_access_key="+s3test.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	s3 := "--files-s3=" + c.s3.Address("chat") + "&from=100KiB&credentials=" + keys
	c.Cluster = clustertest.New(t, clustertest.Config{Groups: groups, Replicas: 1, Args: []string{"--push-allow", "127.0.0.1", s3}})
	for range 2 {
		n := c.Add(t)
		n.Setenv("SSL_CERT_FILE", c.push.CertFile(t))
		n.Setenv("CHATNODE_STORAGE_ERASE_WITHIN", "4s")
		n.Start(t)
	}
	clustertest.Until(t, "each node has two groups", func() error {
		c.WaitHealthy(t)
		r, err := c.Report(t, c.Nodes[0])
		led := 0
		for i := 1; err == nil && i < len(r.Groups); i++ {
			if string(r.Groups[i].Leader) == c.Nodes[1].ID {
				led++
			}
		}
		if err == nil && led != groups/2 {
			err = fmt.Errorf("the second has %d", led)
		}
		return err
	})
	c.front = c.AddFrontend(t)
	c.front.Start(t, "--auth-registration", "open", s3)
	return c
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (c *cluster) run(args ...string) string {
	c.t.Helper()
	said, code := c.try(args...)
	if code != 0 {
		c.t.Fatalf("%v: %s", args, said)
	}
	return said
}

// try runs a command, and returns its output. That of one which has failed has its errors, too.
func (c *cluster) try(args ...string) (said string, code int) {
	c.t.Helper()
	out, errs, code := clustertest.Run(c.t, append(args, "--addr", c.Nodes[0].Client, "--auth-secret-file", c.SecretFile())...)
	if code != 0 {
		out += errs
	}
	return out, code
}

// whole asks until every group has answered in time.
func whole[T any](t *testing.T, ask func() (answer T, partial bool)) (answer T) {
	t.Helper()
	clustertest.Until(t, "an answer of all groups", func() error {
		var partial bool
		if answer, partial = ask(); partial {
			return errors.New("it is partial")
		}
		return nil
	})
	return answer
}

func (c *cluster) groupOf(key string) shard.GroupID {
	if g, ok := c.moved[shard.SlotOf(key)]; ok {
		return g
	}
	return shard.Spread(groups)[shard.SlotOf(key)]
}

// move moves the slots of some keys, each to another group on the other node, or on the same.
func (c *cluster) move(otherNode bool, keys ...string) {
	c.t.Helper()
	for _, key := range keys {
		from := c.groupOf(key)
		to := from%groups + 1
		clustertest.Until(c.t, "a group for "+key, func() error {
			if to == from || (c.Leader(c.t, to) != c.Leader(c.t, from)) != otherNode {
				to = to%groups + 1
				return errors.New("none is on the node that is wanted")
			}
			return nil
		})
		clustertest.Until(c.t, "the move of "+key, func() error {
			said, code := c.try("groups", "move", "--slot", fmt.Sprint(shard.SlotOf(key)), fmt.Sprint(to), "--wait")
			if strings.Contains(said, "cannot start a slot move while") { // a busy node may be late with its status
				return errors.New(said)
			}
			if code != 0 {
				c.t.Fatalf("the move of %s: %s", key, said)
			}
			return nil
		})
		c.moved[shard.SlotOf(key)] = to
	}
}

func (c *cluster) dial(user string, at *clustertest.Node) *client.Client {
	c.t.Helper()
	sdk := must(client.Dial(c.ctx, []string{at.Client}, client.StaticToken(c.Token(c.t, user)), client.DefaultConfig()))
	c.t.Cleanup(func() { sdk.Close() })
	return sdk
}

// call calls a route of the front-end.
func (c *cluster) call(token, method, path string, body, answer any) {
	c.t.Helper()
	r := must(http.NewRequestWithContext(c.ctx, method, c.front.URL()+path, bytes.NewReader(must(json.Marshal(body)))))
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	r.Close = true
	resp := must(http.DefaultClient.Do(r))
	defer resp.Body.Close()
	b := must(io.ReadAll(resp.Body))
	if resp.StatusCode >= 300 || answer != nil && json.Unmarshal(b, answer) != nil {
		c.t.Fatalf("%s %s: %s %s", method, path, resp.Status, b)
	}
}

func (c *cluster) upload(by *client.Client, conv chat.ConvID, content string) []chat.Attachment {
	return []chat.Attachment{must(by.Upload(c.ctx, client.Upload{Conv: conv, Name: "a.txt", Data: bytes.NewReader([]byte(content)), Size: int64(len(content))}))}
}

// awaitGone waits until no file of a node has any of some texts.
func (c *cluster) awaitGone(n *clustertest.Node, texts ...[]byte) {
	c.t.Helper()
	clustertest.Until(c.t, "texts leave the files of "+n.ID, func() error {
		found, err := filescan.FilesWith(n.Dir, texts...)
		if len(found) > 0 {
			err = errors.Join(err, fmt.Errorf("they are in %s", found))
		}
		return err
	})
}

// await waits for a notice or a call of a hook that has a text.
func (c *cluster) await(path, text string) {
	c.t.Helper()
	c.push.Await(c.t, path+" hears "+text, func(d pushtest.Delivery) bool { return d.Path == path && bytes.Contains(d.Payload, []byte(text)) })
}
