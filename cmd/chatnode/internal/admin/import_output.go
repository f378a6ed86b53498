package admin

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/chatnode/chatnode/chat"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer"
	"github.com/chatnode/chatnode/cmd/chatnode/internal/importer/source"
)

// printImport prints the summary of an import.
func (a *app) printImport(r *importer.Report, withLinks bool) error {
	kinds, unchanged, existing, unclaimed := map[string]int{}, 0, 0, 0
	for _, c := range r.Conversations {
		switch {
		case c.Error != "":
		case c.Public:
			kinds["public"]++
		default:
			kinds[c.Kind]++
		}
		if c.Unchanged {
			unchanged++
		}
	}
	for _, u := range r.Users {
		if u.Existing {
			existing++
		}
		if u.Claimable {
			unclaimed++
		}
	}
	var out strings.Builder
	heading := "Imported"
	if r.DryRun {
		heading = "Would import"
	}
	line := func(n int, format string, args ...any) {
		fmt.Fprintf(&out, "%10s  %s\n", strconv.Itoa(n), cli.OneLine(fmt.Sprintf(format, args...)))
	}
	fmt.Fprintf(&out, "%s:\n", heading)
	line(len(r.Users), "users (%d with existing accounts)", existing)
	line(kinds["public"], "public channels")
	line(kinds[chat.Channel.String()], "private channels")
	line(kinds[chat.Group.String()], "group conversations")
	line(kinds[chat.Direct.String()], "direct conversations")
	line(r.Messages, "messages (including %d replies in threads)", r.Replies)
	line(r.Reactions, "reactions")
	line(r.Pins, "pins")
	line(r.Attachments, "attachments")
	if r.Pictures > 0 {
		line(r.Pictures, "profile pictures")
	}
	if r.Emoji > 0 {
		line(r.Emoji, "custom emoji")
	}
	section := func(heading string, counts []source.Count) {
		if len(counts) > 0 {
			fmt.Fprintf(&out, "%s:\n", heading)
		}
		for _, c := range counts {
			if c.Example == "" {
				line(c.Count, "%s: %s", c.What, c.Why)
			} else {
				line(c.Count, "%s: %s (see %.80s)", c.What, c.Why, c.Example)
			}
		}
	}
	if slices.ContainsFunc(r.Conversations, func(c importer.ConversationReport) bool { return c.Continued }) {
		fmt.Fprintf(&out, "New in this run: %s.\n", describeAdded(r.Added))
	}
	section("Changed", r.Changed)
	section("Omitted", r.Omitted)
	if unchanged > 0 {
		fmt.Fprintf(&out, "An earlier run had already imported %d of the %d conversations.\n", unchanged, len(r.Conversations))
	}
	if unclaimed > 0 && !withLinks {
		fmt.Fprintf(&out, "%d of the accounts have no password yet: create or email their links with chatnode user links.\n", unclaimed)
	}
	return a.Printf("%s", out.String())
}

func describeAdded(a importer.Added) string {
	var parts []string
	add := func(n int, noun string) {
		if n == 1 {
			parts = append(parts, "1 "+noun)
		} else if n > 1 {
			parts = append(parts, fmt.Sprintf("%d %ss", n, noun))
		}
	}
	add(a.Messages, "message")
	add(a.Attachments, "attachment")
	add(a.Edits, "edit")
	add(a.Deletions, "deletion")
	add(a.Reactions, "reaction change")
	add(a.Pins, "pin change")
	add(a.Memberships, "membership change")
	add(a.Settings, "settings change")
	return cmp.Or(strings.Join(parts, ", "), "no changes to conversations")
}

// importFailures returns an error that lists the conversations which were not imported completely.
func importFailures(r *importer.Report) error {
	const listedMax = 20
	var all []error
	for _, c := range r.Conversations {
		if c.Error != "" {
			all = append(all, fmt.Errorf("%s was not imported completely: %s", c.Conv, c.Error))
		}
	}
	if len(all) > listedMax {
		all = append(all[:listedMax], fmt.Errorf("%d more conversations were not imported completely: --json lists them all", len(all)-listedMax))
	}
	return errors.Join(all...)
}
