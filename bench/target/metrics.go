package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
)

// Metric reads a metric from every node that has it. A name without labels selects all of its series.
func (t *Target) Metric(ctx context.Context, name string) (values []float64, err error) {
	line := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(name) + `(?:\{.*\})? (.+)`)
	for _, n := range t.Nodes {
		found, err := t.scrape(ctx, n.URL+"/metrics", line)
		if err != nil {
			return nil, fmt.Errorf("metrics of %s: %w", n.ID, err)
		}
		values = append(values, found...)
	}
	return values, nil
}

// liveFields matches the runtime memory statistics at the end of a heap profile.
var liveFields = regexp.MustCompile(`(?m)^# (?:HeapAlloc|Stack) = (\d+)`)

// Live returns the heap and stack memory that the processes use after a garbage collection. It returns 0 if the pprof ports are
// not open.
func (t *Target) Live(ctx context.Context) (sum int64, err error) {
	for _, n := range t.all() {
		if n.Debug == "" {
			return 0, nil
		}
		// Pooled buffers survive one collection, so the first request only forces that one.
		url := "http://" + n.Debug + "/debug/pprof/heap?gc=1"
		if _, err := t.scrape(ctx, url, liveFields); err != nil {
			return 0, fmt.Errorf("memory of %s: %w", n.ID, err)
		}
		found, err := t.scrape(ctx, url+"&debug=1", liveFields)
		if err != nil || len(found) != 2 {
			return 0, fmt.Errorf("memory of %s: %w", n.ID, cmp.Or(err, errors.New("the value is missing from the profile")))
		}
		sum += int64(found[0] + found[1])
	}
	return sum, nil
}

// scrape returns the numbers that a pattern captures in an HTTP response.
func (t *Target) scrape(ctx context.Context, url string, pattern *regexp.Regexp) (values []float64, err error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+t.Token)
	resp, err := t.HTTP.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the node returned %s", resp.Status)
	}
	page, err := io.ReadAll(resp.Body)
	for _, m := range pattern.FindAllSubmatch(page, -1) {
		v, malformed := strconv.ParseFloat(string(m[1]), 64)
		values, err = append(values, v), cmp.Or(err, malformed)
	}
	return values, err
}
