package admin

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/internal/ops/humanize"
	"github.com/chatnode/chatnode/node/admin"
	"github.com/chatnode/chatnode/node/frontends"
)

const (
	lagNotable  = 1000 // entries, as in the console
	loadNotable = 0.9
)

func (r view) writeNodes(w io.Writer) error {
	if !r.summarizes(len(r.Nodes)) {
		return nodeTable(w, r.Nodes)
	}
	isDown := func(n admin.NodeReport) bool { return !n.Reachable }
	zones, byZone := partition(r.Nodes, func(n admin.NodeReport) string { return n.Zone })
	slices.SortStableFunc(zones, func(a, b string) int { return count(byZone[b], isDown) - count(byZone[a], isDown) })
	rows := [][]string{{"ZONE", "NODES", "UNREACHABLE", "REPLICAS", "LEADS", "FREE", "LEAST FREE"}}
	for _, zone := range zones {
		up := slices.DeleteFunc(slices.Clone(byZone[zone]), isDown)
		replicas, leads, free, total, least := 0, 0, int64(0), "-", "-"
		for _, n := range up {
			replicas, leads, free = replicas+n.Replicas, leads+n.Leads, free+n.FreeBytes
		}
		if len(up) > 0 {
			n := slices.MinFunc(up, func(a, b admin.NodeReport) int { return cmp.Compare(a.FreeBytes, b.FreeBytes) })
			total, least = humanize.Bytes(free), fmt.Sprintf("%s on %s", humanize.Bytes(n.FreeBytes), n.Node)
		}
		nodes := len(byZone[zone])
		rows = append(rows, []string{
			cli.OrDash(zone), fmt.Sprint(nodes), fmt.Sprint(nodes - len(up)), ifKnown(len(up) > 0, replicas), fmt.Sprint(leads), total, least,
		})
	}
	if err := writeFirstRows(w, rows); err != nil {
		return err
	}
	return writeNotable(w, "nodes", "nodes", r.Nodes, nodeTable, func(n admin.NodeReport) int {
		// Unreachable nodes come after the rarer faults, which a lost zone would otherwise hide.
		return urgency(n.Outdated || n.DiskFull || n.FilesLost > 0 || n.ClockOffsetMS != 0, !n.Reachable, stateText(n) != "active")
	})
}

func (r view) writeFrontends(w io.Writer) error {
	if !r.summarizes(len(r.Frontends)) {
		return frontendTable(w, r.Frontends)
	}
	zones, byZone := partition(r.Frontends, func(f frontends.Frontend) string { return f.Zone })
	rows := [][]string{{"ZONE", "FRONT-ENDS", "DRAINING", "CONNECTIONS", "HIGHEST LOAD"}}
	for _, zone := range zones {
		all, connections := byZone[zone], 0
		for _, f := range all {
			connections += f.Connections
		}
		draining := count(all, func(f frontends.Frontend) bool { return f.Draining })
		top := slices.MaxFunc(all, func(a, b frontends.Frontend) int { return cmp.Compare(a.Load, b.Load) })
		rows = append(rows, []string{
			cli.OrDash(zone), fmt.Sprint(len(all)), fmt.Sprint(draining), fmt.Sprint(connections), fmt.Sprintf("%.0f %% on %s", 100*top.Load, top.ID),
		})
	}
	if err := writeFirstRows(w, rows); err != nil {
		return err
	}
	return writeNotable(w, "front-ends", "status", r.Frontends, frontendTable, func(f frontends.Frontend) int {
		return urgency(f.ClockOffsetMS != 0 || f.Email.Failing, f.Load >= loadNotable, f.Draining)
	})
}

func (r view) writeGroups(w io.Writer) error {
	if !r.summarizes(len(r.Groups)) {
		return groupTable(w, r.Groups)
	}
	var bytes int64
	for _, g := range r.Groups {
		bytes += g.Bytes
	}
	has := func(g admin.GroupReport, matches func(admin.ReplicaReport) bool) bool {
		return slices.ContainsFunc(g.Replicas, matches)
	}
	leaderless := func(g admin.GroupReport) bool { return g.Leader == "" }
	incomplete := func(g admin.GroupReport) bool {
		return has(g, func(p admin.ReplicaReport) bool {
			return p.Role == "unreachable" || p.Role == "diverged" || p.Role == "absent"
		})
	}
	behind := func(g admin.GroupReport) bool {
		return len(g.CatchingUp) > 0 || has(g, func(p admin.ReplicaReport) bool { return p.Role != "absent" && p.Lag > lagNotable })
	}
	largest := slices.MaxFunc(r.Groups, func(a, b admin.GroupReport) int { return cmp.Compare(a.Bytes, b.Bytes) })
	busiest := slices.MaxFunc(r.Groups, func(a, b admin.GroupReport) int { return cmp.Compare(a.Rate, b.Rate) })
	if err := cli.Table(w, []string{"GROUPS", "NO LEADER", "REPLICA MISSING", "REPLICA BEHIND", "SIZE", "LARGEST", "BUSIEST"}, []string{
		fmt.Sprint(len(r.Groups)), fmt.Sprint(count(r.Groups, leaderless)), fmt.Sprint(count(r.Groups, incomplete)), fmt.Sprint(count(r.Groups, behind)),
		humanize.Bytes(bytes), fmt.Sprintf("%s in group %d", humanize.Bytes(largest.Bytes), largest.Group),
		ifKnown(busiest.Rate > 0, fmt.Sprintf("%.0f commands/s in group %d", busiest.Rate, busiest.Group)),
	}); err != nil {
		return err
	}
	return writeNotable(w, "Raft groups", "groups", r.Groups, groupTable, func(g admin.GroupReport) int {
		return urgency(leaderless(g), has(g, func(p admin.ReplicaReport) bool { return p.Role == "diverged" }), behind(g), incomplete(g))
	})
}

// writeVersions prints how many nodes and front-ends run each version.
func (r view) writeVersions(w io.Writer) error {
	type release struct {
		level   uint32
		version string
	}
	nodes, fronts, all := make(map[release]int), make(map[release]int), make(map[release]bool)
	for _, n := range r.Nodes {
		key := release{n.Level, n.Version}
		nodes[key], all[key] = nodes[key]+1, true
	}
	for _, f := range r.Frontends {
		key := release{f.Level, f.Version}
		fronts[key], all[key] = fronts[key]+1, true
	}
	rows := [][]string{{"LEVEL", "VERSION", "NODES", "FRONT-ENDS"}}
	for _, key := range slices.SortedFunc(maps.Keys(all), func(a, b release) int {
		return cmp.Or(cmp.Compare(a.level, b.level), cmp.Compare(a.version, b.version))
	}) {
		rows = append(rows, []string{levelText(key.level), cli.OrDash(key.version), fmt.Sprint(nodes[key]), fmt.Sprint(fronts[key])})
	}
	if err := writeFirstRows(w, rows); err != nil {
		return err
	}
	_, err := fmt.Fprintln(w, "chatnode upgrade --all lists every node")
	return err
}

// writeNotable prints the most urgent of the items that need attention, and the command that lists all items.
func writeNotable[T any](w io.Writer, noun, command string, all []T, table func(io.Writer, []T) error, urgencyOf func(T) int) error {
	notable := slices.DeleteFunc(slices.Clone(all), func(item T) bool { return urgencyOf(item) == 0 })
	if len(notable) == 0 {
		_, err := fmt.Fprintf(w, "chatnode %s --all lists all %d %s\n", command, len(all), noun)
		return err
	}
	slices.SortStableFunc(notable, func(a, b T) int { return urgencyOf(b) - urgencyOf(a) })
	shown := notable[:min(len(notable), rowsMax)]
	fmt.Fprintf(w, "\n%s that need attention (%d of %d shown; chatnode %s --all lists all %d):\n", noun, len(shown), len(notable), command, len(all))
	return table(w, shown)
}

// urgency ranks an item by its conditions, of which the first is the most serious. It returns 0 if none holds.
func urgency(conditions ...bool) int {
	if i := slices.Index(conditions, true); i >= 0 {
		return len(conditions) - i
	}
	return 0
}

// writeFirstRows prints a header and at most rowsMax rows.
func writeFirstRows(w io.Writer, rows [][]string) error {
	shown := min(len(rows), 1+rowsMax)
	err := cli.Table(w, rows[:shown]...)
	if shown < len(rows) {
		fmt.Fprintf(w, "and %d more\n", len(rows)-shown)
	}
	return err
}

// partition groups items by a key, and also returns the sorted keys.
func partition[T any](all []T, keyOf func(T) string) (keys []string, byKey map[string][]T) {
	byKey = make(map[string][]T)
	for _, item := range all {
		byKey[keyOf(item)] = append(byKey[keyOf(item)], item)
	}
	return slices.Sorted(maps.Keys(byKey)), byKey
}

func count[T any](all []T, matches func(T) bool) (n int) {
	for _, item := range all {
		if matches(item) {
			n++
		}
	}
	return n
}
