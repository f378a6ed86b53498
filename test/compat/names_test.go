//go:build e2e

package compat

import (
	"regexp"
	"slices"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z-]+)  +[A-Z]`)
	flagLine    = regexp.MustCompile(`(?m)^ +(?:-[a-z], +)?--([a-z-]+(?: [a-zA-Z]+)?)  `)
	metricLine  = regexp.MustCompile(`(?m)^# TYPE (.+)$`)
)

// TestReleasedNames checks that every command, flag and metric of the previous release still exists, because
// scripts, unit files and dashboards refer to them.
func TestReleasedNames(t *testing.T) {
	t.Parallel()
	currentMetrics := metricNames(t, now)
	old := previousRelease(t)
	released, compared := &clustertest.Node{Binary: old.binary}, 0
	for _, line := range commandLine.FindAllStringSubmatch(command(t, released, "--help"), -1) {
		name := line[1]
		help := command(t, &clustertest.Node{Binary: now}, name, "--help", "all") // fails for an unknown command
		current := matches(flagLine, help)
		for _, option := range matches(flagLine, command(t, released, name, "--help", "all")) {
			compared++
			if !slices.Contains(current, option) {
				t.Errorf("%s --%s was removed or has a different type", name, option)
			}
		}
	}
	for _, metric := range metricNames(t, old.binary) {
		compared++
		if !slices.Contains(currentMetrics, metric) {
			t.Errorf("the metric %s was removed or has a different type", metric)
		}
	}
	if compared < 100 {
		t.Errorf("only %d names were compared", compared)
	}
}

// metricNames returns the name and type of each metric that a new node of the binary exports.
func metricNames(t *testing.T, binary string) []string {
	t.Helper()
	c := clustertest.New(t, clustertest.Config{Groups: 1})
	n := c.Add(t)
	n.Binary = binary
	n.Start(t)
	defer n.Kill(t)
	metrics, err := c.Get(n.URL()+"/metrics", "")
	noError(t, err)
	return matches(metricLine, string(metrics))
}

// matches returns the first submatch of each match of pattern in text.
func matches(pattern *regexp.Regexp, text string) (all []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	return all
}
