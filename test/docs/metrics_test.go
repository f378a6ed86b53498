package docs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"
)

var metric = regexp.MustCompile("[\"`](chatnode_[a-z_]+)[\"`]")

// metricSource matches the files that define metrics.
var metricSource = regexp.MustCompile(`^(node|internal/ops/obs|service/(push|webhooks|beforesend))/.*\.go$`)

// metricDoc is a row of docs/reference/metrics.md.
type metricDoc struct {
	kind, help string
	labels     []string
}

// TestEveryMetricIsDocumented checks that docs/reference/metrics.md matches the metrics in the source. It parses the
// source instead of scraping a node, because a node omits the metrics of disabled features and of events that have not occurred.
func TestEveryMetricIsDocumented(t *testing.T) {
	sources := files(t, func(path string) bool {
		return metricSource.MatchString(path) && !strings.HasSuffix(path, "_test.go")
	})
	metrics := make(map[string]metricDoc)
	for path, text := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		collectMetrics(file, metrics)
	}
	for path, text := range sources {
		for _, m := range metric.FindAllStringSubmatch(text, -1) {
			if doc := metrics[m[1]]; doc.kind == "" || doc.help == "" {
				t.Errorf("%s mentions %s, but collectMetrics found no definition with a type and a help text", path, m[1])
			}
		}
	}
	checkGenerated(t, "metrics", template.FuncMap{
		// metrics returns a table of the metrics that are not listed yet and have one of the prefixes after "chatnode_".
		"metrics": func(prefixes ...string) string {
			var table strings.Builder
			table.WriteString("| Name | Type | Labels | Description |\n|---|---|---|---|")
			for _, prefix := range prefixes {
				for _, name := range slices.Sorted(maps.Keys(metrics)) {
					if strings.HasPrefix(name, "chatnode_"+prefix) {
						table.WriteString(metrics[name].row(name))
						delete(metrics, name)
					}
				}
			}
			return table.String()
		},
	})
	for name := range metrics {
		t.Errorf("the metric %s is in no section of testdata/metrics.tmpl", name)
	}
}

func (m metricDoc) row(name string) string {
	labels := "none"
	if len(m.labels) > 0 {
		labels = "`" + strings.Join(m.labels, "`, `") + "`"
	}
	return fmt.Sprintf("\n| `%s` | %s | %s | %s |", name, m.kind, labels, m.help)
}

// metricTypes maps the functions that take a name and a help text to the type of the metric that they define.
var metricTypes = map[string]string{
	"counter": "counter", "Counter": "counter", "Sampled": "counter", "gauge": "gauge", "Gauge": "gauge", "NewDesc": "gauge",
	"ofGroup": "gauge", "ofWebhook": "gauge",
}

// collectMetrics adds the metrics that a file defines, by a function in metricTypes or by a Prometheus options struct.
func collectMetrics(file *ast.File, into map[string]metricDoc) {
	variables := make(map[string]ast.Expr) // the latest assignment to each name, to resolve ConstLabels
	ast.Inspect(file, func(n ast.Node) bool {
		if assign, ok := n.(*ast.AssignStmt); ok {
			variables[lastName(assign.Lhs[0])] = assign.Rhs[0]
		}
		call, ok := n.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			return true
		}
		var name string
		var doc metricDoc
		if opts, ok := call.Args[0].(*ast.CompositeLit); ok {
			name, doc = metricOfOptions(opts, variables)
		} else if len(call.Args) > 1 {
			name, doc = stringValue(call.Args[0]), metricDoc{kind: metricTypes[lastName(call.Fun)], help: stringValue(call.Args[1])}
		}
		if !strings.HasPrefix(name, "chatnode_") || doc.kind == "" {
			return true
		}
		if label, ok := strings.CutPrefix(lastName(call.Fun), "of"); ok { // the helpers ofGroup and ofWebhook add a label
			doc.labels = []string{strings.ToLower(label)}
		}
		for _, arg := range call.Args[1:] {
			doc.labels = append(doc.labels, labelNames(arg)...)
		}
		into[name] = doc
		return true
	})
}

func metricOfOptions(opts *ast.CompositeLit, variables map[string]ast.Expr) (name string, doc metricDoc) {
	doc.kind = strings.ToLower(strings.TrimSuffix(lastName(opts.Type), "Opts"))
	for _, element := range opts.Elts {
		field, ok := element.(*ast.KeyValueExpr)
		if !ok {
			continue
		}
		switch lastName(field.Key) {
		case "Name":
			name = stringValue(field.Value)
		case "Help":
			doc.help = stringValue(field.Value)
		case "ConstLabels":
			doc.labels = labelNames(field.Value)
			if variable, ok := field.Value.(*ast.Ident); ok {
				doc.labels = labelNames(variables[variable.Name])
			}
		}
	}
	return name, doc
}

// labelNames returns the elements of a slice literal or the keys of a map literal, and nil for any other expression.
func labelNames(e ast.Expr) (names []string) {
	literal, ok := e.(*ast.CompositeLit)
	if !ok {
		return nil
	}
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			element = pair.Key
		}
		names = append(names, stringValue(element))
	}
	return names
}

// lastName returns "y" for the expressions y and x.y, and "" for any other expression.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// stringValue returns the value of a string literal or a concatenation of literals, and "" for any other expression.
func stringValue(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value) // a number yields ""
		return text
	case *ast.BinaryExpr:
		return stringValue(e.X) + stringValue(e.Y)
	}
	return ""
}
