package docs

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/config"
	"github.com/chatnode/chatnode/node"
)

// TestEverySettingIsDocumented: docs/configuration.md has a row for each key, with
// its flag and its default.
func TestEverySettingIsDocumented(t *testing.T) {
	page := read(t, "docs/configuration.md")
	known := make(map[string]bool)
	for _, s := range config.Values(node.Default()) {
		known[s.Key] = true
		row := regexp.MustCompile("(?m)^\\| `" + regexp.QuoteMeta(s.Key) + "` \\|(.*)\\|$").FindStringSubmatch(page)
		if row == nil {
			t.Errorf("docs/configuration.md has no row for the setting %s", s.Key)
			continue
		}
		cells := strings.Split(row[1], "|")
		flag := "none"
		if s.Flag != "" {
			flag = "`--" + s.Flag + "`"
		}
		if got := strings.TrimSpace(cells[0]); got != flag {
			t.Errorf("%s: docs/configuration.md says that its flag is %s, the command has %s", s.Key, got, flag)
		}
		if s.Key == "node_id" { // the host's name
			continue
		}
		want := fmt.Sprintf("`%v`", s.Value)
		if want == "``" || want == "`[]`" {
			want = "none"
		}
		if got := strings.TrimSpace(cells[1]); !strings.HasPrefix(got, want) {
			t.Errorf("%s: docs/configuration.md says that its default is %s, the code has %s", s.Key, got, want)
		}
	}
	for _, m := range regexp.MustCompile("(?m)^\\| `([a-z_]+(?:\\.[a-z_]+)?)` \\| (?:`--|none)").FindAllStringSubmatch(page, -1) {
		if !known[m[1]] {
			t.Errorf("docs/configuration.md has a row for %s, which is no setting", m[1])
		}
	}
}

var metric = regexp.MustCompile("[\"`](chatnode_[a-z_]+)[\"`]")

// TestEveryMetricIsDocumented: what is measured is explained, and what is
// explained is measured.
func TestEveryMetricIsDocumented(t *testing.T) {
	source, page := read(t, "internal/obs/obs.go"), read(t, "docs/monitoring.md")
	for _, text := range files(t, func(path string) bool {
		return strings.HasPrefix(path, "node/") && strings.HasSuffix(path, "metrics.go")
	}) {
		source += text
	}
	names := func(text string) map[string]bool {
		out := make(map[string]bool)
		for _, m := range metric.FindAllStringSubmatch(text, -1) {
			out[m[1]] = true
		}
		return out
	}
	have, told := names(source), names(page)
	for name := range have {
		if !told[name] {
			t.Errorf("docs/monitoring.md does not explain the metric %s", name)
		}
	}
	for name := range told {
		if !have[name] {
			t.Errorf("docs/monitoring.md explains the metric %s, which does not exist", name)
		}
	}
}
