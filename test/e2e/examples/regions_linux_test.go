//go:build e2e

package examples

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chatnode/chatnode/internal/testkit/fault"
	"github.com/chatnode/chatnode/internal/testkit/fault/netlab"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/internal/testkit/require"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// The recipe runs on four hosts, of which the front-end's is 330 ms away from the start.
func TestMultiRegionRecipe(t *testing.T) {
	if missing := fault.Need(fault.Delays); missing != "" {
		require.Missing(t, missing)
	}
	require.Program(t, "curl")
	lab, err := netlab.New(fmt.Sprintf("r%d", os.Getpid()%100000), 4)
	check(t, err)
	t.Cleanup(func() { check(t, lab.Close()) })
	dir, hosts := t.TempDir(), lab.Hosts()
	home, far := hosts[0], hosts[3]
	check(t, far.Delay(330*time.Millisecond, 0, 0, 1))
	check(t, os.Symlink(clustertest.Binary(t), filepath.Join(dir, "chatnode")))

	page := read(t, root+"/docs/operations/multi-region.md")
	for i, ip := range []string{"10.0.1.10", "10.0.2.10", "10.0.3.10", "10.1.1.10"} {
		page = strings.ReplaceAll(page, ip, hosts[i].Addr.String())
	}
	blocks := codeBlock.FindAllStringSubmatch(page, -1)
	if len(blocks) != 5 {
		t.Fatalf("the page has %d code blocks, but this test runs 5", len(blocks))
	}
	secrets, node, create, frontend, verify := blocks[0][2], blocks[1][2], blocks[2][2], blocks[3][2], blocks[4][2]

	shell := func(h *netlab.Host, script string) *launch.Process {
		p := &launch.Process{
			Name: script, Path: "sh", Args: []string{"-ec", "cd\n" + script}, In: h.Do, Log: filepath.Join(t.TempDir(), "log"),
			Env: []string{"HOME=" + dir, "PATH=" + dir + ":" + os.Getenv("PATH")},
		}
		check(t, p.Start())
		t.Cleanup(p.Kill)
		return p
	}
	serve := func(h *netlab.Host, script, ready string) {
		expect(t, shell(h, strings.Replace(script, "chatnode", "exec chatnode", 1)), ready) // so that Kill reaches the server
	}
	prints := func(h *netlab.Host, script, pattern string) error {
		p := shell(h, script)
		<-p.Done()
		if p.Err() != nil || !regexp.MustCompile("(?s)"+pattern).Match(p.Output()) {
			return fmt.Errorf("%s exited with %d, and must print %q:\n%s", script, p.ExitCode(), pattern, p.Output())
		}
		return nil
	}

	check(t, prints(home, secrets, ""))
	_, node, _ = strings.Cut(node, "\n")
	for i, h := range hosts[:3] {
		serve(h, fmt.Sprintf("ZONE=eu-%c IP=%s\n%s", 'a'+i, h.Addr, node), "waits for a cluster")
	}
	check(t, prints(home, create, ""))
	serve(far, frontend, "ready client=")
	clustertest.Until(t, "the checks of the recipe pass", func() error {
		return prints(far, verify, `any one zone \(eu-a, eu-b, eu-c\).*round_trip_seconds 0\.[34]`)
	})

	ann := fmt.Sprintf("export CHATNODE_ADDR=http://%s:7400 CHATNODE_TOKEN=$(chatnode token ann --auth-secret-file auth.secret)\n", far.Addr)
	check(t, prints(far, ann+"chatnode conversation create tea; chatnode send tea hello", ""))
	clustertest.Until(t, "the first screen has messages", func() error {
		return prints(far, ann+`curl -s -H "Authorization: Bearer $CHATNODE_TOKEN" "$CHATNODE_ADDR/v1/feed?first=1"`, `"pages".*"hello"`)
	})
}
