//go:build e2e

package compat

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/client"
	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

func quiet(i int) chat.ConvID { return chat.ConvID(fmt.Sprintf("quiet-%d", i)) }

// fillQuiet makes conversations with a message each, in which nothing happens later.
func fillQuiet(t *testing.T, c *clustertest.Cluster, level fsm.Level) {
	t.Helper()
	sdk := dial(t, c, today, c.Addrs()...)
	const parts = 50
	var all sync.WaitGroup
	failed := make(chan error, parts)
	for part := range parts {
		all.Go(func() {
			for i := part; i < quietConvs(level); i += parts {
				_, err := sdk.Create(t.Context(), client.Conversation{Conv: quiet(i), Members: []chat.Change{{User: silent, Role: chat.Reader}}})
				if err == nil {
					_, err = sdk.Send(t.Context(), client.Message{Conv: quiet(i), Text: "old"})
				}
				if err != nil {
					failed <- err
					return
				}
			}
		})
	}
	all.Wait()
	close(failed)
	if err := <-failed; err != nil {
		t.Fatal(err)
	}
}

// checkQuiet checks that a node lists the conversations of [fillQuiet]. What was written before there were read positions counts as read.
func checkQuiet(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, from fsm.Level) {
	t.Helper()
	unread := uint64(1)
	if from == fsm.Level1 {
		unread = 0
	}
	rows := feedOf(t, c, n, silent)
	for i := range quietConvs(from) {
		if row, ok := rows[quiet(i)]; !ok || row.Unread != unread {
			t.Fatalf("the feed that %s gives has %+v for %s, want %d unread", n.ID, row, quiet(i), unread)
		}
	}
}

// tryCommand runs an admin command of the current version against a node.
func tryCommand(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, args ...string) error {
	t.Helper()
	if out, errs, code := clustertest.Run(t, append(args, "--addr", n.URL(), "--token", c.AdminToken(t))...); code != 0 {
		return fmt.Errorf("code %d: %s%s", code, out, errs)
	}
	return nil
}

// raise puts the newest level to use, as an operator does. The command is refused while a busy node is late with its status.
func raise(t *testing.T, c *clustertest.Cluster) {
	t.Helper()
	clustertest.Until(t, "the upgrade is finalized", func() error { return tryCommand(t, c, c.Nodes[0], "upgrade", "--finalize") })
}

// finalize raises the cluster to the newest level, and kills a leader at once. No message counts as read afterward.
func finalize(t *testing.T, c *clustertest.Cluster, talk *talk, from fsm.Level) {
	t.Helper()
	before, leader := talk.heads(t), c.Leader(t, 1)
	raise(t, c)
	leader.Kill(t)
	leader.Start(t)
	c.WaitHealthy(t)
	talk.joinedBy(t, foreign)
	talk.goesOn(t)

	for _, n := range c.Nodes {
		checkQuiet(t, c, n, from)
		rows := feedOf(t, c, n, silent)
		for conv, head := range before {
			if row := rows[conv]; row.Read >= head {
				t.Errorf("the feed that %s gives has %+v for %s, which had %d entries", n.ID, row, conv, head)
			}
		}
	}
}

// staysOut starts a node of the released version on a directory of the newest level.
func staysOut(t *testing.T, n *clustertest.Node, old release) {
	t.Helper()
	if old.level == fsm.LevelMax {
		return // it knows that level
	}
	n.Binary = old.binary
	n.Launch(t)
	if code := n.Wait(t); code != 1 || !strings.Contains(n.Tail(1), "start the newer version") {
		t.Errorf("%s ended with %d: %s", old.version, code, n.Tail(1))
	}
}

// keepsName tries to register the name of a user who has come by tokens so far.
func keepsName(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user chat.UserID) {
	t.Helper()
	invitation := strings.TrimSpace(command(t, n, "user", "invite", "--addr", n.URL(), "--token", c.AdminToken(t)))
	status, answer, err := ask(t, c, n, "", "POST", "/v1/register", fmt.Sprintf(`{"user":%q,"password":"correct horse","invitation":%q}`, user, invitation))
	if err != nil || status != http.StatusConflict || !strings.Contains(answer, "taken") {
		t.Errorf("somebody registers as %s: %d %s %v, want that the name is taken", user, status, answer, err)
	}
}

// feedRow is what counts of a conversation in a feed.
type feedRow struct {
	Conv   chat.ConvID `json:"conv"`
	Head   chat.Seq    `json:"head"`
	Read   chat.Seq    `json:"read"`
	Unread uint64      `json:"unread"`
}

// feedOf reads the whole feed of a user, as soon as the cluster has it.
func feedOf(t *testing.T, c *clustertest.Cluster, n *clustertest.Node, user chat.UserID) map[chat.ConvID]feedRow {
	t.Helper()
	rows := map[chat.ConvID]feedRow{}
	before := ""
	clustertest.Until(t, "the whole feed of "+string(user), func() error {
		for {
			status, answer, err := ask(t, c, n, user, "GET", "/v1/feed?limit=200&before="+url.QueryEscape(before), "")
			if err != nil || status != http.StatusOK {
				return fmt.Errorf("%d %s %w", status, answer, err)
			}
			var page struct {
				Before  string    `json:"before"`
				Partial bool      `json:"partial"`
				Rows    []feedRow `json:"rows"`
			}
			if err := json.Unmarshal([]byte(answer), &page); err != nil {
				return err
			}
			if page.Partial {
				return errors.New("a part is missing")
			}
			for _, r := range page.Rows {
				rows[r.Conv] = r
			}
			if before = page.Before; before == "" {
				return nil
			}
		}
	})
	return rows
}
