package plan

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
)

// TestHardwareRequirementsSuffice checks that the machines in each row of the manual's table can serve its users at default settings.
func TestHardwareRequirementsSuffice(t *testing.T) {
	const path = "../../docs/operations/install.md"
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile(`(?m)^\| [\d,]+ \|.*B \|$`).FindAllString(string(page), -1)
	if len(rows) != 3 {
		t.Fatalf("%s has %d rows of hardware requirements, want 3", path, len(rows))
	}
	units := map[string]float64{"MiB": 1 << 20, "GiB": 1 << 30, "GB": 1e9, "TB": 1e12}
	for _, row := range rows {
		var nodes float64
		var memoryUnit, diskUnit string
		l := DefaultLoad()
		_, err := fmt.Sscanf(strings.ReplaceAll(row, ",", ""), "| %f | %f | %f | %f %s | %f %s |",
			&l.DailyUsers, &nodes, &l.NodeCores, &l.NodeMemoryBytes, &memoryUnit, &l.NodeDiskBytes, &diskUnit)
		if err != nil {
			t.Fatalf("%s: %v", row, err)
		}
		l.NodeMemoryBytes *= units[memoryUnit]
		l.NodeDiskBytes *= units[diskUnit]
		r, err := Compute(l, figures(t))
		if err != nil {
			t.Fatalf("%s: %v", row, err)
		}
		if r.Nodes != nodes || len(r.Settings) > 0 {
			t.Errorf("correct the row %s in %s. The planner prints:\n%s", row, path, summary([]Row{r}))
		}
	}
}
