package simulated

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/chatnode/chatnode/fsm"
	"github.com/chatnode/chatnode/internal/testkit/filescan"
	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/node"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/service/backup/tail"
	"github.com/chatnode/chatnode/shard"
	"github.com/chatnode/chatnode/shard/store"
	"github.com/chatnode/chatnode/test/sim"
)

// tablesResponse is a decoded response to a [tail.TablesAsk].
type tablesResponse struct {
	store.Surveyed
	source     string
	keepAlives int
	sent       fstest.MapFS // the tables whose content it includes
	fileRows   int
}

type tableContent struct{ *fstest.MapFile }

func (c tableContent) Write(p []byte) (int, error) {
	c.Data = append(c.Data, p...)
	return len(p), nil
}

func (tableContent) Close() error { return nil }

func (c *cluster) tables(via *sim.Machine, ask tail.TablesAsk) (r tablesResponse, err error) {
	operator := launch.Token([]byte(sim.Secret), "root", "admin")
	status, body, err := c.try(via, operator, http.MethodPost, admin.BackupPath+"/1", "", ask)
	if err != nil || status != http.StatusOK {
		return r, fmt.Errorf("status %d: %.200s: %w", status, body, err)
	}
	source, stream, _ := bytes.Cut(body, []byte("\n"))
	r = tablesResponse{source: string(source), keepAlives: len(stream) - len(bytes.TrimLeft(stream, "\x00")), sent: fstest.MapFS{}}
	survey := store.NewSurvey().VisitTables(func(t store.Table, offset uint64) (io.WriteCloser, error) {
		file := new(fstest.MapFile)
		if offset < t.Size {
			r.sent[t.Sum.String()+".sst"] = file
		}
		return tableContent{file}, nil
	}).Visit(func(key, _ []byte) error {
		if key[0] == fsm.AreaFile {
			r.fileRows++
		}
		return nil
	})
	must(survey.Write(stream))
	r.Surveyed, err = survey.Result()
	return r, err
}

func TestTablesComeFromTheRequestedReplica(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		c.attach(c.Nodes[0], "tea", 1000)
		leader := c.leader(1)
		followers := slices.DeleteFunc(slices.Clone(c.Nodes), func(m *sim.Machine) bool { return m == leader })
		via, other := followers[0], shard.NodeID(followers[1].ID())
		for want, ask := range map[string]tail.TablesAsk{
			via.ID():      {Source: "removed"},
			leader.ID():   {Source: shard.NodeID(leader.ID())},
			string(other): {Avoid: shard.NodeID(via.ID())},
		} {
			if got := must(c.tables(via, ask)); got.source != want || len(got.sent) == 0 || got.fileRows != 1 {
				t.Errorf("for %+v, node %s sent %d tables and %d attachment rows, want node %s", ask, got.source, len(got.sent), got.fileRows, want)
			}
		}

		have := store.Inventory{}
		for _, table := range must(c.tables(via, tail.TablesAsk{Source: other})).Listing.Tables {
			have[table.Sum] = store.Held{Size: table.Size, Bytes: table.Size}
		}
		again := must(c.tables(via, tail.TablesAsk{Source: other, Have: have.Append(nil)}))
		for sum := range have {
			if again.sent[sum.String()+".sst"] != nil {
				t.Errorf("the table %s was sent again", sum)
			}
		}
		if _, err := c.tables(via, tail.TablesAsk{Have: []byte("short")}); err == nil || !strings.Contains(err.Error(), "status 400") {
			t.Errorf("an invalid inventory returned %v", err)
		}
		c.stop(followers[1])
		if got, err := c.tables(via, tail.TablesAsk{Source: other}); err == nil {
			t.Errorf("node %s responded in place of the source", got.source)
		}
	})
}

func TestTablesOfABackupHaveNoDeletedText(t *testing.T) {
	simulate(t, sim.Config{Nodes: 3, Groups: 1}, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		leader, secret := c.leader(1), strings.Repeat("a secret, ", 20)
		source := c.Nodes[slices.IndexFunc(c.Nodes, func(m *sim.Machine) bool { return m != leader })]
		find := func() (tablesResponse, []string) {
			r := must(c.tables(leader, tail.TablesAsk{Source: shard.NodeID(source.ID())}))
			return r, must(filescan.FindFS(r.sent, func(b []byte) bool { return bytes.Contains(b, []byte(secret)) }))
		}
		seq := c.send(leader, "tea", "ann", secret).Seq
		if _, in := find(); len(in) == 0 {
			t.Fatal("the search does not find the message before its deletion")
		}
		defer source.SlowSyncs(time.Second)() // the source applies the deletion late, and needs long to rewrite the table
		c.call(leader, "ann", http.MethodDelete, fmt.Sprint("/v1/conversations/tea/messages/", seq), struct{}{}, nil)
		if r, in := find(); len(in) > 0 || r.keepAlives == 0 {
			t.Errorf("the deleted message is in %q, and %d bytes kept the connection alive", in, r.keepAlives)
		}
	})
}

func TestBackupFallsBackToRows(t *testing.T) {
	cfg := sim.Config{Nodes: 1, Groups: 1, Configure: func(_ *sim.Machine, cfg *node.Config) { cfg.Storage.CopyRows = true }}
	simulate(t, cfg, func(t *testing.T, c *cluster) {
		c.create("tea", "ann")
		if got := must(c.tables(c.Nodes[0], tail.TablesAsk{})); got.Listing != nil || got.Rows == 0 {
			t.Errorf("the response is %+v, want rows", got.Surveyed)
		}
	})
}
