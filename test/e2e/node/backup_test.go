//go:build e2e

package nodetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/datadir"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// TestBackupAndRestore backs a cluster up while messages come in and the asked node is
// killed, and again when all is quiet. New clusters begin with both.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	c := clustertest.Start(t, clustertest.Config{Nodes: 3, Groups: 2})
	r := newRoom(t, c)
	rooms := []string{"tea", "bread", "salt", "wine"} // in both groups
	for _, conv := range rooms {
		r.create(conv, "ann")
	}
	load := startLoad(r, rooms)
	load.await(t, len(rooms), 20)
	before := load.acknowledged()
	dir := filepath.Join(t.TempDir(), "backups")
	first := take(t, c, dir, dyingNode(t, c, admin.BackupPath+"/2"))
	for try := 0; try < 5 && c.Nodes[0].PID() != 0; try++ { // after an election, the command continues at another node
		dir = filepath.Join(t.TempDir(), "backups")
		first = take(t, c, dir, dyingNode(t, c, admin.BackupPath+"/2"))
	}
	load.stop()
	if c.Nodes[0].PID() != 0 {
		t.Fatal("no node was killed")
	}

	c.Nodes[0].Start(t)
	c.WaitHealthy(t)
	waitEven(t, c)
	second := take(t, c, dir, c.Nodes[1].URL())
	if first.Path == second.Path || filepath.Dir(first.Path) != filepath.Dir(second.Path) {
		t.Errorf("the backups are in %s and %s", first.Path, second.Path)
	}
	for _, n := range c.Nodes {
		n.Stop(t)
	}

	quiet := clustertest.New(t, clustertest.Config{Groups: 2}).Add(t)
	if out := restore(t, dir, quiet); !strings.Contains(out, second.Backup) {
		t.Errorf("restore does not say that it takes %s: %s", second.Backup, out)
	}
	if diff := cmp.Diff(hashes(t, c.Nodes[1].Dir), hashes(t, quiet.Dir)); diff != "" {
		t.Errorf("the restored groups have another content (-old +new):\n%s", diff)
	}

	if err := os.Rename(second.Path, filepath.Join(t.TempDir(), "away")); err != nil {
		t.Fatal(err)
	}
	again := clustertest.New(t, clustertest.Config{Groups: 2})
	restore(t, dir, again.Add(t))
	again.Nodes[0].Start(t)
	re := newRoom(t, again)
	for _, conv := range rooms {
		got := re.texts(again.Nodes[0], conv, "ann")
		if len(got) < len(before[conv]) || !slices.Equal(got[:len(before[conv])], before[conv]) {
			t.Errorf("%s has %q, and before the backup were acknowledged %q", conv, got, before[conv])
		}
		re.send(re.running, conv, "ann", "after")
	}
	for range 2 {
		again.Add(t).Start(t)
	}
	again.WaitHealthy(t)
	for _, conv := range rooms {
		want := re.texts(again.Nodes[0], conv, "ann")
		if got := re.texts(again.Nodes[2], conv, "ann"); want[len(want)-1] != "after" || !slices.Equal(got, want) {
			t.Errorf("%s: the new node has %q, want %q", conv, got, want)
		}
	}
	waitEven(t, again)
	for _, n := range again.Nodes {
		n.Stop(t)
	}
	sameContent(t, again)
}

type backupReport struct{ Backup, Path string }

func take(t *testing.T, c *clustertest.Cluster, dir, addr string) (r backupReport) {
	t.Helper()
	out, errs, code := clustertest.Run(t, "backup", dir, "--json", "--addr", addr, "--auth-secret-file", c.SecretFile())
	if code != 0 || !strings.Contains(errs, "not encrypted") {
		t.Fatalf("backup: code %d: %s", code, errs)
	}
	t.Logf("backup: %s%s", out, errs)
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

func restore(t *testing.T, dir string, n *clustertest.Node) string {
	t.Helper()
	out, errs, code := clustertest.Run(t, "restore", dir, "--data-dir", n.Dir, "--node-id", n.ID)
	if code != 0 {
		t.Fatalf("restore: code %d: %s", code, errs)
	}
	return out
}

// hashes gives the content of the conversation groups in a directory.
func hashes(t *testing.T, dir string) map[string]string {
	t.Helper()
	out, errs, code := clustertest.Run(t, "check", dir, "--json")
	var report datadir.Report
	if err := json.Unmarshal([]byte(out), &report); err != nil || code != 0 {
		t.Fatalf("check of %s: code %d, %v: %s", dir, code, err, errs)
	}
	all := make(map[string]string)
	for _, g := range report.Groups {
		if g.Group != 0 {
			all[fmt.Sprintf("%d at %d", g.Group, g.Applied)] = g.Hash
		}
	}
	return all
}

// dyingNode gives an address of the first node, at which it is killed when it is asked for a
// path.
func dyingNode(t *testing.T, c *clustertest.Cluster, path string) string {
	t.Helper()
	at, err := url.Parse(c.Nodes[0].URL())
	if err != nil {
		t.Fatal(err)
	}
	var once sync.Once
	proxy := httputil.NewSingleHostReverseProxy(at)
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == path {
			once.Do(func() { c.Nodes[0].Kill(t) })
		}
		proxy.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// load sends messages to conversations in turn until it is stopped.
type load struct {
	wg   sync.WaitGroup
	quit chan struct{}

	mu   sync.Mutex // guards acks
	acks map[string][]string
}

func startLoad(r *room, rooms []string) *load {
	l := &load{quit: make(chan struct{}), acks: make(map[string][]string)}
	r.tokenOf("ann")
	l.wg.Go(func() {
		for i := 0; ; i++ {
			select {
			case <-l.quit:
				return
			default:
			}
			conv, text := rooms[i%len(rooms)], fmt.Sprintf("message %d", i)
			r.send(r.running, conv, "ann", text)
			l.mu.Lock()
			l.acks[conv] = append(l.acks[conv], text)
			l.mu.Unlock()
		}
	})
	return l
}

func (l *load) stop() {
	close(l.quit)
	l.wg.Wait()
}

func (l *load) acknowledged() map[string][]string {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := make(map[string][]string)
	for conv, texts := range l.acks {
		all[conv] = slices.Clone(texts)
	}
	return all
}

func (l *load) await(t *testing.T, rooms, each int) {
	t.Helper()
	clustertest.Until(t, "messages in every conversation", func() error {
		acks := l.acknowledged()
		if len(acks) < rooms {
			return fmt.Errorf("%d conversations have some", len(acks))
		}
		for conv, texts := range acks {
			if len(texts) < each {
				return fmt.Errorf("%s has %d", conv, len(texts))
			}
		}
		return nil
	})
}
