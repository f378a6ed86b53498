//go:build e2e

package imports

import (
	"bytes"
	"encoding/json"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client/backend"
	"github.com/chatnode/chatnode/export"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cluster is a running cluster with a server-side client.
type cluster struct {
	*clustertest.Cluster
	app *backend.Client
}

func connect(t *testing.T, c *clustertest.Cluster) cluster {
	t.Helper()
	app, err := backend.New(backend.Config{Addresses: c.Addrs(), Secret: []byte(clustertest.Secret)})
	must(t, err)
	return cluster{c, app}
}

// run runs a command as an administrator, checks its exit code, and returns all its output.
func (c cluster) run(t *testing.T, want int, args ...string) string {
	t.Helper()
	stdout, stderr, code := clustertest.Run(t, append(args, "--addr", c.Nodes[0].URL(), "--auth-secret-file", c.SecretFile())...)
	if code != want {
		t.Fatalf("%v: exit code %d, want %d\n%s%s", args, code, want, stdout, stderr)
	}
	return stdout + stderr
}

// entry has the fields of an exported entry that do not depend on the conversation's ID.
type entry struct {
	Seq, Target, Time  int64
	Type, Sender, Text string
}

// entries exports a conversation, verifies the export, and returns its entries.
func (c cluster) entries(t *testing.T, conv string) (all []entry) {
	t.Helper()
	var file []byte
	clustertest.Until(t, "the export of "+conv, func() (err error) {
		file, err = c.Get(c.Nodes[0].URL()+"/v1/admin/export?conv="+url.QueryEscape(conv), c.AdminToken(t))
		return err
	})
	_, err := export.Verify(bytes.NewReader(file))
	must(t, err)
	for line := range bytes.Lines(file) {
		var l struct{ Entry *entry }
		must(t, json.Unmarshal(line, &l))
		if l.Entry != nil {
			all = append(all, *l.Entry)
		}
	}
	return all
}

// get requests a path as a user, and returns the body, or the code of the error.
func (c cluster) get(t *testing.T, user chat.UserID, target string) string {
	t.Helper()
	u, err := url.Parse(target)
	must(t, err)
	var body json.RawMessage
	if err := c.app.Do(t.Context(), backend.Request{Path: u.Path, Query: u.Query(), User: user}, &body); err != nil {
		return string(chat.CodeOf(err))
	}
	return string(body)
}

func contains(t *testing.T, got string, want ...string) {
	t.Helper()
	for _, part := range want {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing from:\n%s", part, got)
		}
	}
}

// folder writes files, and returns their folder.
func folder(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}
