package report

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"

	"github.com/chatnode/chatnode/bench"
)

//go:embed page.html.tmpl
var pageText string

// Report is the content of one page.
type Report struct {
	Title    string
	Results  []bench.Result
	Baseline []bench.Result // an earlier run to compare with; optional
	PlotDir  string         // if set, the plots are also written there as files
}

// page is what the template shows.
type page struct {
	Title      string
	Warnings   []string
	Findings   []finding
	Comparison *comparison // nil without a baseline
	Setup      table
	Notes      []string
	Tables     []table
	Figures    []drawn
	Terms      []bench.Term
	Download   template.HTMLAttr
}

// drawn is a figure as it stands in the page.
type drawn struct {
	Title, Note string
	SVG         template.HTML
}

// Write writes the page.
func (r Report) Write(w io.Writer) error {
	now, baseline, err := r.runs()
	if err != nil {
		return err
	}
	tmpl, err := template.New("page").Parse(pageText)
	if err != nil {
		return err
	}
	p := page{
		Title: r.Title, Warnings: warnings(now, baseline), Findings: findings(now), Comparison: compare(now, baseline),
		Setup: setup(now, baseline), Notes: now.notes(), Tables: tables(now, baseline), Terms: terms(now, baseline),
	}
	if p.Download, err = downloadLink(r.Results); err != nil {
		return err
	}
	figs, err := figures(now, baseline)
	if err != nil {
		return err
	}
	for _, f := range figs {
		svg, err := f.inline()
		if err == nil && r.PlotDir != "" {
			err = f.save(r.PlotDir)
		}
		if err != nil {
			return err
		}
		p.Figures = append(p.Figures, drawn{f.title, f.note, svg})
	}
	return tmpl.Execute(w, p)
}

// Summary returns the warnings and results with which the page begins, as lines of text.
func (r Report) Summary() ([]string, error) {
	now, baseline, err := r.runs()
	if err != nil {
		return nil, err
	}
	var lines []string
	for _, warning := range warnings(now, baseline) {
		lines = append(lines, "Warning: "+warning)
	}
	for _, f := range findings(now) {
		lines = append(lines, f.Subject+": "+f.Text)
	}
	if c := compare(now, baseline); c != nil {
		lines = append(lines, c.Verdict)
	}
	return lines, nil
}

// runs groups the results. Without a baseline, the second run is empty.
func (r Report) runs() (now, baseline *run, err error) {
	if len(r.Results) == 0 {
		return nil, nil, errors.New("there are no results to report")
	}
	if now, err = newRun(r.Results, false); err != nil {
		return nil, nil, err
	}
	if baseline, err = newRun(r.Baseline, true); err != nil {
		return nil, nil, fmt.Errorf("baseline: %w", err)
	}
	return now, baseline, nil
}

// downloadPrefix begins the attribute of the link that contains the results. Pages of this release must stay readable, so it cannot change.
const downloadPrefix = `href="data:application/jsonl;base64,`

func downloadLink(results []bench.Result) (template.HTMLAttr, error) {
	var file bytes.Buffer
	lines := bench.NewLines(&file)
	for _, r := range results {
		if err := lines.Add(r); err != nil {
			return "", err
		}
	}
	return template.HTMLAttr(downloadPrefix + base64.StdEncoding.EncodeToString(file.Bytes()) + `"`), nil
}

// IsPage reports whether the content of a file is HTML, and not lines of results.
func IsPage(content []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(content), []byte("<")) }

// Read returns the results in a result file, or in a page without its baseline.
func Read(content []byte) ([]bench.Result, error) {
	if IsPage(content) {
		_, rest, _ := bytes.Cut(content, []byte(downloadPrefix))
		encoded, _, found := bytes.Cut(rest, []byte(`"`))
		if !found {
			return nil, errors.New("the page contains no results: it is incomplete, is not a report, or is from chatbench 0.8.0 or earlier")
		}
		var err error
		if content, err = base64.StdEncoding.AppendDecode(nil, encoded); err != nil {
			return nil, fmt.Errorf("the results in the page are damaged: %w", err)
		}
	}
	return bench.ReadResults(bytes.NewReader(content))
}
