package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestEveryReasonForDegradedIsDocumented compares the troubleshooting page with the messages that make a cluster degraded.
func TestEveryReasonForDegradedIsDocumented(t *testing.T) {
	const page, heading = "docs/operations/troubleshooting.md", "### Reasons for degraded health"
	_, table, _ := strings.Cut(read(t, page), heading)
	table, _, _ = strings.Cut(table, "\n#")
	quotes := firstGroups("`([^`]+)`", strings.Join(firstGroups(`(?m)^\|[^|]+\|([^|]+)\|`, table), " "))

	var messages []string
	for path, text := range files(t, func(path string) bool {
		return filepath.ToSlash(filepath.Dir(path)) == "node/admin" && filepath.Ext(path) == ".go" && !strings.HasSuffix(path, "_test.go")
	}) {
		file, err := parser.ParseFile(token.NewFileSet(), path, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		messages = append(messages, degradedMessages(file)...)
	}
	if len(messages) == 0 {
		t.Fatal("found no call with the argument Degraded in node/admin")
	}
	for _, message := range messages {
		if !slices.ContainsFunc(quotes, func(quote string) bool { return strings.Contains(message, quote) }) {
			t.Errorf("%s does not list this reason: quote a part of it under %q:\n%s", page, heading, message)
		}
	}
	for _, quote := range quotes {
		if n := strings.Count(strings.Join(messages, "\n"), quote); n != 1 {
			t.Errorf("%s quotes %q, which must identify one reason for degraded health, but occurs in %d", page, quote, n)
		}
	}
}

// degradedMessages returns the string literals of each call whose first argument is Degraded. An argument that is a variable contributes
// the literals of its latest assignment.
func degradedMessages(file *ast.File) (messages []string) {
	assigned := make(map[string]string)
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.AssignStmt:
			assigned[types.ExprString(n.Lhs[0])] = literals(n.Rhs[0])
		case *ast.CallExpr:
			if len(n.Args) > 0 && types.ExprString(n.Args[0]) == "Degraded" {
				message := literals(n)
				for _, arg := range n.Args {
					message += assigned[types.ExprString(arg)]
				}
				messages = append(messages, message)
			}
		}
	}
	return messages
}

func literals(in ast.Node) (text string) {
	for n := range ast.Preorder(in) {
		if lit, ok := n.(*ast.BasicLit); ok && lit.Kind == token.STRING {
			text += strings.Trim(lit.Value, "\"`")
		}
	}
	return text
}
