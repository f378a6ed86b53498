//go:build e2e

package compat

import (
	"regexp"
	"testing"

	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

var (
	commandLine = regexp.MustCompile(`(?m)^  ([a-z-]+)  +[A-Z]`)
	flagLine    = regexp.MustCompile(`(?m)^ +(?:-[a-z], +)?--([a-z-]+(?: [a-zA-Z]+)?)  `)
	metricLine  = regexp.MustCompile(`(?m)^# TYPE (.+)$`)
)

// TestReleasedNames: every command, flag and metric of a released version is there today. Scripts,
// unit files and dashboards name them.
func TestReleasedNames(t *testing.T) {
	t.Parallel()
	eachRelease(t, func(t *testing.T, old release) {
		t.Helper()
		names := func(binary string) map[string]bool {
			all := map[string]bool{}
			c := clustertest.New(t, clustertest.Config{Groups: 1})
			n := c.Add(t)
			n.Binary = binary
			for _, name := range commandLine.FindAllStringSubmatch(command(t, n, "--help"), -1) {
				for _, flag := range flagLine.FindAllStringSubmatch(command(t, n, name[1], "--help"), -1) {
					all[name[1]+" --"+flag[1]] = true
				}
			}
			n.Start(t)
			metrics, err := c.Get(n.URL()+"/metrics", "")
			if err != nil {
				t.Fatal(err)
			}
			for _, name := range metricLine.FindAllStringSubmatch(string(metrics), -1) {
				all[name[1]] = true
			}
			return all
		}
		today, released := names(now), names(old.binary)
		if len(released) < 100 {
			t.Errorf("only %d names are compared", len(released))
		}
		for name := range released {
			if !today[name] {
				t.Errorf("%s is gone", name)
			}
		}
	})
}
