//go:build e2e

package compat

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z-]+)  +[A-Z]`)
	flagLine    = regexp.MustCompile(`(?m)^ +(?:-[a-z], +)?--([a-z-]+(?: [a-zA-Z]+)?)  `)
	metricLine  = regexp.MustCompile(`(?m)^# TYPE (.+)$`)
)

// TestReleasedNames checks that every command, flag and metric of a release still exists, because
// scripts, unit files and dashboards refer to them. A renamed command or flag may be a hidden alias.
func TestReleasedNames(t *testing.T) {
	t.Parallel()
	currentMetrics := metricNames(t, now)
	var helps sync.Map // the current help text of each command, shared by all releases
	newestRelease(t, func(t *testing.T, old release) {
		t.Helper()
		released, compared := &clustertest.Node{Binary: old.binary}, 0
		for _, line := range commandLine.FindAllStringSubmatch(command(t, released, "--help"), -1) {
			name := line[1]
			help, ok := helps.Load(name)
			if !ok {
				help = command(t, &clustertest.Node{Binary: now}, name, "--help", "all") // fails for an unknown command
				helps.Store(name, help)
			}
			current := matches(flagLine, fmt.Sprint(help))
			for _, option := range matches(flagLine, command(t, released, name, "--help", "all")) {
				compared++
				withUnits := strings.Replace(option, " int", " size", 1) // a size still accepts a plain number of bytes
				if !slices.Contains(current, option) && !slices.Contains(current, withUnits) && !isHiddenFlag(t, name, option, current) {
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
	})
}

// isHiddenFlag reports whether the current binary accepts a flag that its help does not list.
// option and the elements of listed have the form "NAME" or "NAME TYPE".
func isHiddenFlag(t *testing.T, commandName, option string, listed []string) bool {
	t.Helper()
	name, _, hasValue := strings.Cut(option, " ")
	if slices.ContainsFunc(listed, func(o string) bool { return strings.Fields(o)[0] == name }) {
		return false
	}
	args := []string{commandName, "--help", "--" + name}
	if hasValue {
		args[2] += "=0" // valid as a string, a number and a duration
	}
	_, _, code := clustertest.Run(t, args...)
	return code == 0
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
