package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/chatnode/chatnode/bench"
)

// run is the results of one side of a report: the current one, or the baseline.
type run struct {
	baseline bool
	results  []*bench.Result
	points   []*point // in the order of their first results
}

// point is one measurement, with all its repetitions.
type point struct {
	*bench.Result        // the first repetition
	key           string // identifies the same measurement in another run
	name          string // tells it from the other points of its workload
	baseline      bool
	repetitions   []*bench.Result
	merged        map[string]bench.Latency // of all repetitions; only latencies that have samples
}

func newRun(results []bench.Result, baseline bool) (*run, error) {
	r := &run{baseline: baseline}
	severalSystems := false
	for i := range results {
		r.results = append(r.results, &results[i])
		severalSystems = severalSystems || results[i].System != results[0].System
	}
	identity := func(res *bench.Result) string { return res.Workload + "\x00" + res.System + "\x00" + res.Label }
	byKey := make(map[string]*point)
	for i, variant := range variants(r.results, identity, settings) {
		res := r.results[i]
		key := identity(res) + variant
		p := byKey[key]
		if p == nil {
			p = &point{Result: res, key: key, name: describe(res) + variant, baseline: baseline}
			if severalSystems {
				p.name += ", " + res.System
			}
			byKey[key], r.points = p, append(r.points, p)
		}
		p.repetitions = append(p.repetitions, res)
	}
	for _, p := range r.points {
		if err := p.merge(); err != nil {
			return nil, fmt.Errorf("%s: %w", p.title(), err)
		}
	}
	return r, nil
}

// notes returns what the results say about the limits of the run.
func (r *run) notes() (notes []string) {
	for _, res := range r.results {
		notes = appendNew(notes, res.Notes...)
	}
	return notes
}

// counterpart returns the run's point for the same measurement as p, or nil.
func (r *run) counterpart(p *point) *point {
	if i := slices.IndexFunc(r.points, func(own *point) bool { return own.key == p.key }); i >= 0 {
		return r.points[i]
	}
	return nil
}

// paired returns the points of both runs. Each point of the baseline follows its counterpart, if it has one.
func paired(now, baseline *run) (all []*point) {
	for _, p := range now.points {
		all = append(all, p)
		if before := baseline.counterpart(p); before != nil {
			all = append(all, before)
		}
	}
	for _, p := range baseline.points {
		if now.counterpart(p) == nil {
			all = append(all, p)
		}
	}
	return all
}

// title names the point among those of all workloads.
func (p *point) title() string {
	if strings.HasPrefix(p.name, p.Workload) { // as in the labels of chatbench compare
		return capitalize(p.name)
	}
	return capitalize(p.Workload) + ", " + p.name
}

// marked adds to a text that it belongs to the baseline, if it does.
func marked(text string, baseline bool) string {
	if baseline {
		return text + " (baseline)"
	}
	return text
}

// rate is the median number of operations per second, or 0 if it was not measured.
func (p *point) rate() float64 {
	var rates []float64
	for _, res := range p.repetitions {
		rates = append(rates, res.Rate)
	}
	return bench.Median(rates)
}

func (p *point) merge() error {
	byName := make(map[string][]bench.Latency)
	for _, res := range p.repetitions {
		for name, l := range res.Latency {
			if l.Count > 0 {
				byName[name] = append(byName[name], l)
			}
		}
	}
	p.merged = make(map[string]bench.Latency)
	for name, all := range byName {
		merged, err := mergeLatencies(all)
		if err != nil {
			return err
		}
		p.merged[name] = merged
	}
	return nil
}

// mergeLatencies adds up histograms. The drivers of other systems report only percentiles, whose medians then have to do.
func mergeLatencies(all []bench.Latency) (bench.Latency, error) {
	if slices.ContainsFunc(all, func(l bench.Latency) bool { return l.HDR == "" }) {
		var merged bench.Latency
		var p50, p99 []float64
		for _, l := range all {
			merged.Count, merged.Max = merged.Count+l.Count, max(merged.Max, l.Max)
			p50, p99 = append(p50, l.P50), append(p99, l.P99)
		}
		merged.P50, merged.P99 = bench.Median(p50), bench.Median(p99)
		return merged, nil
	}
	sum := bench.NewHistogram()
	for _, l := range all {
		h, err := l.Histogram()
		if err != nil {
			return bench.Latency{}, err
		}
		sum.Merge(h)
	}
	return sum.Latency(), nil
}

// number reads a number of a result's configuration. Its type depends on whether the result has been in a file.
func number(r *bench.Result, name string) (float64, bool) {
	switch v := r.Config[name].(type) {
	case float64:
		return v, true
	case int:
		return float64(v), true
	case int64:
		return float64(v), true
	}
	return 0, false
}

// settings returns a phrase for each circumstance that may make two results incomparable. A setting that is off has none.
func settings(r *bench.Result) map[string]string {
	all := map[string]string{"version": r.Versions.System}
	if r.Cluster.Kind != "" {
		all["cluster kind"] = string(r.Cluster.Kind) + " cluster"
	}
	for name, value := range r.Config {
		title := strings.ReplaceAll(name, "_", " ")
		if n, ok := number(r, name); ok && n != 0 {
			all[name] = fmt.Sprintf("%s %g", title, n)
		} else if text, ok := value.(string); ok {
			all[name] = text
		} else if value == true {
			all[name] = title
		}
	}
	delete(all, "turn") // numbers the repetitions
	if share, _ := number(r, "share"); share > 0 {
		delete(all, "rate") // follows from a measured maximum
	}
	return all
}

// variants returns a suffix for the name of each result: the settings in which it differs from others of its group.
func variants(results []*bench.Result, group func(*bench.Result) string, settingsOf func(*bench.Result) map[string]string) []string {
	first := make(map[string]map[string]string) // by group, the settings of its first result
	differing := make(map[string][]string)      // by group, the names of settings
	for _, r := range results {
		g, own := group(r), settingsOf(r)
		if first[g] == nil {
			first[g] = own
		}
		differing[g] = appendNew(differing[g], differences(first[g], own)...)
	}
	suffixes := make([]string, len(results))
	for i, r := range results {
		own := settingsOf(r)
		for _, name := range slices.Sorted(slices.Values(differing[group(r)])) {
			if own[name] != "" {
				suffixes[i] += ", " + own[name]
			}
		}
	}
	return suffixes
}

// differences returns the sorted names of the settings that are not the same in a and b.
func differences(a, b map[string]string) []string {
	both := maps.Clone(a)
	maps.Copy(both, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(name string) bool { return a[name] == b[name] })
}

// appendNew appends the items that the list does not have yet.
func appendNew[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}
