package arch

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// A feature that needs a conversation's events gets them from service/subscription. Only WebSocket sessions may decode frames, and only
// those of their clients. No server package may look for a field in JSON by its text, which custom data can imitate.
func TestServerDoesNotReadItsOwnFrames(t *testing.T) {
	for _, s := range sources(t) {
		if s.test || !anyWithin(s.pkg, []string{"api", "ws", "service", "node"}) || strings.HasSuffix(s.pkg, "test") {
			continue
		}
		ast.Inspect(s.ast, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			name, _ := selector(call.Fun)
			method, _ := call.Fun.(*ast.SelectorExpr)
			switch inSession := s.pkg == "service/session"; {
			case name == "wire.NewDecoder" && !inSession, inSession && method != nil && method.Sel.Name == "Reply":
				t.Errorf("%s:%d decodes a frame: use the events of service/subscription", s.path, s.line(n.Pos()))
			case searchesText(name) && slices.ContainsFunc(call.Args, namesJSONField):
				t.Errorf("%s:%d searches JSON for a field: use a typed value, or parse the JSON", s.path, s.line(n.Pos()))
			}
			return true
		})
	}
}

func searchesText(function string) bool {
	pkg, name, _ := strings.Cut(function, ".")
	return (pkg == "strings" || pkg == "bytes") && slices.Contains([]string{"Contains", "Index", "LastIndex", "Cut", "Count"}, name)
}

// namesJSONField reports whether an expression has a literal such as `"type":`.
func namesJSONField(e ast.Expr) (found bool) {
	ast.Inspect(e, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok && strings.Contains(literal.Value[1:], `":`) {
			found = true
		}
		return !found
	})
	return found
}
