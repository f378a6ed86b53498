//go:build e2e

package alerts

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chatnode/chatnode/internal/testkit/launch"
	"github.com/chatnode/chatnode/test/e2e/clustertest"
)

// prometheus is a running server.
type prometheus struct {
	t    *testing.T
	addr string
}

// hurried shortens the waits of an expression or a rule. promtool tests them at their full length.
func hurried(text string) string {
	text = regexp.MustCompile(`for: \w+`).ReplaceAllString(text, "for: 0s")
	return strings.NewReplacer("offset 1m", "offset 2s", "offset 2m", "offset 2s", "[5m]", "[30s]").Replace(text)
}

// startPrometheus scrapes the debug ports of the processes, by job, each second.
func startPrometheus(t *testing.T, jobs map[string][]*clustertest.Node) *prometheus {
	t.Helper()
	bin, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip("SKIPPED: prometheus is not installed")
	}
	rules, err := os.ReadFile("../../../deploy/prometheus/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	config := []string{"global: {scrape_interval: 1s, evaluation_interval: 1s}", "rule_files: [rules.yaml]", "scrape_configs:"}
	for job, nodes := range jobs {
		config = append(config, "- job_name: "+job, "  static_configs:")
		for _, n := range nodes {
			config = append(config, fmt.Sprintf("  - {targets: [%q], labels: {instance: %s}}", n.Debug, n.ID))
		}
	}
	dir, p := t.TempDir(), &prometheus{t, clustertest.Addr(t)}
	for name, content := range map[string]string{"rules.yaml": hurried(string(rules)), "prometheus.yaml": strings.Join(config, "\n")} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	server := &launch.Process{Name: "prometheus", Path: bin, Log: filepath.Join(dir, "log"), Args: []string{
		"--config.file", filepath.Join(dir, "prometheus.yaml"), "--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", p.addr,
	}}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server.Kill()
		if t.Failed() {
			t.Log(server.Tail(10))
		}
	})
	return p
}

// get asks the server's API.
func (p *prometheus) get(path string, data any) error {
	res, err := http.Get("http://" + p.addr + "/api/v1/" + path)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	answer := struct {
		Error string
		Data  any
	}{Data: data}
	if err := json.NewDecoder(res.Body).Decode(&answer); err != nil || answer.Error != "" {
		return fmt.Errorf("%s %s (%v)", res.Status, answer.Error, err) //nolint:errorlint // it may be nil
	}
	return nil
}

// query gives the labels of the series that have a number.
func (p *prometheus) query(expr string) (series []map[string]string, err error) {
	var data struct {
		Result []struct {
			Metric map[string]string
			Value  [2]any
		}
	}
	err = p.get("query?query="+url.QueryEscape(expr), &data)
	for _, r := range data.Result {
		if r.Value[1] != "NaN" {
			series = append(series, r.Metric)
		}
	}
	return series, err
}

// answers waits until an expression has a value. A comparison is made to give 0 in place of nothing, so an empty
// answer means a wrong name, or labels that do not match.
func (p *prometheus) answers(expr string) {
	p.t.Helper()
	expr = regexp.MustCompile(`\s(==|<|>)( bool)? `).ReplaceAllString(hurried(expr), " $1 bool ")
	clustertest.Until(p.t, expr, func() error {
		series, err := p.query(expr)
		if err == nil && len(series) == 0 {
			err = errors.New("no value")
		}
		return err
	})
}

// firing waits until exactly these alerts of a job fire, each with the member or the instance that it is about.
// A busy machine may cause those that judge time, so they count only where they are wanted.
func (p *prometheus) firing(job string, want ...string) {
	p.t.Helper()
	slices.Sort(want)
	incidental := regexp.MustCompile(`^(\w+Slow|LeadersChange|DiskFillsUp|ReplicaBehind|RequestsFail)\b`)
	clustertest.Until(p.t, "the alerts of "+job, func() error {
		series, err := p.query(`ALERTS{alertstate="firing", job="` + job + `"}`)
		var got []string
		for _, labels := range series {
			about := labels["member"] + labels["instance"]
			name := strings.TrimSpace(strings.TrimPrefix(labels["alertname"], "Chatnode") + " " + about)
			if slices.Contains(want, name) || !incidental.MatchString(name) {
				got = append(got, name)
			}
		}
		slices.Sort(got)
		if got = slices.Compact(got); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("firing: %q, want %q", got, want)
		}
		return err
	})
	p.t.Logf("%s: firing %q", job, want)
}
