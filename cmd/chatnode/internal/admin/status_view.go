package admin

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/chatnode/chatnode/cmd/chatnode/internal/cli"
	"github.com/chatnode/chatnode/node/admin"
)

// The largest cluster whose status is printed in full. Scripts may parse the tables, so these limits must not shrink.
const (
	fullNodesMax     = 128
	fullFrontendsMax = 128
	fullGroupsMax    = 256
)

// Limits for the status of a larger cluster.
const (
	rowsMax     = 10 // rows in a table
	kindsMax    = 10 // kinds of message in a list
	examplesMax = 3  // messages of one kind, or names in a message
)

// view prints a cluster's status as text.
type view struct {
	admin.ClusterReport
	brief bool // summarize long tables and lists
}

func newView(r admin.ClusterReport, all bool) view {
	large := len(r.Nodes) > fullNodesMax || len(r.Frontends) > fullFrontendsMax || len(r.Groups)-1 > fullGroupsMax
	return view{r, large && !all}
}

// viewOf returns the view that the flags of a [app.reportCommand] select.
func viewOf(cmd *cobra.Command, r admin.ClusterReport) view {
	return newView(r, cli.FlagText(cmd, "all") == "true")
}

func (r view) summarizes(rows int) bool { return r.brief && rows > rowsMax }

// writeLines prints messages, such as the reasons for the health. A brief view prints a few examples of each kind, so that hundreds of
// unreachable nodes cannot hide one corrupt replica.
func (r view) writeLines(w io.Writer, prefix string, lines []string) {
	if r.brief {
		lines = r.fold(lines)
	}
	for _, line := range lines {
		fmt.Fprintln(w, prefix+cli.OneLine(line))
	}
}

// fold shortens a list of messages. It classifies them by their text, which also works for the messages of other releases: two messages are
// of one kind if they differ only in numbers and in the names of nodes and front-ends.
func (r view) fold(lines []string) (out []string) {
	names := make(map[string]bool, len(r.Nodes)+len(r.Frontends))
	for _, n := range r.Nodes {
		names[string(n.Node)] = true
	}
	for _, f := range r.Frontends {
		names[string(f.ID)] = true
	}
	var kinds []string
	byKind := make(map[string][]string)
	for _, line := range lines {
		kind := strings.Join(slices.DeleteFunc(strings.Fields(line), func(word string) bool {
			return strings.ContainsAny(word, "0123456789") || names[strings.Trim(word, ",;:()")]
		}), " ")
		if byKind[kind] == nil {
			kinds = append(kinds, kind)
		}
		byKind[kind] = append(byKind[kind], line)
	}
	left := len(lines)
	for _, kind := range kinds[:min(len(kinds), kindsMax)] {
		alike := byKind[kind]
		left -= len(alike)
		if len(alike) > examplesMax {
			out = append(out, fmt.Sprintf("%s (and %d more like this)", shortenLists(alike[0]), len(alike)-1))
			continue
		}
		for _, line := range alike {
			out = append(out, shortenLists(line))
		}
	}
	if left > 0 {
		out = append(out, fmt.Sprintf("and %d more; use --all to see them", left))
	}
	return out
}

// longList matches more than ten words that are separated by commas.
var longList = regexp.MustCompile(`[^\s,;:()]+(?:, [^\s,;:()]+){10,}`)

// shortenLists replaces most of each long list of names in a message with their number.
func shortenLists(line string) string {
	return longList.ReplaceAllStringFunc(line, func(list string) string {
		names := strings.Split(list, ", ")
		return fmt.Sprintf("%s and %d more", strings.Join(names[:examplesMax], ", "), len(names)-examplesMax)
	})
}
