package plan

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
)

// Print writes the rows as a table with the formulas and figures below it.
func Print(w io.Writer, rows []Row, f Figures) error {
	var b strings.Builder
	b.WriteString(summary(rows))
	if f.EntryMicros == 0 {
		b.WriteString("\nThe figures lack raft_entry_cpu_us, so the CPU estimate can be 20 times too low. Measure new ones with chatbench calibrate.\n")
	}
	if f.RewriteRate == 0 {
		b.WriteString("\nThe figures lack the costs of uncached data and maintenance. Add them with chatbench scale --figures FILE --write-figures FILE.\n")
	}
	if f.LeaseMicros == 0 {
		b.WriteString("\nThe figures lack the costs of the list index and of links, which matter in large clusters. chatbench calibrate includes them.\n")
	}
	fmt.Fprintf(&b, "\nFormulas\n  %s\n\nFigures (%s; %s)\n", strings.Join(Formulas(), "\n  "), f.Machine, f.Command)
	for line := range slices.Chunk(f.all(), 4) {
		for _, v := range line {
			fmt.Fprintf(&b, "  %s %g", v.name, *v.value)
		}
		b.WriteString("\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// summary returns the table and the limits that its loads reach.
func summary(rows []Row) string {
	var b strings.Builder
	tw := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	line := func(name string, cell func(Row) string) {
		cells := []string{name}
		for _, r := range rows {
			cells = append(cells, cell(r))
		}
		fmt.Fprintln(tw, strings.Join(cells, "\t")+"\t")
	}
	line("daily users", func(r Row) string { return Count(r.DailyUsers) })
	line("sends per day", func(r Row) string { return Count(r.SendsPerDay) })
	line("sends/s at the peak", func(r Row) string { return Count(r.SendsPerSec) })
	line("commands/s at the peak", func(r Row) string { return Count(r.CommandsPerSec) })
	line("read positions/s at the peak", func(r Row) string { return Count(r.MarksPerSec) })
	line("lists/s at the peak", func(r Row) string { return Count(r.ListsPerSec) })
	line("pushes/s at the peak", func(r Row) string { return Count(r.PushesPerSec) })
	line("deliveries/s at the peak", func(r Row) string { return Count(r.Deliveries) })
	line("users online", func(r Row) string { return Count(r.UsersOnline) })
	line("connections", func(r Row) string { return Count(r.Connections) })
	line("heartbeats/s", func(r Row) string { return Count(r.Heartbeats) })
	line("groups", func(r Row) string { return Count(r.Groups) })
	line("commands per Raft entry", func(r Row) string { return fmt.Sprintf("%.1f", r.Batch) })
	line("peer requests per list", func(r Row) string { return fmt.Sprintf("%.1f", r.List) })
	line("cores, store", func(r Row) string { return Count(r.StoreCores) })
	line("cores, front-end", func(r Row) string { return Count(r.FrontCores) })
	line("disk per day", func(r Row) string { return Bytes(r.DiskPerDay) })
	line("disk", func(r Row) string { return Bytes(r.DiskBytes) })
	line("memory of connections", func(r Row) string { return Bytes(r.MemoryBytes) })
	line("nodes", func(r Row) string { return Count(r.Nodes) + " (" + r.Bound + ")" })
	line("in clusters", func(r Row) string { return Count(r.ClustersOfNodes) })
	line("or store nodes", func(r Row) string { return Count(r.StoreNodes) + " (" + r.StoreBound + ")" })
	line("and front-ends", func(r Row) string { return Count(r.Frontends) })
	line("in clusters", func(r Row) string { return Count(r.Clusters) })
	hours := func(name string, value func(Row) float64) {
		line(name, func(r Row) string { return fmt.Sprintf("%.1f h", value(r)) })
	}
	line("cores, maintenance", func(r Row) string { return Count(r.MaintenanceCores * r.Clusters) })
	line("cores/node, links and polls", func(r Row) string { return fmt.Sprintf("%.1f", r.OverheadCores) })
	line("memory/node, links, follows", func(r Row) string { return Bytes(r.OverheadBytes) })
	line("connected memberships/group", func(r Row) string { return Count(r.Memberships) })
	hours("purge", func(r Row) float64 { return r.PurgeHours })
	hours("scrub", func(r Row) float64 { return r.ScrubHours })
	hours("first backup", func(r Row) float64 { return r.FirstBackupHours })
	hours("full backup", func(r Row) float64 { return r.BackupHours })
	line("changed between backups", func(r Row) string { return fmt.Sprintf("%.1f%%", 100*r.BackupShare) })
	line(fmt.Sprint("size of ", keptBackups, " backups"), func(r Row) string { return Bytes(r.BackupsBytes * r.Clusters) })
	hours("restore", func(r Row) float64 { return r.RestoreHours })
	line("destination must deliver", func(r Row) string { return Bytes(r.RestoreRate) + "/s" })
	hours("snapshot of a group", func(r Row) float64 { return r.SnapshotHours })
	hours("replace a node", func(r Row) float64 { return r.ReplaceHours })
	hours("reindex a node", func(r Row) float64 { return r.ReindexHours })
	hours("move a tenth of the slots", func(r Row) float64 { return r.MoveHours })
	line("extrapolated", func(r Row) string { return map[bool]string{false: "no", true: "yes"}[r.Extrapolated] })
	if slices.ContainsFunc(rows, func(r Row) bool { return r.AttachmentCount > 0 }) {
		line("attachments", func(r Row) string { return Count(r.AttachmentCount) })
		line("their part of the disk", func(r Row) string { return Bytes(r.AttachmentDiskBytes) })
		line("attachment bucket", func(r Row) string { return Bytes(r.AttachmentBucketBytes) })
		line("memory/node, attachments", func(r Row) string { return Bytes(r.ReconcileBytes) })
		line("temporary files of a backup", func(r Row) string { return Bytes(r.BackupTempBytes) })
	}
	_ = tw.Flush() // a strings.Builder cannot fail
	return b.String() + limits(rows) + several(rows)
}

// limits names the limits of a growing cluster, and the settings that each row needs.
func limits(rows []Row) string {
	if len(rows) == 0 || rows[0].LastLimit == "" {
		return ""
	}
	var b strings.Builder
	r := rows[0] // the limits are the same in every row
	if r.FirstLimit == r.LastLimit {
		fmt.Fprintf(&b, "\nFirst limit: %s, at %s users.\n", r.lastCeiling, Count(r.FirstLimitUsers))
	} else {
		fmt.Fprintf(&b, "\nFirst limit: %s, at %s users.\n", r.FirstLimit, Count(r.FirstLimitUsers))
		fmt.Fprintf(&b, "With other settings, one cluster grows until it reaches %s, at %s users.\n", r.lastCeiling, Count(r.LastLimitUsers))
	}
	var users []string // of consecutive rows with the same settings
	for i, r := range rows {
		users = append(users, Count(r.DailyUsers))
		if i+1 < len(rows) && slices.Equal(r.Settings, rows[i+1].Settings) {
			continue
		}
		if len(r.Settings) > 0 {
			fmt.Fprintf(&b, "Settings for %s users:\n  %s\n", strings.Join(users, " and "), strings.Join(r.Settings, "\n  "))
		}
		users = nil
	}
	return b.String()
}

// several says for which rows one cluster is not enough, and what each of theirs has.
func several(rows []Row) string {
	var b strings.Builder
	for _, r := range rows {
		if n := r.Clusters; n > 1 {
			fmt.Fprintf(&b, "  %s users: %s clusters, because a cluster has at most %s.\n"+
				"    Each has %s users, %s store nodes, %s front-ends and %s groups.\n",
				Count(r.DailyUsers), Count(n), r.ceiling,
				Count(r.DailyUsers/n), Count(r.StoreNodes/n), Count(r.Frontends/n), Count(r.Groups/n))
			fmt.Fprintf(&b, "    One cluster would need %s.\n", strings.Join(r.Exceeded, ", and "))
			if r.outgrowsDisks {
				fmt.Fprintf(&b, "    One cluster needs larger disks (%s per node) or shorter retention (%.0f days fit).\n",
					Bytes(r.NodeDiskBytesMin), r.RetentionDaysMax)
			}
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return "\nOne cluster is not enough for\n" + b.String() + "  Clusters are independent: users in different clusters cannot share a conversation.\n"
}

// Count writes a number with a unit of thousands, to three digits.
func Count(v float64) string {
	return scaled(math.Ceil(v), 1000, []string{"", " k", " M", " G", " T", " P"})
}

// Bytes writes a size with a decimal unit, to three digits.
func Bytes(v float64) string {
	return scaled(v, 1000, []string{" B", " kB", " MB", " GB", " TB", " PB", " EB"})
}

func scaled(v, base float64, units []string) string {
	i := 0
	for v >= base*0.9995 && i < len(units)-1 {
		v /= base
		i++
	}
	switch {
	case i == 0 || v >= 99.95:
		return fmt.Sprintf("%.0f%s", v, units[i])
	case v >= 9.995:
		return fmt.Sprintf("%.1f%s", v, units[i])
	}
	return fmt.Sprintf("%.2f%s", v, units[i])
}
