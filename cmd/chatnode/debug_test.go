//go:build e2e

package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/auth"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// runWith runs a command in this process, and gives all that it prints.
func runWith(t *testing.T, environ []string, wantCode int, stdin string, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	a := &cli.App{Stdin: strings.NewReader(stdin), Stdout: &out, Stderr: &out, Environ: environ}
	if code := run(t.Context(), a, args); code != wantCode {
		t.Fatalf("chatnode %s: exit code %d, want %d: %s", strings.Join(args, " "), code, wantCode, &out)
	}
	return strings.TrimSpace(out.String())
}

// unpacked gives the files of a bundle, the profiles decompressed.
func unpacked(t *testing.T, file string) map[string]string {
	t.Helper()
	gunzip := func(b []byte, err error) []byte {
		if z, bad := gzip.NewReader(bytes.NewReader(b)); err == nil && bad == nil {
			b, err = io.ReadAll(z)
		}
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	files, archive := make(map[string]string), tar.NewReader(bytes.NewReader(gunzip(os.ReadFile(file))))
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		} else if err != nil {
			t.Fatal(err)
		}
		_, name, _ := strings.Cut(h.Name, "/")
		files[name] = string(gunzip(io.ReadAll(archive)))
	}
}

// TestBundle takes one from a cluster that people have used and that has lost a node. It also shows that login remembers
// the address.
func TestBundle(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 1})
	const password, words, title = "a password that nobody may see", "words-that-nobody-may-see", "title-that-nobody-may-see"
	addr, home := c.Nodes[0].URL(), []string{"HOME=" + t.TempDir()}
	operator := []string{"CHATNODE_ADDR=" + addr, "CHATNODE_AUTH_SECRET=" + clustertest.Secret}
	link := strings.Fields(runWith(t, operator, 0, "", "user", "add", "ann", "--link"))
	runWith(t, home, 0, password, "login", link[len(link)-1])
	address := func(environ ...string) string {
		a := &cli.App{Environ: append(environ, home...)}
		base, _ := a.Address(new(cobra.Command))
		return base
	}
	if got := address(); got != addr {
		t.Fatalf("after the login commands go to %s, want %s", got, addr)
	}
	key := runWith(t, operator, 0, "", "user", "add", "helper", "--bot")
	runWith(t, home, 0, "", "send", "room", words, "--create") // no --addr
	runWith(t, home, 0, "", "conversation", "rename", "room", title)
	runWith(t, home, 0, "", "conversation", "search", words)
	runWith(t, home, 1, password+" wrong", "login", "ann")
	c.Nodes[2].Kill(t)

	file := filepath.Join(t.TempDir(), "bundle.tgz")
	runWith(t, nil, 1, "", "cluster", "debug", "bundle", file, "--addr", addr, "--token", c.RoleToken(t, auth.RoleRead))
	token := c.RoleToken(t, auth.RoleOperate)
	var files map[string]string
	clustertest.Until(t, "a bundle with the survivors", func() error { // on a busy machine a node may answer too late
		os.Remove(file)
		runWith(t, nil, 0, "", "cluster", "debug", "bundle", file, "--addr", addr, "--token", token, "--profile", "1s")
		if files = unpacked(t, file); files["missing.txt"] != "node-n3: the node is unreachable\n" {
			return errors.New(files["missing.txt"])
		}
		return nil
	})
	runWith(t, operator, 1, "", "cluster", "debug", "bundle", file) // it exists
	for name, want := range map[string]string{
		"status.json": `"n3"`, "series-24h.json": "appends", "node-n1/events.json": "created a user account", "node-n2/metrics.txt": "chatnode_member_up",
		"node-n2/settings.json": `"node_id": "n2"`, "node-n2/goroutine.pprof": "raftgroup", "node-n2/heap.pprof": "inuse_space", "node-n2/cpu.pprof": "cpu",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %s: %.300q", name, want, files[name])
		}
	}
	for name, content := range files {
		for _, secret := range []string{"nobody may see", "nobody-may-see", clustertest.Secret, clustertest.JoinToken, key, token, "cnt_", "argon2id$"} {
			if strings.Contains(content, secret) {
				t.Errorf("%s has %s", name, secret)
			}
		}
	}

	if got := address("CHATNODE_AUTH_SECRET=" + clustertest.Secret); got == addr {
		t.Error("a command with a secret goes to the address of the last login")
	}
	if err := (&cli.App{Environ: home}).SaveSession(address(), client.Grant{}); err != nil || address() == addr {
		t.Errorf("the address outlives its session: %v", err)
	}
}
