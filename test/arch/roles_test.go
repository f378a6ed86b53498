package arch

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"testing"
)

// comparesRoles lists the server's files that may compare a value with a role, and why that decides no permission.
var comparesRoles = map[string]string{
	"fsm/conv/rows/allowed.go":      "is the permission table",
	"fsm/conv/admission.go":         "counts owners and tracks readers",
	"fsm/conv/create.go":            "counts owners",
	"fsm/conv/syncmembers.go":       "counts owners",
	"fsm/conv/invite.go":            "validates the role of a link",
	"fsm/conv/sealed.go":            "recognizes a succession",
	"fsm/conv/retire.go":            "checks that a succession is still current",
	"fsm/conv/vacate.go":            "recognizes a name that is in use",
	"fsm/conv/reads/succession.go":  "finds owners",
	"service/account/register.go":   "recognizes a name that is in use",
	"service/account/succession.go": "chooses a successor",
	"service/backup/deletions.go":   "chooses a member in whose name to repeat a deletion",
	"service/backup/revocations.go": "finds demotions and the successor of an owner",
	"service/writes/succession.go":  "chooses a successor",
	"node/admin/userlist.go":        "lists guests who are admins",
	"service/writes/deleted.go":     "recognizes a new owner",
	"service/writes/unfinalized.go": "finds former readers",
}

// Comparisons with chat.NoRole are allowed everywhere, because they only test for membership.
func TestRolesAreComparedInThePermissionTable(t *testing.T) {
	server, helper := regexp.MustCompile(`^(api|export|fsm|node|service|shard|ws)(/|$)`), regexp.MustCompile(`test$`)
	isRole := func(e ast.Expr) bool {
		sel, ok := e.(*ast.SelectorExpr)
		if !ok {
			return false
		}
		pkg, ok := sel.X.(*ast.Ident)
		return ok && pkg.Name == "chat" && slices.Contains([]string{"Reader", "Writer", "Admin", "Owner"}, sel.Sel.Name)
	}
	for _, s := range sources(t) {
		if s.test || !server.MatchString(s.pkg) || helper.MatchString(s.pkg) || comparesRoles[s.path] != "" {
			continue
		}
		for n := range ast.Preorder(s.ast) {
			var compares bool
			switch n := n.(type) {
			case *ast.BinaryExpr:
				compares = n.Op.Precedence() == token.EQL.Precedence() && (isRole(n.X) || isRole(n.Y))
			case *ast.CaseClause:
				compares = slices.ContainsFunc(n.List, isRole)
			case *ast.SelectorExpr:
				compares = slices.Contains([]string{"MayPost", "MayInvite", "MayAddressEveryone"}, n.Sel.Name)
			}
			if compares {
				t.Errorf("%s:%d compares roles: ask rows.Allowed instead", s.path, s.line(n.Pos()))
			}
		}
	}
}
