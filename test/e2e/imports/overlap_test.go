//go:build e2e

package imports

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	diff "github.com/google/go-cmp/cmp"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
	"github.com/chatnode/chatnode/wire"
)

var seeds = flag.Uint64("seeds", 4, "number of workspaces in TestOverlappingExportsEqualOneImport")

// visible returns what a member sees of a conversation: one line for the settings and members, and one for each message. It also verifies
// the conversation's export.
func (c cluster) visible(t *testing.T, conv string) []string {
	t.Helper()
	c.entries(t, conv)
	info, err := c.app.Conversation(t.Context(), chat.ConvID(conv))
	must(t, err)
	lines := []string{fmt.Sprintf("%s %q public=%v archived=%v", info.Title, info.Topic, info.Open, info.Archived)}
	for _, m := range info.Members {
		lines[0] += fmt.Sprintf(" %s=%s", m.User, m.Role)
	}
	position := map[chat.Seq]int{}
	for page := (client.Page{More: true}); page.More; {
		page, err = c.app.History(t.Context(), client.Query{Conv: info.Conv, Page: wire.After, At: page.To, Messages: true})
		must(t, err)
		notes := map[chat.Seq]chat.Note{}
		for _, n := range page.Notes {
			notes[n.Seq] = n
		}
		for _, e := range page.Entries {
			page.To = max(page.To, e.Seq)
			if e.Type == chat.Message && e.Body.Text != chatter {
				position[e.Seq] = len(lines)
				lines = append(lines, describe(&e, notes[e.Seq], position[e.Target], slices.Contains(info.Pinned, e.Seq)))
			}
		}
	}
	return lines
}

// describe shows a message. Its time is in milliseconds after the start of the test exports.
func describe(e *chat.Entry, n chat.Note, root int, pinned bool) string {
	if n.Erased {
		return "deleted"
	}
	s, text := e.Structure(), cmp.Or(n.Text, e.Body.Text)
	line := fmt.Sprintf("%s: %s", e.Sender, text[max(0, len(text)-200):])
	if e.Device == chat.ImportDevice {
		line = fmt.Sprint(cmp.Or(s.OriginalTimeMS, e.TimeMS)-1_600_000_000_000, " ", line)
	}
	if root != 0 {
		line += fmt.Sprint(" ->", root)
	}
	slices.SortFunc(n.Reactions, func(a, b chat.Reaction) int { return strings.Compare(a.Text, b.Text) })
	for _, r := range n.Reactions {
		line += fmt.Sprint(" ", r.Text, r.Count)
	}
	for _, a := range s.Attachments {
		line += fmt.Sprintf(" +%s/%.4s", a.Name, a.SHA256)
	}
	if pinned {
		line += " pinned"
	}
	return line
}

// chatter is the text of the messages that are sent during an import.
const chatter = "written here"

// runThrough runs an import through a proxy, which calls `around` for each batch. It returns the output and the result of the process.
func (c cluster) runThrough(t *testing.T, args []string, around func(conv string, forward, kill func()) (respond bool)) (string, error) {
	t.Helper()
	node, err := url.Parse(c.Nodes[0].URL())
	must(t, err)
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	proxy := httputil.NewSingleHostReverseProxy(node)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conv, batch := strings.CutPrefix(r.URL.Path, "/v1/admin/import/")
		switch response := httptest.NewRecorder(); {
		case !batch || r.Method != http.MethodPost:
			proxy.ServeHTTP(w, r)
		case around(conv, func() { proxy.ServeHTTP(response, r) }, kill):
			w.WriteHeader(response.Code)
			w.Write(response.Body.Bytes())
		default:
			w.WriteHeader(http.StatusBadGateway)
		}
	}))
	defer server.Close()
	importer := exec.CommandContext(ctx, clustertest.Binary(t), append(args, "--addr", server.URL, "--auth-secret-file", c.SecretFile())...)
	importer.Env = []string{"HOME=" + t.TempDir()}
	output, err := importer.CombinedOutput()
	return string(output), err
}

func TestOverlappingExportsEqualOneImport(t *testing.T) {
	t.Parallel()
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			c, w := connect(t, clustertest.Start(t, clustertest.Config{Groups: 2})), newTeam(seed)
			system, export := "slack", w.slack
			if seed%2 == 1 {
				system, export = "mattermost", w.mattermost
			}
			var exports, ids []string
			for round, startUS := 0, w.nowUS; round < 3; round++ {
				fromUS := int64(min(round, w.IntN(4), 1)) * (startUS + w.Int64N(w.nowUS-startUS+1))
				w.nowUS += 1e6
				w.work(300+w.IntN(1200), fromUS)
				exports = append(exports, folder(t, export(fromUS)))
				for _, ch := range w.channels[len(ids):] {
					ids = append(ids, ch.name)
				}
				c.importWithFaults(t, w, []string{"import", system, exports[round]}, seed%4 >= 2)
				contains(t, c.run(t, 0, "import", system, exports[w.IntN(round+1)]), "New in this run: no changes")
			}
			c.run(t, 0, "import", system, folder(t, export(0)), "--prefix", "once-")
			for i, ch := range w.channels {
				want := c.visible(t, "once-"+ch.name)
				if d := diff.Diff(want, c.visible(t, ids[i])); d != "" || len(want) <= len(ch.posts) {
					t.Errorf("%s has %d of %d messages (-one import +several):\n%s", ids[i], len(want)-1, len(ch.posts), d)
				}
			}
			c.check(t)
		})
	}
}

// importWithFaults kills an import twice, and then completes it although a response is lost. If `busy` is set, a message precedes each batch.
func (c cluster) importWithFaults(t *testing.T, w *team, args []string, busy bool) {
	t.Helper()
	for _, killed := range []bool{true, true, false} {
		var batches atomic.Int32
		faulty := 1 + w.Int32N(4)
		output, err := c.runThrough(t, args, func(conv string, forward, kill func()) bool {
			if log, err := c.Get(c.Nodes[0].URL()+"/v1/admin/import/"+conv, c.AdminToken(t)); busy && err == nil && strings.Contains(string(log), `"done":true`) {
				c.app.Send(t.Context(), client.Message{Conv: chat.ConvID(conv), Text: chatter}) // fails in an archived channel
			}
			forward()
			respond := batches.Add(1) != faulty
			if !respond && killed {
				kill()
			}
			return respond
		})
		if err != nil && !killed {
			t.Fatalf("%v: %s", err, output)
		}
	}
}

func (c cluster) check(t *testing.T) {
	t.Helper()
	c.Nodes[0].Stop(t)
	if stdout, stderr, code := clustertest.Run(t, "check", c.Nodes[0].Dir); code != 0 {
		t.Errorf("chatnode check: %s%s", stdout, stderr)
	}
}
