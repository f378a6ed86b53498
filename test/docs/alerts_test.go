package docs

import (
	"regexp"
	"strings"
	"testing"
)

// TestEveryAlertIsDocumented checks that the monitoring page has a row for each alerting rule,
// with the rule's "for" duration, and that the page mentions no other alerts.
func TestEveryAlertIsDocumented(t *testing.T) {
	const path = "docs/operations/monitoring.md"
	page := read(t, path)
	alerts := regexp.MustCompile(`(?s)alert: (\w+)\n.*? for: (\w+)\n`).FindAllStringSubmatch(read(t, "deploy/prometheus/rules.yaml"), -1)
	for _, m := range alerts {
		if !regexp.MustCompile("`" + m[1] + "`[^|]*\\|[^|]+\\| " + m[2] + " \\|").MatchString(page) {
			t.Errorf("%s has no row for %s with the duration %s", path, m[1], m[2])
		}
	}
	if rows := strings.Count(page, "`Chatnode"); rows != len(alerts) {
		t.Errorf("%s mentions %d alerts, want %d", path, rows, len(alerts))
	}
}
