package rebuild

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/service/backup"
)

// This file compares a backup with the history that the operator expects.

// checkHistory sets c.warnings and shows them. A dry run shows them only at its end, which follows at once. A restore that would replace
// newer or other data does not begin without consent, because the next step of the procedure deletes that data.
func (c *coordinator) checkHistory() error {
	lastWrites := map[string]time.Time{} // by abandoned cluster
	for _, o := range c.opened {
		if old := o.Abandoned; old != nil && !old.LastWrite.Before(lastWrites[old.Cluster]) {
			lastWrites[old.Cluster] = old.LastWrite
		}
	}
	if len(lastWrites) > 0 {
		if err := c.events.send(&Event{Abandoned: slices.Sorted(maps.Keys(lastWrites))}); err != nil {
			return err
		}
	}
	canCancel := len(lastWrites) > 0 && !c.spec.RolledBack
	for _, o := range c.opened {
		if _, known := lastWrites[o.Abandons]; !known && o.Abandons != "" { // the node's disk has been emptied
			lastWrites[o.Abandons] = time.Time{}
		}
	}
	first := c.opened[0]
	var losses []string
	if !c.spec.Recover { // a recovery refuses to mix clusters, and uses the backup only where it is newer
		losses = historyWarnings(first.From, c.spec.At, lastWrites)
	}
	c.warnings = slices.Concat(losses, first.Nested)
	needsConsent := len(losses) > 0 && !c.spec.AcceptLoss && c.savedPlan() == nil
	switch {
	case needsConsent && c.spec.DryRun:
		c.warnings = append(c.warnings, "the restore requires --accept-loss")
	case needsConsent:
		return chat.Plain(op, chat.Conflict, strings.Join(c.warnings, ".\n")+".\nNothing was written. To restore this backup anyway, add --accept-loss", nil)
	}
	if c.spec.DryRun || len(c.warnings) == 0 {
		return nil
	}
	var notes []string
	for _, warning := range c.warnings {
		notes = append(notes, "WARNING: "+warning)
	}
	if canCancel {
		notes = append(notes, "if that is a mistake, stop this command and run chatnode init --cancel; the old data is still intact")
	}
	return c.events.sendNotes(notes)
}

// historyWarnings compares the restored state with the data that the nodes have abandoned. `at` is the time that the operator has asked for.
func historyWarnings(from *Origin, at time.Time, lastWrites map[string]time.Time) (warnings []string) {
	clusters := slices.Sorted(maps.Keys(lastWrites))
	if len(clusters) > 1 {
		warnings = append(warnings, "the nodes have abandoned different clusters: "+strings.Join(clusters, ", "))
	}
	for _, cluster := range clusters {
		last := lastWrites[cluster]
		switch {
		case cluster != from.Cluster:
			written := ""
			if !last.IsZero() {
				written = ", whose data was last written at " + backup.FormatTime(last)
			}
			warnings = append(warnings, fmt.Sprintf("the backup is of cluster %s and ends at %s, but the nodes have abandoned another cluster, %s%s: "+
				"nothing that was written to %[3]s is restored", from.Cluster, backup.FormatTime(from.Until), cluster, written))
		case at.IsZero() && last.After(from.Until.Add(backupLead)):
			warnings = append(warnings, fmt.Sprintf("the backup ends at %s, but the abandoned data of cluster %s was last written %s later, at %s: "+
				"if that data is intact, returning to it or recovering it with chatnode init --recover loses less",
				backup.FormatTime(from.Until), cluster, last.Sub(from.Until).Round(time.Second), backup.FormatTime(last)))
		}
	}
	return warnings
}
