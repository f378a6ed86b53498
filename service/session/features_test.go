package session

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestEveryCapabilityIsDocumented(t *testing.T) {
	const page = "docs/reference/websocket-api.md"
	text, err := os.ReadFile("../../" + page)
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(text), "| Feature | Enables |\n|---|---|\n")
	table, _, _ = strings.Cut(table, "\n\n")
	var documented []string
	for row := range strings.Lines(table) {
		for name := range strings.SplitSeq(strings.Split(row, "|")[1], ",") {
			documented = append(documented, strings.Trim(name, " `"))
		}
	}
	for _, c := range capabilities {
		if i := slices.Index(documented, c.name); i >= 0 {
			documented = slices.Delete(documented, i, i+1)
		} else {
			t.Errorf("%s is missing from the table of features in %s, or is declared twice", c.name, page)
		}
	}
	for _, name := range documented {
		t.Errorf("%s lists the feature %s twice, or features.go does not declare it", page, name)
	}
}
