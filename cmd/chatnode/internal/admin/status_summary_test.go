package admin

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/admin/admintest"
	"github.com/chatnode/chatnode/shard"
)

func printed(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var out strings.Builder
	if err := write(&out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestLargestClusterStaysReadable(t *testing.T) {
	for _, tt := range []struct {
		name     string
		lost     []string
		change   func(*admintest.Cluster)
		write    func(view, io.Writer) error
		linesMax int
		want     []string
	}{
		{"healthy", nil, nil, view.writeStatus, 20, []string{"is healthy: 2048 of 2048 nodes answer", "2.0 TiB on n2047", "40 % on f4999", "in group 1024"}},
		{"a lost zone hides no other fault", []string{"c"}, func(c *admintest.Cluster) {
			c.Nodes["n2046"].DiskFull = true
			c.Nodes["n2001"].Groups[0].Damaged = "bad checksum"
			c.Nodes["n1998"].Groups[0].Applied -= 5000
			c.Frontends[3000].Load = .97
		}, view.writeStatus, 60, []string{
			"node n0002 does not answer (and 681 more like this)", "node n2046 has less free disk space", "on node n2001 is corrupt", "c 682 682",
			"n2046 active", "n1998 (8995000, 5000)", "97 % on f4500", "f4500 active",
		}},
		{"two lost zones", []string{"b", "c"}, nil, view.writeStatus, 60, []string{"is down", "has no leader (and 1024 more like this)", "quorum is lost"}},
		{"a rotation names few processes", nil, func(c *admintest.Cluster) {
			for i := range c.Frontends {
				c.Frontends[i].KeyIDs = []string{"5e6f"}
			}
		}, view.writeStatus, 20, []string{"key ID 5e6f on f0000, f0001, f0002 and 4997 more"}},
		{"upgrade", []string{"c"}, func(c *admintest.Cluster) {
			c.Nodes["n0000"].Level, c.Nodes["n0000"].Version = c.Placement.Level+1, "next"
		}, view.writeUpgrade, 20, []string{"(and 1364 more like this)", "(and 681 more like this)", "front-end f0000 supports only", "v0.6.0 1365 3334"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := admintest.Largest(t, tt.lost...)
			if tt.change != nil {
				tt.change(c)
			}
			r := c.ReportNow()
			out := printed(t, func(w io.Writer) error { return tt.write(newView(r, false), w) })
			t.Log("\n" + out)
			if lines := strings.Count(out, "\n"); lines > tt.linesMax || len(out) > 120*tt.linesMax {
				t.Errorf("%d bytes in %d lines, want at most %d lines", len(out), lines, tt.linesMax)
			}
			for _, want := range tt.want {
				if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
					t.Errorf("%q is missing", want)
				}
			}
			all := printed(t, func(w io.Writer) error { return tt.write(newView(r, true), w) })
			if strings.Count(all, "\nn") < shard.NodesMax || strings.Contains(all, "more like this") {
				t.Error("--all omits something")
			}
		})
	}
}

func TestClustersOfEarlierReleasesArePrintedInFull(t *testing.T) {
	r := admintest.Largest(t, "c").ReportNow()
	r.Nodes, r.Groups, r.Frontends = r.Nodes[:128], r.Groups[:257], r.Frontends[:128]
	if printed(t, newView(r, false).writeStatus) != printed(t, newView(r, true).writeStatus) {
		t.Error("the output differs from that with --all")
	}
}

func TestUnrelatedMessagesAreLimited(t *testing.T) {
	var lines []string
	for i := range 26 {
		lines = append(lines, fmt.Sprintf("fault %c", 'a'+i))
	}
	if got := (view{admin.ClusterReport{}, true}).fold(lines); len(got) != kindsMax+1 || got[kindsMax] != "and 16 more; use --all to see them" {
		t.Errorf("got %q", got)
	}
}
